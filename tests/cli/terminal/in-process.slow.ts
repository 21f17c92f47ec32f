import { Writable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { Progress, printLine, warn } from '../../../src/cli/terminal/terminal';
import { runCli, runCliOnTerminal } from '../../support/run-cli';
import { tempDirectoryPerTest, QUICK, SHORT } from '../../support/cli-program';

const a = tempDirectoryPerTest();

test('--version prints the version of the package', () => {
  const { version } = jest.requireActual<{ version: string }>('../../../package.json');
  expect(a.here.run('--version').stdout).toBe(`${version}\n`);
});

describe.each([80, 60])('output fits a terminal of %i columns', (columns) => {
  test.each([
    'testcases/scripted.yaml --no-logs',
    'testcases/scripted.yaml testcases/one-way.yaml --seeds 1',
    'short.conf --no-logs',
    'short.conf --seeds 2',
    'grade short.conf --seeds 1',
    'explain testcases/one-way.yaml --check viewsAgree --seed 12345678901234567890',
    'compare testcases/scripted.yaml --vary cluster.replication.r=1,2 --seeds 1',
    'ring testcases/scripted.yaml --leave n2',
    'conformance swim --seeds 1 --case newcomers',
    'validate testcases/scripted.yaml testcases/one-way.yaml testcases/pause.yaml',
    '--help',
    'compare --help',
  ])('%s', async (command) => {
    a.here.write('short.conf', SHORT);
    const { lines } = await runCliOnTerminal(columns, a.here, ...command.split(' '));
    const shown = lines.map(stripVTControlCharacters);
    expect(shown.length).toBeGreaterThan(1);
    expect(shown.filter((line) => line.length > columns)).toEqual([]);
  });
});

test('the logs are complete even if stdout is closed', async () => {
  const { here } = a;
  const { stderr } = here.shell('./Application testcases/read.conf | true');
  expect(stderr).toBe('');
  const cut = here.read('dbg.log');
  await runCli(here, 'testcases/read.conf', '--out', 'whole');
  expect(cut).toBe(here.read('whole', 'dbg.log'));
});

const ESCAPE = '\u001b';
/** Matches one escape sequence or one character. */
const PIECES = new RegExp(`${ESCAPE}\\[[0-9?]*[A-Za-z]|${ESCAPE}[78]|[^]`, 'gu');

/** A fake 80-column terminal that records its raw input and the resulting screen. */
class Terminal extends Writable {
  readonly isTTY = true;
  readonly columns = 80;
  written = '';
  private readonly rows: string[] = [''];
  private row = 0;
  private column = 0;
  private saved = { row: 0, column: 0 };

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    const text = chunk.toString();
    this.written += text;
    for (const [piece] of text.matchAll(PIECES)) this.take(piece);
    done();
  }

  get screen(): string[] {
    return this.rows.map((row) => row.trimEnd());
  }

  private take(piece: string): void {
    const { row, column } = this;
    const line = this.rows[row]!;
    if (piece === `${ESCAPE}7`) this.saved = { row, column };
    else if (piece === `${ESCAPE}8`) ({ row: this.row, column: this.column } = this.saved);
    else if ([`${ESCAPE}[K`, `${ESCAPE}[0K`].includes(piece))
      this.rows[row] = line.slice(0, column);
    else if (piece === `${ESCAPE}[2K`) this.rows[row] = '';
    else if (piece === `${ESCAPE}[1G` || piece === '\r') this.column = 0;
    else if (piece === '\n') {
      this.row++;
      this.column = 0;
      this.rows[this.row] ??= '';
    } else if (!piece.startsWith(ESCAPE)) {
      this.rows[row] = line.padEnd(column).slice(0, column) + piece + line.slice(column + 1);
      this.column++;
    }
  }
}

/** Installs a fake terminal, and a clock that advances by a second on every read. */
function onTerminal(): Terminal {
  const terminal = new Terminal();
  let now = 0;
  jest.spyOn(process, 'stdout', 'get').mockReturnValue(terminal as never);
  jest.spyOn(process, 'stderr', 'get').mockReturnValue(terminal as never);
  jest.spyOn(process, 'uptime').mockImplementation(() => (now += 1.001));
  return terminal;
}

afterEach(() => {
  jest.restoreAllMocks();
});

test('output appears above the progress bar, and stop() erases the bar', async () => {
  const terminal = onTerminal();
  const progress = new Progress(10, 'runs', true);
  printLine('before');
  await progress.update(1);
  expect(terminal.screen).toEqual(['before', expect.stringContaining(' 1 of 10 runs, ')]);
  printLine('one');
  warn('two');
  await progress.update(2);
  printLine('three');
  progress.stop();
  printLine('done');
  expect(terminal.screen).toEqual(['before', 'one', 'two', 'three', 'done', '']);
});

test('the progress bar changes no terminal modes and installs no signal handlers', async () => {
  const terminal = onTerminal();
  const listeners = () => [process.listenerCount('SIGINT'), process.listenerCount('SIGTERM')];
  const before = listeners();
  const progress = new Progress(10, 'runs', true);
  await progress.update(1);
  expect(listeners()).toEqual(before);
  progress.stop();
  expect(terminal.written).toContain('1 of 10 runs');
  expect(terminal.written).not.toMatch(/\[\?[0-9]+[hl]/);
});

/** A protocol that throws in the middle of a run. */
const LATE = `
module.exports = () => ({
  name: 'late', messages: {}, noticeTicks: () => 1000,
  create(host) {
    host.setTimer(1000, () => { throw new Error('late'); });
    return { onMessage() {} };
  },
});`;

test.each([
  ['run', []],
  ['explain', ['--event', '1000000']],
])(
  '%s stops the progress bar if the run throws, so that the process can exit',
  async (name, flags) => {
    const { here } = a;
    here.write('late.js', LATE);
    here.write('x.yaml', 'duration: 10s\ncluster: { nodes: 2, membership: late }\n');
    const stop = jest.spyOn(Progress.prototype, 'stop');
    const { code, stderr } = await runCli(
      here,
      name,
      'x.yaml',
      ...flags,
      '--protocol',
      './late.js',
    );
    expect([code, stderr]).toEqual([2, expect.stringContaining('Error: late')]);
    expect(stop).toHaveBeenCalled();
  },
);

test('a completed run stops its progress bar', async () => {
  a.here.write('x.conf', QUICK);
  const stop = jest.spyOn(Progress.prototype, 'stop');
  await runCli(a.here, 'x.conf');
  expect(stop).toHaveBeenCalledTimes(1);
});
