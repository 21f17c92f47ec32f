import { COMMAND_NAMES } from '../../../src/cli/commands/registry';
import { runCli, runCliOnTerminal } from '../../support/run-cli';
import { TempDirectory } from '../../support/cli-program';

const here = new TempDirectory();
afterAll(() => {
  here.remove();
});

describe.each([
  [['run'], ['--seed ', '--seeds', '--out', '--quiet', '--part', '--json']],
  [['view'], ['--seed', '--out', '--no-open']],
  [['grade'], ['--seeds', '--part', '--json']],
  [['locate'], ['--scenario', '--json']],
  [['ring'], ['--join', '--leave', '--keys', '--json']],
  [['log'], ['--node', '--key', '--from', '--to', '--grep', '--all']],
  [['cluster'], ['nodes', '--port', '--data-dir']],
  [['kv'], ['--host', '--port']],
  [['load'], ['--port', '--clients', '--ops', '--read-ratio', '--keys', '--value-size', '--seed']],
  [['compare'], ['--vary', '--seeds', '--jobs', '--csv', '--json']],
  [['validate'], []],
  [['schema'], []],
  [['init'], []],
  [['completion'], ['bash', 'zsh']],
])('the help of %j', (command, flags) => {
  test('fits 80 columns and has at least two examples', async () => {
    const { stdout, stderr, code, lines } = await runCli(here, ...command, '--help');
    expect(code).toBe(0);
    expect(stderr).toBe('');
    const [, examples = ''] = stdout.split('\nExamples:\n');
    const shown = examples.split('\n').filter((line) => line.includes('./Application'));
    expect(shown.length).toBeGreaterThanOrEqual(2);
    for (const flag of flags) expect(stdout).toContain(flag);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });
});

test('the top-level help lists every command within 45 lines of 80 columns', async () => {
  const { stdout, code } = await runCli(here, '--help');
  const lines = stdout.trimEnd().split('\n');
  expect(code).toBe(0);
  for (const name of COMMAND_NAMES) expect(stdout).toContain(`\n  ${name}  `);
  expect(stdout).toContain('./Application run --help');
  expect(lines.length).toBeLessThanOrEqual(45);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});

test('the top-level help lists the commands in groups', async () => {
  const { stdout } = await runCli(here, '--help');
  expect(stdout).toContain('\nRun and grade:\n  run  ');
  expect(stdout).toContain('\nReal cluster:\n  serve  ');
});

test.each([
  [200, 80],
  [50, 50],
])('on a terminal of %i columns, the help wraps between words at %i', async (columns, width) => {
  const { stdout, lines } = await runCliOnTerminal(columns, here, 'compare', '--help');
  expect(lines.filter((line) => line.length > width)).toEqual([]);
  expect(stdout.replace(/\s+/g, ' ')).toContain('or a range such as 1..50 (default: 20)');
});

test('the help marks required flags', async () => {
  expect((await runCli(here, 'salvage', '--help')).stdout).toContain('(required)');
});

test.each([['help search'], ['search help']])('%s is the same as search --help', async (args) => {
  const { stdout } = await runCli(here, 'search', '--help');
  expect((await runCli(here, ...args.split(' '))).stdout).toBe(stdout);
});

test('--help after -- is a positional argument', async () => {
  expect((await runCli(here, 'locate', '--', '--help')).stdout).toContain('primary');
});

describe('a flag alias', () => {
  test('is listed in the help', async () => {
    expect((await runCli(here, 'ring', '--help')).stdout).toMatch(/--page, --html <value> +Also/);
  });

  test.each([
    ['bash', "ring:--html) files='*.html'"],
    ['zsh', '--html=['],
  ])('is completed by %s', async (shell, text) => {
    expect((await runCli(here, 'completion', shell)).stdout).toContain(text);
  });

  test('counts as a repetition of its flag', async () => {
    const { stderr } = await runCli(here, 'ring', 'x.conf', '--html', 'a', '--page', 'b');
    expect(stderr).toBe('--page: given more than once\n');
  });

  test('is suggested for a misspelled flag', async () => {
    const { stderr } = await runCli(here, 'ring', 'x.conf', '--htlm', 'a');
    expect(stderr).toContain('did you mean --html?');
  });
});
