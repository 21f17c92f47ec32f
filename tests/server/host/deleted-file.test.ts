import { copyFileSync, renameSync, rmSync } from 'node:fs';
import type { DiskResult, FileOperation } from '../../../src/node/host/host';
import { FileDisk } from '../../../src/server/host/file-disk';
import { tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();
const APPEND = { kind: 'append', file: 'log', bytes: Uint8Array.of(1) } as const;
let disk: FileDisk;
let onResult: (result: DiskResult) => void;

/** Performs an operation one second after the previous one. */
function perform(operation: FileOperation): Promise<DiskResult> {
  const now = Math.ceil(performance.now());
  jest.spyOn(performance, 'now').mockReturnValue(now + 1000);
  disk.submit(operation);
  return new Promise((resolve) => (onResult = resolve));
}

// Recovery leaves the WAL in this state: renamed, and not yet appended to.
beforeEach(async () => {
  disk = new FileDisk(a.here.path, (_, result) => {
    onResult(result);
  });
  await perform({ ...APPEND, file: 'log.new' });
  await perform({ kind: 'rename', file: 'log.new', to: 'log' });
});

afterEach(async () => {
  jest.restoreAllMocks();
  await disk.close();
});

test.each<FileOperation>([APPEND, { kind: 'rename', file: 'log', to: 'log.old' }])(
  '$kind fails once the file has been deleted',
  async (operation) => {
    rmSync(a.here.at('log'));
    expect(await perform(operation)).toEqual({ ok: false, reason: 'failed', code: 'ENOENT' });
    expect(a.here.list()).toEqual([]);
  },
);

test('append fails once the file has been replaced with a copy', async () => {
  expect(await perform(APPEND)).toMatchObject({ ok: true });
  renameSync(a.here.at('log'), a.here.at('log.1'));
  copyFileSync(a.here.at('log.1'), a.here.at('log'));
  expect(await perform(APPEND)).toEqual({ ok: false, reason: 'failed', code: 'ESTALE' });
});
