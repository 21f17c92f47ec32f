import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import {
  APPLICATION,
  ENVIRONMENT,
  type TempDirectory,
  tempDirectoryPerTest,
  LOGS,
} from '../../support/cli-program';

const a = tempDirectoryPerTest();

const LARGE = 'MAX_NNB: 1000\nSINGLE_FAILURE: 0\n';
const POLL_MS = 5;

/** Starts the CLI and waits until it has created its temporary files. */
async function startedLongRun(
  here: TempDirectory,
  folder: string,
  ...scenario: string[]
): Promise<ChildProcess> {
  const args = [APPLICATION, ...scenario, '--out', folder];
  const child = spawn(process.execPath, args, {
    cwd: here.path,
    env: ENVIRONMENT,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const temporaries = () => here.list(folder).filter((name) => name.endsWith('.tmp'));
  while (temporaries().length === 0) {
    if (child.exitCode !== null) throw new Error(`exited early with code ${child.exitCode}`);
    await pause(POLL_MS);
  }
  return child;
}

test.each([
  ['SIGINT', 130],
  ['SIGTERM', 143],
  ['SIGHUP', 129],
] as const)('%s keeps the previous logs and leaves no temporary files', async (signal, code) => {
  const { here } = a;
  here.write('large.conf', LARGE);
  for (const log of LOGS) here.write(log, `${log} of an earlier run`);
  const before = here.list();
  const child = await startedLongRun(here, '.', 'large.conf');
  let stderr = '';
  child.stderr?.on('data', (data: Buffer) => (stderr += data.toString()));
  child.kill(signal);
  const [ended] = (await once(child, 'close')) as [number | null];
  expect(here.list()).toEqual(before);
  for (const log of LOGS) expect(here.read(log)).toBe(`${log} of an earlier run`);
  expect(ended).toBe(code);
  expect(stderr).toBe('');
});

test("two concurrent runs in one directory do not corrupt each other's logs", async () => {
  const { here } = a;
  here.write('large.conf', LARGE);
  const child = await startedLongRun(here, '.', 'large.conf');
  const other = here.run('testcases/create.conf');
  expect(other.code).toBe(0);
  const written = here.read('dbg.log');
  child.kill('SIGINT');
  await once(child, 'close');
  expect(here.read('dbg.log')).toBe(written);
  expect(here.list()).toEqual([...LOGS, 'large.conf'].sort());
});
