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
