import { appendFileSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import type { DiskResult, FileOperation } from '../../../src/host/host';
import type { DirectoryGuard } from '../../../src/server/host/directory-guard';
import { FileDisk } from '../../../src/server/host/file-disk';
import { writeIdentity } from '../../../src/server/host/identity-file';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { guardsPerTest } from '../support/guards';
import { TAMPERING } from '../support/tampering';

const a = tempDirectoryPerTest();
const guardOf = guardsPerTest();
const bytes = new Uint8Array(10);
const APPEND = { kind: 'append', file: 'log', bytes } as const;
let guard: DirectoryGuard;
let disk: FileDisk;
let onResult: (result: DiskResult) => void;

function perform(operation: FileOperation): Promise<DiskResult> {
  disk.submit(operation);
  return new Promise((resolve) => (onResult = resolve));
}

const saveIdentity = (path: string) => writeIdentity(path, { id: 'n', storageId: 1, rejoin: [] });

beforeEach(async () => {
  mkdirSync(a.here.at('data'));
  appendFileSync(a.here.at('data', 'snapshot'), bytes);
  guard = await guardOf(a.here.at('data'));
  const report = (_: unknown, result: DiskResult) => {
    onResult(result);
  };
  disk = new FileDisk(guard.lock.path, report, undefined, undefined, guard);
  await guard.change(['node.json'], saveIdentity);
  await perform(APPEND);
  await perform({ kind: 'rename', file: 'log', to: 'log.old' });
  await perform(APPEND);
  await perform({ kind: 'writeFile', file: 'watermark', bytes });
});
afterEach(() => disk.close());

describe.each(['removed', 'replaced', 'shortened'] as const)('a file that is %s', (how) => {
  test.each(['node.json', 'snapshot', 'log', 'log.old', 'watermark'])(
    '%s is a loss',
    async (file) => {
      await guard.check();
      TAMPERING[how](a.here.at('data', file));
      await expect(guard.check()).rejects.toThrow(`the file ${file} was ${how}`);
    },
  );

  test.each<FileOperation>([
    { kind: 'rename', file: 'log', to: 'log.old' },
    { kind: 'truncate', file: 'log', size: 2 },
    { kind: 'writeFile', file: 'log', bytes },
    APPEND,
  ])("is not hidden by the node's own $kind", async (operation) => {
    TAMPERING[how](a.here.at('data', 'log'));
    await perform(operation);
    await expect(guard.check()).rejects.toThrow(`the file log was ${how}`);
  });
});

test("another program's append is a loss", async () => {
  appendFileSync(a.here.at('data', 'log'), bytes);
  await expect(guard.check()).rejects.toThrow('the file log was written to');
});

test("the node's own changes are no loss, even during a check", async () => {
  const operations: FileOperation[] = [
    APPEND,
    { kind: 'truncate', file: 'log', size: 1 },
    { kind: 'rename', file: 'log', to: 'log.old' },
    { ...APPEND, file: 'snapshot.new' },
    { kind: 'rename', file: 'snapshot.new', to: 'snapshot' },
    { kind: 'unlink', file: 'log.old' },
    { kind: 'writeFile', file: 'watermark', bytes },
  ];
  const stopped = new AbortController();
  const checkAllTheTime = async () => {
    while (!stopped.signal.aborted) await guard.check();
  };
  const checks = checkAllTheTime();
  for (let round = 0; round < 10; round++)
    for (const operation of operations)
      expect(await perform(operation)).toMatchObject({ ok: true });
  stopped.abort();
  await checks;
});

test('a file that was set aside may be deleted', async () => {
  await perform({ kind: 'rename', file: 'log', to: 'log.damaged-1' });
  rmSync(a.here.at('data', 'log.damaged-1'));
  await expect(guard.check()).resolves.toBeUndefined();
});

test('the identity stays out of a directory that is swapped in, even after the check', async () => {
  await guard.change(['node.json'], (path) => {
    renameSync(a.here.at('data'), a.here.at('moved'));
    mkdirSync(a.here.at('data'));
    return saveIdentity(path);
  });
  await expect(guard.change(['node.json'], saveIdentity)).rejects.toThrow('directory was replaced');
  expect(a.here.list('data')).toEqual([]);
});
