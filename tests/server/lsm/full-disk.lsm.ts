/** Real nodes on a disk that is really full. */

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sweep } from '../../support/trials';
import { CAN_MOUNT, SmallDisk } from '../support/small-disk';
import { ServeProcess } from './serve-process';

const MIB = 1024 * 1024;
const PLENTY = 1024 * MIB;
/** A checkpoint after this many large values adds a file of 1.8 MB to the table. */
const CHECKPOINT = 1_000;
const LARGE = 1_800;

let node: ServeProcess;
let acknowledged: [key: string, value: string][];

jest.setTimeout(600_000);
beforeEach(() => {
  node = new ServeProcess();
  acknowledged = [];
});
afterEach(() => node.remove());

function options(wrapper: readonly string[], kind = 'lsm') {
  return { storage: `kind: ${kind}, snapshotEvery: ${CHECKPOINT}`, wrapper };
}

let nextKey = 0;
/** Writes new keys, and returns the number of writes that failed. */
async function write(count: number, bytes: number): Promise<number> {
  const goal = acknowledged.length + count;
  await node.forEachKey(count, async (client) => {
    const key = `key${nextKey++}`;
    const value = createHash('shake128', { outputLength: bytes }).update(key).digest('binary');
    if (!(await client.send('SET', key, value)).isError) acknowledged.push([key, value]);
  });
  return goal - acknowledged.length;
}

async function expectAcknowledged(): Promise<void> {
  const wrong: string[] = [];
  await node.forEachKey(acknowledged.length, async (client, i) => {
    const [key, value] = acknowledged[i]!;
    if ((await client.send('GET', key)).bytes?.toString('latin1') !== value) wrong.push(key);
  });
  expect(wrong).toEqual([]);
}

/** A new table has one file, and RocksDB compacts four, so the next checkpoint starts a compaction. */
async function writeTwoCheckpoints(directory: string): Promise<void> {
  for (let i = 0; i < 2; i++) {
    expect(await write(CHECKPOINT + 100, LARGE)).toBe(0);
    await node.until(() => !readdirSync(directory).includes('log.old'));
  }
}

/** Writes more than the node can buffer, so the table must be accepting writes. */
async function expectWritesToResume(directory: string): Promise<void> {
  await node.until(async () => (await write(10, LARGE)) === 0);
  await node.until(async () => (await write(2.5 * CHECKPOINT, LARGE)) === 0);
  await node.until(() => !readdirSync(directory).includes('log.old'));
  await expectAcknowledged();
  expect(readdirSync(directory).join()).not.toContain('damaged');
}

(CAN_MOUNT ? describe : describe.skip)('on a small disk', () => {
  let disk: SmallDisk;
  beforeEach(async () => {
    disk = await SmallDisk.mount(node.directory);
  });
  afterEach(() => disk.unmount());

  test('writes resume after a compaction has run out of space', async () => {
    await node.start(options(disk.wrapper));
    await writeTwoCheckpoints(disk.path);
    disk.leaveFree(2 * MIB);
    await write(CHECKPOINT, 1);
    const engineLog = () => readFileSync(join(disk.path, 'table', 'LOG'), 'utf8');
    await node.until(() => /Compaction error.*No space left/i.test(engineLog()));
    disk.leaveFree(PLENTY);
    await expectWritesToResume(disk.path);
  });

  test.each(['log', 'lsm'])(
    '%s serves reads, and resumes writes once there is space',
    async (kind) => {
      await node.start(options(disk.wrapper, kind));
      await write(CHECKPOINT - 100, LARGE);
      // The WAL has room to reach the next checkpoint, but that checkpoint does not fit.
      disk.leaveFree(MIB);
      await node.until(async () => (await write(100, LARGE)) > 0);
      expect(node.log).toContain('the disk is full');
      await expectAcknowledged();
      disk.leaveFree(PLENTY);
      await expectWritesToResume(disk.path);
    },
  );

  test.each(sweep(['lsm'], ['log']))(
    '%s restarted on the full disk resumes once there is space',
    async (kind) => {
      await node.start(options(disk.wrapper, kind));
      await writeTwoCheckpoints(disk.path);
      await write(CHECKPOINT / 2, LARGE);
      await node.kill();
      // Enough for node.json.
      disk.leaveFree(16_384);
      await node.spawn(options(disk.wrapper, kind));
      await node.until(() => node.log.includes('the disk is full'));
      disk.leaveFree(PLENTY);
      await node.until(() => node.log.includes('is ready for clients'));
      await expectWritesToResume(disk.path);
    },
  );
});

test('after a compaction exceeds the file size limit, the log asks for a restart', async () => {
  // The limit is 3 MB, in blocks of 512 bytes.
  await node.start(options(['sh', '-c', 'ulimit -f 6000 && exec "$@"', 'sh']));
  await writeTwoCheckpoints(node.directory);
  await node.until(async () => {
    await write(100, 1);
    return node.log.includes('EFBIG, so writes resume only after a restart');
  });
  await node.kill();
  await node.start(options([]));
  await expectWritesToResume(node.directory);
});
