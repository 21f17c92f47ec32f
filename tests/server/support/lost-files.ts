/** Changes the files of a running `serve` process, and accounts for every acknowledged write. */

import { once } from 'node:events';
import { mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { RespClient } from '../../../src/server/client/resp-client';
import { sweep } from '../../support/trials';
import { ServeProcess } from '../lsm/serve-process';
import { TAMPERING } from './tampering';

const SNAPSHOT_EVERY = 100;
const WRITES_MAX = 100_000;
/** Large enough for RocksDB to use a blob file. */
const valueOf = (i: number) => String(i).padEnd(i % 10 === 0 ? 5_000 : 10, '.');

/** @param files patterns for the files to change */
export function describeLostFiles(engine: 'log' | 'lsm', files: readonly string[]): void {
  describe(`a node with ${engine} storage`, () => {
    const options = { storage: `kind: ${engine}, snapshotEvery: ${SNAPSHOT_EVERY}`, timeout: '2s' };
    let node: ServeProcess;
    let closed: Promise<unknown>;
    let acknowledged: number;
    /** It connects before any file is changed, because the node may then stop at once. */
    let writer: RespClient;

    const find = (pattern: string) =>
      readdirSync(node.directory, { recursive: true, encoding: 'utf8' }).find((name) =>
        new RegExp(`^${pattern}$`).test(name),
      );

    /** Writes until `count` keys are acknowledged, or the node fails. */
    async function writeUpTo(count: number): Promise<void> {
      for (; acknowledged < count; acknowledged++) {
        const reply = await writer
          .send('SET', `k${acknowledged}`, valueOf(acknowledged))
          .catch(() => undefined);
        if (String(reply?.bytes) !== 'OK') break;
      }
    }

    async function expectStop(problem: string): Promise<void> {
      expect(await closed).toEqual([1, null]);
      expect(node.log).toContain(`${problem} while the node was running`);
    }

    async function expectEveryWrite(): Promise<void> {
      await node.start(options);
      await node.forEachKey(acknowledged, async (client, i) => {
        expect(String((await client.send('GET', `k${i}`)).bytes)).toBe(valueOf(i));
      });
    }

    beforeEach(async () => {
      node = new ServeProcess();
      await node.start(options);
      closed = once(node.child!, 'close');
      writer = await node.connect();
      acknowledged = 0;
      await writeUpTo(SNAPSHOT_EVERY * 1.5);
      expect(acknowledged).toBe(SNAPSHOT_EVERY * 1.5);
      await node.until(() => files.every((file) => find(file)) && !find('log\\.old'));
    });
    afterEach(() => {
      writer.close();
      return node.remove();
    });

    const changes = (['shortened', 'removed'] as const).flatMap((how) =>
      files.map((pattern) => [pattern, how] as const),
    );
    test.each(sweep(changes.slice(0, 1), changes.slice(1)))(
      'that is idle stops if %s is %s',
      async (pattern, how) => {
        TAMPERING[how](join(node.directory, find(pattern)!));
        await expectStop(`was ${how}`);
      },
    );

    test.each(sweep<keyof typeof TAMPERING>(['replaced'], ['shortened']))(
      'that is busy stops if its WAL is %s, and denies no write afterward',
      async (how) => {
        TAMPERING[how](join(node.directory, 'log'));
        await writeUpTo(WRITES_MAX);
        await expectStop(`the file log was ${how}`);
        await node.spawn(options);
        await node.until(() => node.log.includes('ready for clients'));
        const client = await node.connect();
        const replies = [];
        // A key that the node cannot vouch for must get an error, not an empty reply.
        for (let i = 0; i < acknowledged; i++) replies.push(client.send('GET', `k${i}`));
        const wrong = (await Promise.all(replies)).filter(
          ({ isError, bytes }, i) => !isError && String(bytes) !== valueOf(i),
        );
        expect(wrong).toEqual([]);
        client.close();
      },
    );

    test('that is busy stops if its lock is removed, and keeps every write', async () => {
      rmSync(join(node.directory, 'lock'));
      await writeUpTo(WRITES_MAX);
      await expectStop('the file lock was removed');
      await expectEveryWrite();
    });

    test('that is busy stops if its directory is swapped, and writes only to its own', async () => {
      const moved = join(node.folder, 'moved');
      renameSync(node.directory, moved);
      mkdirSync(node.directory);
      await writeUpTo(WRITES_MAX);
      expect(await closed).toEqual([1, null]);
      expect(node.log).toMatch(/the data directory was (replaced|removed)/);
      expect(readdirSync(node.directory)).toEqual([]);
      renameSync(moved, node.directory);
      await expectEveryWrite();
    });
  });
}
