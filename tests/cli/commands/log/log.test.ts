import { mkdirSync } from 'node:fs';
import { runCli } from '../../../support/run-cli';
import {
  type TempDirectory,
  tempDirectoryPerTest,
  type Result,
} from '../../../support/cli-program';

const a = tempDirectoryPerTest();

/** A short log in the course's format, which has no trailing newline. */
const SHORT_LOG = `131

 1.0.0.0:0 [0] APP
 2.0.0.0:0 [0] Trying to join...
 1.0.0.0:0 [1] Node 2.0.0.0:0 joined at time 1
 2.0.0.0:0 [2] Node 1.0.0.0:0 joined at time 2
 2.0.0.0:0 [100] Node failed at time=100
 1.0.0.0:0 [121] Node 2.0.0.0:0 removed at time 121
 1.0.0.0:0 [150] READ OPERATION KEY: 07 VALUE: v at time: 150
 1.0.0.0:0 [152] coordinator: read fail at time 152, transID=1, key=07`;

/** Returns the output without its first and last lines. */
function body({ lines }: Result): string[] {
  return lines.slice(1, -1);
}

async function logged(here: TempDirectory, ...flags: string[]): Promise<Result> {
  here.write('dbg.log', SHORT_LOG);
  const result = await runCli(here, 'log', 'dbg.log', ...flags);
  expect({ code: result.code, stderr: result.stderr }).toEqual({ code: 0, stderr: '' });
  return result;
}

test('aligns the columns, and collapses joins and removals to one line per node', async () => {
  expect((await logged(a.here)).lines).toEqual([
    'Reading dbg.log',
    '   0  n1     APP',
    '   0  n2     Trying to join...',
    ' 100  n2     Node failed at time=100',
    ' 150  n1     READ OPERATION KEY: 07 VALUE: v at time: 150',
    ' 152  n1     coordinator: read fail at time 152, transID=1, key=07',
    '',
    'Joins and removals, and their ticks:',
    'n1     joined 1: n2 at 1  removed 1: n2 at 121',
    'n2     joined 1: n1 at 2',
    '',
    '5 of 8 lines shown, 3 collapsed (--all shows them).',
  ]);
});

test('--all shows every line in order', async () => {
  const { here } = a;
  const result = await logged(here, '--all');
  expect(body(result)).toHaveLength(8);
  expect(body(result)[2]).toBe('   1  n1     Node 2.0.0.0:0 joined at time 1');
  expect(result.lastLine).toBe('8 of 8 lines shown.');
});

test.each(['n2', '2:0', '2.0.0.0:0'])('--node %s shows only the lines of node 2', async (name) => {
  const result = await logged(a.here, '--node', name);
  expect(result.firstLine).toBe('Reading dbg.log, node n2');
  expect(body(result)).toEqual([
    '   0  n2     Trying to join...',
    ' 100  n2     Node failed at time=100',
    '',
    'Joins and removals, and their ticks:',
    'n2     joined 1: n1 at 2',
    '',
  ]);
});

test('identifies nodes by address and ignores the port', async () => {
  const { here } = a;
  const { lines } = await logged(here);
  const byPort = async (port: string, ...flags: string[]) => {
    here.write('dbg.log', SHORT_LOG.replaceAll('.0.0.0:0', `.0.0.0:${port}`));
    return await runCli(here, 'log', 'dbg.log', ...flags);
  };
  expect((await byPort('8001')).lines).toEqual(lines);
  expect((await byPort('-25536')).lines).toEqual(lines);
  expect((await byPort('8001', '--node', '2.0.0.0:8001')).firstLine).toContain('node n2');
});

test.each([
  [['--from', '101', '--to', '151'], ', from tick 101, to tick 151', 1],
  [['--key', '07'], ', key 07', 2],
  [['--key', '7'], ', key 7', 0],
  [['--grep', 'TIME=100'], ', lines with "TIME=100"', 1],
  [['--grep', '.'], ', lines with "."', 1],
  [['--grep', 'read', '--to', '150', '--node', 'n1'], ', node n1, to tick 150, lines', 1],
])('%j filters the lines', async (flags, title, shown) => {
  const result = await logged(a.here, ...flags);
  expect(result.firstLine).toContain(`Reading dbg.log${title}`);
  expect(result.lastLine).toMatch(new RegExp(`^${shown} of 8 lines shown`));
});

test('reads dbg.log when given a directory', async () => {
  const { here } = a;
  mkdirSync(here.at('logs'));
  here.write('logs/dbg.log', SHORT_LOG);
  const { firstLine, lastLine } = await runCli(here, 'log', 'logs');
  expect(firstLine).toBe('Reading logs/dbg.log');
  expect(lastLine).toBe('5 of 8 lines shown, 3 collapsed (--all shows them).');
});

test('shows the log of a real run within 80 columns', async () => {
  const { here } = a;
  await runCli(here, 'testcases/multifailure.conf', '--out', 'logs');
  const entries = here.read('logs/dbg.log').split('\n').length - 2;
  const { lines, lastLine } = await runCli(here, 'log', 'logs');
  expect(lastLine).toBe(`25 of ${entries} lines shown, 125 collapsed (--all shows them).`);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(lines.filter((line) => /^n\d+ +joined 10: n1\.\.n10 at /.test(line))).toHaveLength(10);
  const everything = await runCli(here, 'log', 'logs', '--all');
  expect(everything.lastLine).toBe(`${entries} of ${entries} lines shown.`);
});

test('counts malformed and overlong lines', async () => {
  const { here } = a;
  const long = ` 1.0.0.0:0 [3] ${'x'.repeat(10_000)}`;
  here.write('dbg.log', `${SHORT_LOG}\nnonsense\n what is this line\n${long}\n`);
  expect((await runCli(here, 'log', 'dbg.log', '--all')).lastLine).toBe(
    '8 of 8 lines shown, 1 longer than 4096 bytes skipped, 2 malformed.',
  );
});

test('accepts CRLF line endings', async () => {
  const { here } = a;
  here.write('dbg.log', SHORT_LOG.replaceAll('\n', '\r\n'));
  const windows = (await runCli(here, 'log', 'dbg.log')).stdout;
  expect(windows).toBe((await logged(here)).stdout);
});

test('escapes control characters in the log and its file name', async () => {
  const { here } = a;
  const hostile = 'a\u001b[2J\u0007\u009b31m\u202eb\u0000\rc';
  here.write('x\u001b[2J.log', `131\n 1.0.0.0:0 [1] ${hostile}\n ${hostile} [2] APP\n`);
  const { stdout, lines } = await runCli(here, 'log', 'x\u001b[2J.log', '--grep', 'a');
  expect(stdout).toMatch(/^[\n\x20-\x7e]*$/);
  expect(lines[0]).toBe('Reading x\\u001b[2J.log, lines with "a"');
  expect(lines[1]).toContain('a\\u001b[2J\\u0007\\u009b31m\\u202eb\\u0000\\u000dc');
  expect(lines).toHaveLength(4);
});

test.each([
  ['an empty file', ''],
  ['a file with only the header', '131\n'],
  ['plain text', 'It was a dark and stormy night\nand the rain fell in torrents.\n'],
  ['zeros', new Uint8Array(200_000)],
])('rejects %s in one line', async (_, content) => {
  const { here } = a;
  here.write('x.log', content);
  const { code, stdout, stderr } = await runCli(here, 'log', 'x.log');
  expect(stderr).toBe(
    'x.log: not a valid dbg.log: expected lines such as " 3.0.0.0:0 [150] TEXT"\n',
  );
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
});

test.each([
  [[], /^\.\/Application: no log given; see --help, or try \.\/Application log dbg\.log\n$/],
  [['a', 'b'], /the log command takes only one log file\n$/],
  [['missing'], /^missing: cannot be read: no such file or directory\n$/],
  [['missing/dbg.log'], /^missing\/dbg\.log: cannot be read: no such file or directory\n$/],
  [['testcases'], /^testcases[/\\]dbg\.log: cannot be read: no such file or directory\n$/],
  [
    ['missing', '--node', '3'],
    /^--node: invalid value "3": expected a node such as n3, 3:0 or 3\.0\.0\.0:0\n$/,
  ],
  [['x', '--from', '-1'], /^--from: must be an integer from 0 to 999999999, got "-1"\n$/],
  [['x', '--to', '1e3'], /^--to: must be an integer from 0 to 999999999, got "1e3"\n$/],
  [['x', '--from', '9', '--to', '8'], /^--from 9 --to 8: --from must not be later than --to\n$/],
  [['x', '--nod', 'n3'], /Unknown argument: nod; did you mean --node\?\n$/],
])('rejects %j in one line', async (args, expected) => {
  const { here } = a;
  here.write('x', SHORT_LOG);
  const { code, stdout, stderr } = await runCli(here, 'log', ...args);
  expect(stderr).toMatch(expected);
  expect(stderr).toMatch(/^[^\n]+\n$/);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
});

test('rejects a device file in one line', async () => {
  const { code, stdout, stderr } = await runCli(a.here, 'log', '/dev/zero');
  expect({ code, stdout, stderr }).toEqual({
    code: 2,
    stdout: '',
    stderr: '/dev/zero: the log must be a regular file or a pipe\n',
  });
});
