import { runToEnd } from '../../src/run/run-to-end';
import { courseScenario } from './support/cli-course';
import { TempDirectory, LOGS } from '../support/cli-program';

const FILE = 'testcases/update.conf';
const SEED = 'one seed';
const ENVIRONMENTS: [string, NodeJS.ProcessEnv][] = [
  ['another process and directory', {}],
  ['another time zone', { TZ: 'Pacific/Kiritimati' }],
  ['another locale', { LANG: 'tr_TR.UTF-8', LC_ALL: 'tr_TR.UTF-8' }],
  ['a process without a JIT', { NODE_OPTIONS: '--jitless' }],
];

const folders: TempDirectory[] = [];
function newFolder(): TempDirectory {
  const folder = new TempDirectory();
  folders.push(folder);
  return folder;
}

let logs: string[];
let fingerprint: string;

beforeAll(() => {
  const here = newFolder();
  fingerprint = here.run(FILE, '--seed', SEED).fingerprint;
  logs = LOGS.map((log) => here.read(log));
});

afterAll(() => {
  for (const folder of folders) folder.remove();
});

test.each(ENVIRONMENTS)('the same logs and fingerprint in %s', (_, env) => {
  const here = newFolder();
  expect(here.runWith(env, FILE, '--seed', SEED).fingerprint).toBe(fingerprint);
  for (const [index, log] of LOGS.entries()) expect(here.read(log) === logs[index]).toBe(true);
});

test('the same logs after other runs in the same process', () => {
  const here = newFolder();
  const others = ['testcases/multifailure.conf', 'testcases/read.conf', FILE];
  const { stdout } = here.run(...others, FILE, '--seed', SEED);
  expect(stdout.split(fingerprint)).toHaveLength(3);
  for (const folder of ['update', 'update-2']) {
    const written = LOGS.map((log) => here.read(folder, log));
    expect(written.map((log, index) => log === logs[index])).toEqual([true, true, true]);
  }
});

test('the same run record from the CLI, which runs in slices, and from the library', () => {
  const here = newFolder();
  const { stdout } = here.run(FILE, '--seed', SEED, '--json');
  const { run } = JSON.parse(stdout) as { run: unknown };
  const whole = runToEnd(courseScenario('update'), SEED);
  expect(run).toEqual(JSON.parse(JSON.stringify(whole)));
});

test('a different seed gives a different fingerprint', () => {
  const here = newFolder();
  expect(here.run(FILE, '--seed', `${SEED}.`).fingerprint).not.toBe(fingerprint);
});
