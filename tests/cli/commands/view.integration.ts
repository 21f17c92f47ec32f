import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { runCli, runCliCommand, runCliOnTerminal } from '../../support/run-cli';
import { tempDirectoryPerTest, QUICK } from '../../support/cli-program';

const a = tempDirectoryPerTest();
const MILLION_KEYS = `duration: 5s
cluster: { nodes: 100, replication: {} }
workload: { clients: 1000, ratePerClient: 1000/s, keys: 1000000 }
expect: [acknowledgedWritesSurvive]
`;

test('view writes one self-contained HTML file in the current directory', async () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  const { code, stderr, lines } = await runCli(here, 'view', 'x.conf', '--seed', '7');
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(lines).toEqual([
    'x: 3 nodes, membership and store, seed 7',
    'Wrote x.run.html. Open the file in a browser to run the scenario.',
  ]);
  expect(here.list()).toEqual(['x.conf', 'x.run.html']);
  const page = here.read('x.run.html');
  expect(page).not.toMatch(/<!-- \w+ -->|(src|href)=/);
  expect(page.length).toBeLessThan(1_500_000);
  const terminal = await runCliOnTerminal(80, here, 'view', 'x.conf', '--no-open');
  expect(terminal.lines.filter((line) => line.length > 80)).toEqual([]);
});

test('view without a scenario writes the playground', async () => {
  const { here } = a;
  const { code, stderr, lastLine } = await runCli(here, 'view');
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(lastLine).toContain('Wrote playground.html.');
  const page = here.read('playground.html');
  expect(page).not.toMatch(/<!-- \w+ -->|(src|href)=/);
  expect(page.length).toBeLessThan(1_900_000);
});

test('view opens a browser if there is a terminal and a display', async () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  const started: { pid: number | undefined } = { pid: 1 };
  const browser = Object.assign(new EventEmitter(), { unref: () => undefined }, started);
  const spawn = jest.spyOn(childProcess, 'spawn').mockReturnValue(browser as never);
  const { DISPLAY } = process.env;
  process.env['DISPLAY'] = ':0';
  try {
    const { lastLine } = await runCliOnTerminal(80, here, 'view', 'x.conf');
    expect(lastLine).toBe('Wrote x.run.html. Opening the file in your browser.');
    const path = expect.stringMatching(/x\.run\.html$/) as string;
    expect(spawn).toHaveBeenCalledWith(expect.any(String), [path], expect.anything());
    await runCliOnTerminal(80, here, 'view', 'x.conf', '--no-open');
    expect(spawn).toHaveBeenCalledTimes(1);
    // Node.js leaves `pid` undefined if the program does not exist.
    browser.pid = undefined;
    expect((await runCliOnTerminal(80, here, 'view', 'x.conf')).lastLine).toContain(
      'Open the file in a browser',
    );
  } finally {
    spawn.mockRestore();
    if (DISPLAY === undefined) delete process.env['DISPLAY'];
    else process.env['DISPLAY'] = DISPLAY;
  }
});

test('view accepts a saved run and embeds its original fingerprint', async () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  const { fingerprint } = await runCli(here, 'x.conf', '--seed', '7', '--save', 'kept');
  const { code, lines } = await runCli(here, 'view', 'kept');
  expect([code, lines[0]]).toEqual([0, 'x: 3 nodes, membership and store, seed 7']);
  expect(here.read('kept.run.html')).toContain(`"before":{"fingerprint":"${fingerprint}"`);
});

test('view writes two runs to one page, named after both', async () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  await runCli(here, 'x.conf', '--seed', '7', '--save', 'kept');
  const { code, lines } = await runCli(here, 'view', 'kept', 'x.conf', '--seed', '8');
  expect([code, lines.at(-1)]).toEqual([0, expect.stringMatching(/^Wrote kept-x\.run\.html\./)]);
  const page = here.read('kept-x.run.html');
  expect(page.match(/"seed":"[78]"/g)).toEqual(['"seed":"7"', '"seed":"8"']);
});

test('a failed run prints the view command, unless --page writes the page', async () => {
  const { here } = a;
  const stale = 'testcases/anomalies/S01-stale-read.fault.yaml';
  const run = await runCli(here, stale, '--seed', '7', '--no-logs');
  const command = `./Application view ${stale} --seed 7`;
  expect(run.lines).toContain(`View: ${command}`);
  expect((await runCliCommand(here, command)).code).toBe(0);
  const many = await runCli(here, stale, '--seeds', '7..8');
  expect(many.lines.at(-2)).toBe(`View the first failure: ${command}`);

  const paged = await runCli(here, stale, '--no-logs', '--page', 'stale.html');
  expect(paged.lines).toContain('page          stale.html: open it in a browser');
  expect(paged.stdout).not.toContain('View');
  expect(here.read('stale.html')).toContain(`"fingerprint":"${paged.fingerprint}"`);
});

test.each([
  ['x.yaml --seed 7 --save kept', 'view explain shrink'],
  ['x.yaml --fault-kinds loss --out logs', 'view explain shrink'],
  // Only a YAML scenario can be shrunk.
  ['x.conf --part store --out logs', 'view explain'],
])('in the Replay command of %s, each of "%s" can replace run', async (args, names) => {
  const { here } = a;
  here.write('x.conf', 'MAX_NNB: 2\nSINGLE_FAILURE: 1\nCRUD_TEST: CREATE\n');
  here.write(
    'x.yaml',
    `duration: 2s
cluster: { nodes: 3, replication: {} }
workload: { operations: [{ id: a, at: 1s, operation: read, key: k }] }
expect: [{ outcome: { operation: a, is: ok } }]`,
  );
  const { replay, firstLine } = await runCli(here, ...args.split(' '));
  for (const name of names.split(' ')) {
    const { stdout } = await runCliCommand(here, replay.replace(' run ', ` ${name} `));
    expect(stdout.replace(/\s+/g, ' ')).toContain(firstLine.replace('x: ', ''));
  }
});

test.each([
  [['view', '--seed', '7'], /--seed: this flag cannot be used with the scenario editor/],
  [['view', 'x.conf', 'x.conf', 'x.conf'], /at most two runs/],
  [['view', 'x.conf', '--out', 'x.conf'], /would overwrite the input file x.conf/],
  [['view', 'x.conf', '--out', 'testcases'], /testcases is a directory/],
  [['view', 'x.conf', '--seed', '\n'], /must be 1 to 200 printable characters/],
  [['view', 'many.yaml'], /has 1001 nodes, but the viewer supports at most 1000/],
  [['view', 'keys.yaml'], /needs about 2.3 GB of memory, more than a browser tab allows/],
  [['view', 'testcases'], /contains no recordings and no saved run/],
  [
    ['run', 'many.yaml', '--page', 'x.html'],
    /has 1001 nodes, but the viewer supports at most 1000/,
  ],
  [
    ['run', 'x.conf', '--page', 'dbg.log'],
    /is also used for another output of this run; choose a different path/,
  ],
  [['run', 'x.conf', '--page', 'x.html', '--seeds', '2'], /--page: this flag cannot be used with/],
])('%j is rejected in one line', async (args, why) => {
  const { here } = a;
  here.write('x.conf', QUICK);
  here.write('many.yaml', 'name: many\nduration: 1s\ncluster: { nodes: 1001 }\n');
  here.write('keys.yaml', MILLION_KEYS);
  const { code, stderr } = await runCli(here, ...args);
  expect(code).toBe(2);
  expect(stderr).toMatch(why);
  expect(stderr.trimEnd().split('\n')).toHaveLength(1);
  expect(here.read('x.conf')).toBe(QUICK);
});
