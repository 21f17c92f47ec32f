import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { tempDirectoryPerTest, QUICK, SHORT } from '../../support/cli-program';

const a = tempDirectoryPerTest();

const ESCAPE = '\u001b';
/** A slow run would draw a progress bar on stderr. */
const NO_PROGRESS = '2>/dev/null';

test('output to a pipe has no color, even with FORCE_COLOR', () => {
  const { here } = a;
  here.write('short.conf', SHORT);
  here.write('x.conf', QUICK);
  const env = { TERM: 'xterm-256color', COLORTERM: 'truecolor', FORCE_COLOR: '1' };
  for (const args of [
    ['short.conf'],
    ['x.conf'],
    ['grade', 'short.conf', '--seeds', '1'],
    ['x.conf', '--seeds', '2'],
  ]) {
    const { stdout, stderr } = here.runWith(env, ...args);
    expect(stdout).not.toContain(ESCAPE);
    expect(stderr).not.toContain(ESCAPE);
  }
});

/** util-linux's `script` provides a pseudo-terminal. */
const hasTerminal = spawnSync('script', ['--version'], { encoding: 'utf8' }).stdout.includes(
  'util-linux',
);
const onTerminal = hasTerminal ? test : test.skip;

onTerminal('the verdict is colored on a terminal, and plain with NO_COLOR', () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  const inside = `./Application x.conf ${NO_PROGRESS}`;
  const command = `TERM=xterm-256color script -qec "${inside}" /dev/null </dev/null`;
  const colored = here.shell(command);
  expect(colored.stdout).toContain(`${ESCAPE}[32mx earned all 3 points.`);
  const plain = here.shell(`NO_COLOR=1 ${command}`);
  expect(plain.stdout).toContain('x earned all 3 points.');
  expect(plain.stdout).not.toContain(ESCAPE);
});

onTerminal('lines wrap at the width of the terminal', () => {
  const { here } = a;
  here.write('short.conf', SHORT);
  const inside = `stty cols 50; ./Application short.conf ${NO_PROGRESS}`;
  const { stdout } = here.shell(`NO_COLOR=1 script -qec "${inside}" /dev/null </dev/null`);
  const lines = stdout.split('\r\n').filter((line) => line !== '');
  const replay = '  ./Application run short.conf --seed 1';
  expect(lines.slice(-2)).toEqual(['short earned 21 of 40 points. Replay:', replay]);
  expect(lines.filter((line) => line.length > 50)).toEqual([]);
});

test.each([
  ['a run', 'testcases/update.conf'],
  ['a multi-seed run', 'short.conf --seeds 1..20'],
  ['grading', 'grade short.conf --seeds 1..20'],
  ['JSON output', 'testcases/read.conf --json'],
  ['the help', '--help'],
])('%s exits quietly when stdout is closed early', (_, args) => {
  const { here } = a;
  here.write('short.conf', SHORT);
  const { stdout, stderr } = here.shell(`(./Application ${args}; echo $? >code) | head -1`);
  expect(stdout.split('\n')).toHaveLength(2);
  expect(stderr).toBe('');
  expect(['0\n', '1\n']).toContain(here.read('code'));
});

/** Every write to this device fails with ENOSPC. */
const FULL = '/dev/full';
const onFullDisk = existsSync(FULL) ? test : test.skip;

onFullDisk.each(['testcases/create.conf', 'schema', 'testcases/read.conf --json'])(
  '%s reports a full disk in one line and leaves no temporary files',
  (args) => {
    const { code, stderr } = a.here.shell(`./Application ${args} >${FULL}`);
    expect(stderr).toBe('stdout: cannot be written: the disk is full\n');
    expect(code).toBe(2);
    expect(a.here.list().filter((name) => name.endsWith('.tmp'))).toEqual([]);
  },
);

test('a slow reader of stdout causes no warning and loses no output', () => {
  const { here } = a;
  // A single node has no quorum, so it fails quickly. The long path makes the output fill the pipe.
  here.write('one.conf', 'MAX_NNB: 1\nCRUD_TEST: READ\n');
  const file = `${'./'.repeat(1900)}one.conf`;
  const { lines } = here.run('grade', 'one.conf', '--seeds', '1..50');
  const grade = `./Application grade ${file} --seeds 1..50 2>errors`;
  const { stdout } = here.shell(`${grade} | while read -r line; do echo x; done`);
  expect(stdout.split('x\n')).toHaveLength(lines.length + 1);
  expect(here.read('errors')).toBe('');
});
