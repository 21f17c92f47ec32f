import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';

const a = tempDirectoryPerTest();
const STALE = 'testcases/histories/stale-read.edn';
const READS_ZERO = '0 :invoke :read nil\n0 :ok :read 0\n';

test('a violation prints the conflict with its lines, and exits with 1', async () => {
  const { code, stdout } = await runCli(a.here, 'check', STALE);
  expect(code).toBe(1);
  expect(stdout).toContain('[==]   process 2: read returned 1 (line 8 to line 9)\n');
  expect(stdout).toMatch(/\nThe history is not linearizable\.\n$/);
});

test.each([
  [[], 1],
  [['--initial', '0'], 0],
  [['--model', 'counter'], 0],
  [['--model', 'kv'], 2],
  [['--model', 'counter', '--initial', '"a"'], 2],
  [['--initial', '0 1'], 2],
  [['--budget', '0'], 2],
])('with the flags %j, the exit code is %i', async (flags, code) => {
  const file = a.here.write('h.txt', READS_ZERO);
  expect((await runCli(a.here, 'check', file, ...flags)).code).toBe(code);
});

test('an exhausted budget exits with 3', async () => {
  const { code, stdout } = await runCli(a.here, 'check', STALE, '--budget', '1');
  expect(code).toBe(3);
  expect(stdout).toContain('Increase --budget');
});

test('an unreadable file does not stop the others from being checked', async () => {
  const good = a.here.write('good.txt', READS_ZERO.replace(':read 0', ':read nil'));
  const { code, stdout, stderr } = await runCli(a.here, 'check', 'no.edn', STALE, good, '--json');
  expect(code).toBe(2);
  expect(stderr).toContain('no.edn');
  expect(JSON.parse(stdout)).toMatchObject({
    version: 1,
    histories: [
      { verdict: 'error' },
      { verdict: 'fail', conflict: { operations: [{ invoked: 'line 6' }, { invoked: 'line 8' }] } },
      { file: good, verdict: 'pass', model: 'register', operations: 1 },
    ],
  });
});

test('a failed cas is ignored with a notice, unless --failed-cas selects a rule', async () => {
  const log = '0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :cas [1 2]\n0 :fail :cas [1 2]\n';
  const check = (...flags: string[]) => runCli(a.here, 'check', a.here.write('h', log), ...flags);
  const unsaid = await check();
  const ignored = await check('--failed-cas', 'ignore');
  // Without the cas, only a write is left to check.
  expect([unsaid.code, ignored.code]).toEqual([3, 3]);
  expect(unsaid.stdout).toContain('Ignored 1 failed cas, as Jepsen does.');
  expect(ignored.stdout).not.toContain('Ignored');
  const { code, stdout } = await check('--failed-cas', 'mismatch');
  expect(code).toBe(1);
  expect(stdout).toContain('process 0: cas 1 to 2 failed (line 3 to line 4)');
});

test.each([
  ['0 :invoke :write 1\n0 :info :write 1\n1 :invoke :read nil\n1 :fail :read nil', 3],
  ['0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :fail :read nil', 3],
  ['0 :invoke :cas [1 2]\n0 :fail :cas [1 2]', 3],
  ['0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :cas [1 2]\n0 :fail :cas :timed-out', 3],
  ['0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :cas [3 2]\n0 :fail :cas [3 2]', 0],
  ['0 :invoke :cas [nil 2]\n0 :fail :cas [nil 2]', 1],
])('%j has no successful read, and exits with %i', async (text, expected) => {
  const file = a.here.write('h', text);
  const { code, stdout } = await runCli(a.here, 'check', file, '--failed-cas', 'mismatch');
  expect([code, stdout.includes('No read or cas succeeded')]).toEqual([expected, expected === 3]);
});
