import { mkdirSync } from 'node:fs';
import { RUN_VERSION } from '../../../../src/history/run';
import type { SavedRun } from '../../../../src/history/saved-run';
import { runCli, runCliCommand } from '../../../support/run-cli';
import {
  type TempDirectory,
  tempDirectoryPerTest,
  LOGS,
  QUICK,
  SHORT,
} from '../../../support/cli-program';

const a = tempDirectoryPerTest();

interface RunDocument {
  readonly file: string;
  readonly run: {
    readonly version: number;
    readonly seed: string;
    readonly scenario: { readonly name: string; readonly cluster: { readonly nodes: number } };
    readonly plan: { readonly operations: readonly unknown[]; readonly faults: readonly unknown[] };
    readonly counts: { readonly events: number; readonly network: { readonly sent: number } };
    readonly fingerprint: string;
    readonly checkPoints: readonly unknown[];
  };
  readonly operations: { readonly ok: { readonly count: number; readonly latencyTicks: unknown } };
  readonly grade: {
    readonly points: number;
    readonly of: number;
    readonly rows: readonly { readonly test: string; readonly expected: string }[];
  };
  readonly wallSeconds: number;
  readonly logs: string;
  readonly replay: string;
}

const STARTS = [3, 2, 1, 0, 7, 6, 5, 4, 9, 8].map(
  (index) => `${index}-th introduced node is assigned with the address: ${index + 1}:0`,
);

test("prints the title, the course's output, a summary, the verdict and the replay command", async () => {
  const { lines, code, stderr, lastLine, firstLine } = await runCli(
    a.here,
    'testcases/create.conf',
  );
  expect(code).toBe(0);
  expect(stderr).toBe('');
  expect(firstLine).toBe('create: 10 nodes, membership and store, seed 1');
  expect(lines.slice(1, 14)).toEqual([...STARTS, '', 'Sent 100 create messages to the ring', '']);
  const summary = lines.slice(14, -1).join('\n');
  expect(summary).toMatch(/^virtual time +700 ticks; \d+ events, wall time [0-9.]+ s$/m);
  expect(summary).toMatch(/^messages +[0-9]+ sent, of which 0 lost, [0-9]+ dropped/m);
  expect(summary).toMatch(/^ops ok +100, p50 2, p95 2, p99 2 ticks$/m);
  expect(summary).toMatch(/^fingerprint +[0-9a-f]{16}$/m);
  expect(lastLine).toBe(
    'create earned all 3 points. Replay: ./Application run testcases/create.conf --seed 1',
  );
});

test("prints the course's output for the read and delete tests", async () => {
  const { stdout } = await runCli(a.here, 'testcases/read.conf');
  const reading = '\nReading a valid key.... ... .. . .\n';
  expect(stdout).toContain(`\nDoing read test at time: 150\n${reading}`);
  expect(stdout.split(reading)).toHaveLength(6);
  expect(stdout.split('Failed a replica node\n')).toHaveLength(4);
  expect(stdout.split('Failed a non-replica node\n')).toHaveLength(2);
  expect(stdout).toContain('\nReading an invalid key.... ... .. . .\n');
  const deletes = (await runCli(a.here, 'testcases/delete.conf')).stdout;
  expect(deletes).toContain('\nDeleting 50 valid keys.... ... .. . .\n');
  expect(deletes).toContain('\nDeleting an invalid key.... ... .. . .\n');
});

test('`run` is the default command', async () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  expect((await runCli(here, 'run', 'x.conf')).fingerprint).toBe(
    (await runCli(here, 'x.conf')).fingerprint,
  );
});

test('writes only the three logs, in the current directory', async () => {
  const { here } = a;
  expect((await runCli(here, 'testcases/create.conf')).code).toBe(0);
  expect(here.list()).toEqual(LOGS);
  expect(here.read('dbg.log')).toMatch(/^131\n\n 1\.0\.0\.0:0 \[0\] APP\n .* APP MP2\n/);
  expect(here.read('stats.log')).toBe('');
  expect(here.read('msgcount.log')).toMatch(/^node {3}1 {2}\( {3}[0-9], {4}0\) \(/);
});

test('--quiet prints the verdict only', async () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  const { stdout, stderr, code } = await runCli(here, 'x.conf', '--quiet');
  expect(stdout).toBe('x earned all 3 points. Replay: ./Application run x.conf --seed 1\n');
  expect(stderr).toBe('');
  expect(code).toBe(0);
  expect(here.list()).toEqual([...LOGS, 'x.conf']);
});

test('--json prints one document and nothing else', async () => {
  const { here } = a;
  const { stderr, code, ...result } = await runCli(
    here,
    'testcases/read.conf',
    '--json',
    '--seed',
    '007',
  );
  expect(stderr).toBe('');
  expect(code).toBe(0);
  const document = JSON.parse(result.stdout) as RunDocument;
  const { run, operations, grade } = document;
  expect(document.file).toBe('testcases/read.conf');
  expect(document.replay).toBe('./Application run testcases/read.conf --seed 007');
  expect(document.wallSeconds).toBeGreaterThan(0);
  expect(run).toMatchObject({ version: 4, seed: '007', scenario: { name: 'read' } });
  expect(run.plan.operations).toHaveLength(106);
  expect(run.plan.faults).toHaveLength(4);
  expect(run.checkPoints.length).toBeGreaterThan(10);
  expect(operations.ok.count).toBeGreaterThan(100);
  expect(operations.ok.latencyTicks).toEqual({ p50: 2, p95: 2, p99: 2 });
  expect(grade).toMatchObject({ points: 40, of: 40 });
  expect(grade.rows.map(({ test }) => test)).toEqual([
    'T1',
    'T2',
    'T3 part 1',
    'T3 part 2',
    'T4',
    'T5',
  ]);
  const text = await runCli(here, 'testcases/read.conf', '--seed', '007');
  expect(text.fingerprint).toBe(run.fingerprint);
  expect(text.stdout).toContain(`${run.counts.network.sent} sent`);
});

test('--json prints an array for several files, and sends warnings to stderr', async () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  here.write('y.conf', 'MAX_NNB: 4\nSINGLE_FAILURE: 1\nCRUD_TEST: READ\n');
  const { stderr, code, ...result } = await runCli(here, 'x.conf', 'y.conf', '--json');
  const documents = JSON.parse(result.stdout) as RunDocument[];
  expect(documents.map(({ file }) => file)).toEqual(['x.conf', 'y.conf']);
  expect(documents.map(({ logs }) => logs)).toEqual(['x', 'y']);
  expect(stderr).toMatch(/^warning: y\.conf:3:1: CRUD_TEST is ignored[^\n]+\n$/);
  expect(code).toBe(0);
});

describe('--part', () => {
  const BOTH = 'MAX_NNB: 5\nSINGLE_FAILURE: 1\nCRUD_TEST: CREATE\n';

  test('defaults to membership if the file has failure or message loss keys', async () => {
    const { here } = a;
    here.write('x.conf', BOTH);
    const { firstLine, stderr } = await runCli(here, 'x.conf');
    expect(firstLine).toBe('x: 5 nodes, membership, seed 1');
    expect(stderr).toMatch(/^warning: x\.conf:3:1: CRUD_TEST is ignored/);
  });

  test('store runs the CRUD test without failures, and appears in the replay command', async () => {
    const { here } = a;
    here.write('x.conf', BOTH);
    const store = await runCli(here, 'x.conf', '--part', 'store');
    expect(store.firstLine).toBe('x: 5 nodes, membership and store, seed 1');
    expect(store.stderr).toContain('SINGLE_FAILURE is ignored in a store run');
    expect(store.replay).toBe('./Application run x.conf --seed 1 --part store');
    expect((await runCliCommand(here, store.replay)).fingerprint).toBe(store.fingerprint);
    expect(here.read('dbg.log')).not.toContain('Node failed');
  });

  test('is rejected if the file lacks a key that the part requires', async () => {
    const { here } = a;
    here.write('x.conf', QUICK);
    const { stderr, code } = await runCli(here, 'x.conf', '--part', 'membership');
    expect(stderr).toMatch(/^x\.conf:\d+:1: SINGLE_FAILURE is missing[^\n]+\n$/);
    expect(code).toBe(2);
  });
});

describe('a run that loses points', () => {
  beforeEach(() => {
    a.here.write('short.conf', SHORT);
  });

  test('exits with 1, prints expected and actual values, and can be replayed', async () => {
    const { here } = a;
    const short = await runCli(here, 'short.conf', '--seed', "it's 7");
    expect(short.code).toBe(1);
    expect(short.stdout).toMatch(
      /^T3 part 2: 0 of 10 points: 3 or 4 success lines .*; found [0-9]+; .* at least 7 nodes/m,
    );
    expect(short.lastLine).toMatch(/^short earned 21 of 40 points\. Replay: /);
    const again = await runCliCommand(here, short.replay);
    expect(again.code).toBe(1);
    expect(again.fingerprint).toBe(short.fingerprint);
    expect(here.list()).toEqual([...LOGS, 'short.conf'].sort());
  });

  test('exits with 1 under --json too', async () => {
    const { code, stdout } = await runCli(a.here, 'short.conf', '--json');
    expect(code).toBe(1);
    expect((JSON.parse(stdout) as RunDocument).grade).toMatchObject({ points: 21, of: 40 });
  });

  test('makes a run of several files exit with 1', async () => {
    a.here.write('x.conf', QUICK);
    expect((await runCli(a.here, 'short.conf', 'x.conf', '--quiet')).code).toBe(1);
  });
});

test('escapes control characters in a file name', async () => {
  const { here } = a;
  const name = here.write('a\u001b[2J\u009b\u202eb.conf', QUICK);
  for (const args of [
    [name],
    [name, '--json'],
    [name, '--seeds', '2', '--json'],
    [name, '--quiet'],
  ]) {
    const { code, stdout, stderr } = await runCli(here, ...args);
    expect(code).toBe(0);
    for (const character of '\u001b\u009b\u202e') expect(stdout + stderr).not.toContain(character);
  }
});

const IDLE = `
name: idle
duration: 2s
cluster: { nodes: 3, replication: {} }
workload: { operations: [{ at: 1s, id: w, operation: create, key: k, value: v, coordinator: n1 }] }
faults:
  - { at: 500ms, lose: { from: n1, to: n3, order: 50 } }
  - { when: removed, crash: n1 }
  - { at: 900ms, crash: { coordinatorOf: zzz } }
  - { at: 1.5s, disk: { nodes: n2, slow: 1ms } }
`;

test('reports the fault steps that had no effect, and why', async () => {
  const { here } = a;
  here.write('i.yaml', IDLE);
  const { lines, code } = await runCli(here, 'run', 'i.yaml');
  const expected = [
    'steps that had no effect:',
    '  lose at 500ms (no such message)',
    '  crash when removed (never triggered)',
    '  crash at 900ms (no node to act on)',
    '  disk at 1.5s (no disk operation followed)',
  ].join('\n');
  expect(lines.join('\n')).toContain(expected);
  expect(code).toBe(0);
  for (const flags of [['--quiet'], ['--seeds', '2'], ['--seeds', '2', '--quiet']]) {
    expect((await runCli(here, 'run', 'i.yaml', ...flags)).stdout).toContain(expected);
  }
  const document = (await runCli(here, 'run', 'i.yaml', '--json')).json() as {
    idleSteps: object[];
  };
  expect(document.idleSteps).toHaveLength(4);
  expect(document.idleSteps[0]).toEqual({ id: 'lose at 500ms', why: 'no such message' });
});

test('reports no idle steps if every step had an effect', async () => {
  const { here } = a;
  here.write('i.yaml', IDLE.replace(/faults:[^]*disk/, 'faults:\n  - { at: 500ms, disk'));
  expect((await runCli(here, 'run', 'i.yaml')).stdout).not.toContain('had no effect');
  const document = (await runCli(here, 'run', 'i.yaml', '--json')).json() as {
    idleSteps: object[];
  };
  expect(document.idleSteps).toEqual([]);
});

test('reports random values that are chosen once per run, but not those chosen per use', async () => {
  const { here } = a;
  const faults = '{ every: 100ms..200ms, link: { latency: 1ms..9ms, for: 1ms..5ms } }';
  const file = `duration: 2s
cluster: { nodes: 3 }
network: { latency: 2ms..20ms, loss: 1%..2% }
faults: [{ id: crash, at: 1s, crash: { nodes: n2, restartAfter: 10ms..90ms } }, ${faults}]
`;
  here.write('i.yaml', file);
  const { lines } = await runCli(here, 'run', 'i.yaml', '--seed', '7');
  const { drawn } = (await runCli(here, 'run', 'i.yaml', '--seed', '7', '--json')).json() as {
    drawn: Record<string, string>;
  };
  expect(Object.keys(drawn)).toEqual([
    'network.latency',
    'network.loss',
    'faults[0].crash.restartAfter',
  ]);
  const expected = Object.entries(drawn).map(([path, value]) => `${path} ${value}`);
  expect(lines).toContain(`random values ${expected.join(', ')}`);
  // Replacing the ranges with the reported values gives the same run.
  const [latency, , restart] = Object.values(drawn);
  here.write('j.yaml', file.replace('2ms..20ms', latency!).replace('10ms..90ms', restart!));
  const { fingerprint } = await runCli(here, 'run', 'i.yaml', '--seed', '7');
  expect((await runCli(here, 'run', 'j.yaml', '--seed', '7')).fingerprint).toBe(fingerprint);
});

test('a YAML summary prints times in ms or s; JSON has ticks and the tick length', async () => {
  const { here } = a;
  here.write('i.yaml', IDLE);
  const { stdout } = await runCli(here, 'run', 'i.yaml');
  expect(stdout).toMatch(/^virtual time {2}2 s; /m);
  expect(stdout).toMatch(/^ops ok {8}1, p50 \d+ ms, p95 \d+ ms, p99 \d+ ms$/m);
  expect((await runCli(here, 'run', 'i.yaml', '--json')).json()).toMatchObject({
    run: { scenario: { tickMicros: 1000, durationTicks: 2000 }, counts: { commandsDropped: 0 } },
    operations: { ok: { latencyTicks: { p50: expect.any(Number) as number } } },
  });
});

const ROT = `
name: rot
duration: 12s
cluster: { nodes: 3, replication: {}, storage: { kind: log } }
workload: { clients: 1, ratePerClient: 20/s, keys: 5, mix: { put: 100% }, to: 8s }
faults:
  - { at: 9s, disk: { nodes: n2, rot: log, bytes: [100, 200] } }
  - { at: 9.1s, crash: { nodes: n2, restartAfter: 100ms } }
`;

test('reports a corrupted WAL in the summary and in JSON', async () => {
  const { here } = a;
  here.write('r.yaml', ROT);
  const { lines } = await runCli(here, 'run', 'r.yaml');
  expect(lines).toContain('corruption    1 log quarantined: n2');
  expect((await runCli(here, 'run', 'r.yaml', '--json')).json()).toMatchObject({
    measures: { store: { damage: { damagedFiles: [{ node: 2, file: 'log' }] } } },
  });
});

/** Ends before the views can converge. */
const UNDECIDED = `
name: undecided
duration: 2s
cluster: { nodes: 3 }
faults: [{ at: 1990ms, crash: n2 }]
expect: [viewsAgree]
`;

describe('--seeds', () => {
  test('reports undecided runs as undecided, not as failed', async () => {
    const { here } = a;
    here.write('u.yaml', UNDECIDED);
    const { lastLine, code } = await runCli(here, 'run', 'u.yaml', '--seeds', '2');
    expect(lastLine).toBe(
      '2 of 2 runs are undecided. ' + 'Replay the first: ./Application run u.yaml --seed 1',
    );
    expect(code).toBe(3);
  });

  test('counts failed and undecided runs separately, and replays the first failure', async () => {
    const { here } = a;
    here.write('u.yaml', UNDECIDED);
    here.write('short.conf', SHORT);
    const flags = ['run', 'u.yaml', 'short.conf', '--seeds', '2'];
    const { lastLine, code } = await runCli(here, ...flags);
    expect(lastLine).toBe(
      '2 of 4 runs failed. 2 of 4 runs are undecided. ' +
        'Replay the first: ./Application run short.conf --seed 1 --no-logs',
    );
    expect(code).toBe(1);
    const document = (await runCli(here, ...flags, '--json')).json();
    expect(document).toMatchObject({ runs: 4, passed: 0, unknown: 2 });
  });
});

test('warns about a multi-gigabyte dbg.log, if it writes one', async () => {
  const { here } = a;
  here.write('i.yaml', 'duration: 2ms\ncluster: { nodes: 10000, membership: swim }\n');
  const warning = 'warning: dbg.log may grow to about 5.6 GB\n';
  expect((await runCli(here, 'run', 'i.yaml', '--quiet', '--out', '.')).stderr).toBe(warning);
  expect((await runCli(here, 'run', 'i.yaml', '--quiet')).stderr).toBe('');
});

describe('--save and --events', () => {
  const SAVED_FILES = [...LOGS, 'events.ndjson', 'run.json'].sort();

  beforeEach(() => {
    a.here.write('x.conf', QUICK);
  });

  interface Line {
    readonly format?: string;
    readonly version?: number;
    readonly id?: number;
    readonly kind?: string;
    readonly kept?: number;
    readonly leftOut?: number;
  }

  function linesOf(here: TempDirectory, ...names: string[]): Line[] {
    const lines = here.read(...names).split('\n');
    expect(lines.pop()).toBe('');
    return lines.map((line) => JSON.parse(line) as Line);
  }

  test('writes the run, its events and its logs to one directory', async () => {
    const { here } = a;
    const { stdout, code } = await runCli(here, 'x.conf', '--save', 'kept', '--seed', '007');
    expect(code).toBe(0);
    expect(here.list()).toEqual(['kept', 'x.conf']);
    expect(here.list('kept')).toEqual(SAVED_FILES);
    const run = JSON.parse(here.read('kept', 'run.json')) as SavedRun;
    expect(run).toMatchObject({ format: 'ringsim run', version: RUN_VERSION, seed: '007' });
    expect(stdout).toContain(run.fingerprint);
    expect(run.verdicts.map(({ check, verdict }) => `${check}: ${verdict}`)).toContain(
      'noFalseRemovals: pass',
    );
    const [header, ...rest] = linesOf(here, 'kept', 'events.ndjson');
    const named = { scenario: 'x', seed: '007', level: 'outcomes' };
    expect(header).toEqual({ format: 'ringsim events', version: 5, ...named });
    const events = rest.slice(0, -1);
    expect(rest.at(-1)).toEqual({ kept: events.length, leftOut: 0 });
    expect(run.events).toEqual({ level: 'outcomes', kept: events.length, leftOut: 0 });
    await runCli(here, 'x.conf', '--seed', '007', '--out', 'plain');
    for (const log of LOGS) expect(here.read('kept', log)).toBe(here.read('plain', log));
  });

  test('--level and --max-log control how many events are written, without changing the run', async () => {
    const { here } = a;
    const counts: (Line & { fingerprint: string })[] = [];
    for (const level of ['outcomes', 'protocol', 'messages']) {
      const { fingerprint } = await runCli(here, 'x.conf', '--events', 'e', '--level', level);
      counts.push({ fingerprint, ...linesOf(here, 'e').at(-1)! });
    }
    const [few, more, most] = counts;
    expect(few!.kept! < more!.kept! && more!.kept! < most!.kept!).toBe(true);
    const flags = ['--events', 'e', '--level', 'messages', '--max-log', '5'];
    const { fingerprint, stdout } = await runCli(here, 'x.conf', ...flags);
    const lines = linesOf(here, 'e');
    expect(lines).toHaveLength(7);
    expect(lines.at(-1)).toEqual({ kept: 5, leftOut: most!.kept! - 5 });
    expect(stdout).toContain(`5 events at level messages, ${most!.kept! - 5} omitted (--max-log)`);
    expect(new Set([fingerprint, ...counts.map((count) => count.fingerprint)]).size).toBe(1);
  });

  test('saves each of several scenarios in its own directory', async () => {
    const { here } = a;
    here.write('y.conf', QUICK);
    expect((await runCli(here, 'x.conf', 'y.conf', '--save', 'kept')).code).toBe(0);
    expect(here.list('kept')).toEqual(['x', 'y']);
    expect(here.list('kept', 'y')).toEqual(SAVED_FILES);
  });

  test('leaves an existing saved run untouched after an error', async () => {
    const { here } = a;
    await runCli(here, 'x.conf', '--save', 'kept');
    const before = here.read('kept', 'run.json');
    mkdirSync(here.at('folder'));
    expect(
      (await runCli(here, 'x.conf', '--save', 'kept', '--seed', '2', '--events', 'folder')).code,
    ).toBe(2);
    expect(here.read('kept', 'run.json')).toBe(before);
    expect(here.list('kept')).toEqual(SAVED_FILES);
  });

  test.each([
    [
      ['--events', '/dev/null'],
      '--events /dev/null: cannot be written: null is not a regular file',
    ],
    [
      ['--events', 'dbg.log'],
      '--events dbg.log: this path is also used for another output of this run; choose a different path',
    ],
    [
      ['--save', 'k', '--events', 'k/run.json'],
      '--events k/run.json: this path is also used for another output of this run; choose a different path',
    ],
    [
      ['--save', 'x.conf'],
      '--save x.conf: cannot be written: a file with that name already exists',
    ],
    [
      ['x.conf', '--events', 'e'],
      '--events: this flag cannot be used with several scenarios; use it with a single run',
    ],
    [
      ['--level', 'messages'],
      '--level and --max-log: this flag can be used only with --events FILE or --save DIR',
    ],
    [
      ['--events', 'e', '--max-log', '-1'],
      '--max-log: must be an integer from 0 to 999999999, got "-1"',
    ],
  ])('rejects %j in one line', async (args, expected) => {
    const { code, stdout, stderr } = await runCli(a.here, 'run', 'x.conf', ...args);
    expect(stderr).toBe(`${expected}\n`);
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  });
});
