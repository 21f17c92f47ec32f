import { cpSync } from 'node:fs';
import type { SavedRun } from '../../../src/history/saved-run';
import { runCli } from '../../support/run-cli';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { savedRunPerTest } from '../support/saved-run-fixture';

const a = tempDirectoryPerTest();
const STALE = 'testcases/anomalies/S01-stale-read.fault.yaml';
const CHECK = ['--check', 'acknowledgedWritesSurvive'];

test('explain --svg draws the nodes, their events and the cause', async () => {
  const { here } = a;
  const { code, stderr, stdout } = await runCli(
    here,
    'explain',
    STALE,
    ...CHECK,
    '--svg',
    'why.svg',
  );
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout).toContain('\nWrote the diagram to why.svg.\n');
  expect(here.list()).toEqual(['why.svg']);
  const svg = here.read('why.svg');
  const texts = [...svg.matchAll(/<text[^>]*>([^<]*)</g)].map(([, text]) => text);
  for (const text of ['n1', 'n2', 'n3', '10.065 s', 'reads &quot;v0&quot;']) {
    expect(texts).toContain(text);
  }
  expect(svg).toMatch(/step &quot;link at 9s&quot; \(.*latency of 300 ms from n1 to n2 and n3/);
  // In flight: two updates and two read requests. The read is over before any arrives.
  const count = (end: string) => svg.split(`class="${end}"`).length - 1;
  expect([count('pending'), count('arrived'), count('lost')]).toEqual([4, 0, 0]);
});

test.each<[string, string[], RegExp]>([
  [
    'an input file',
    ['--svg', 'x.yaml'],
    /^--svg x.yaml: the output would overwrite the input file x.yaml; choose a different path$/,
  ],
  ['a directory', ['--svg', '.'], /^--svg \.: cannot be written: \. is a directory$/],
  [
    'a check that has no diagram',
    ['--svg', 'y.svg'],
    /^--svg: no diagram is available for viewsAgree: passed: /,
  ],
])('explain --svg rejects %s in one line', async (_, flags, problem) => {
  const { here } = a;
  here.write('x.yaml', 'duration: 5s\ncluster: { nodes: 2 }\n');
  const { code, stderr } = await runCli(
    here,
    'explain',
    'x.yaml',
    '--check',
    'viewsAgree',
    ...flags,
  );
  expect(code).toBe(2);
  expect(stderr.trimEnd()).toMatch(problem);
  expect(here.list()).toEqual(['x.yaml']);
});

type Mutable<T> = { -readonly [K in keyof T]: Mutable<T[K]> };

describe('a saved run', () => {
  savedRunPerTest(a, 'testcases/read.conf', '--seed', '7');

  test('explain traces a failed operation to the crashes that prevented its quorum', async () => {
    const lines = a.here.read('kept', 'events.ndjson').trimEnd().split('\n');
    const ends = lines.map((line) => JSON.parse(line) as unknown) as {
      outcome?: string;
      id?: number;
      kind?: string;
    }[];
    const { id } = ends.find(({ kind, outcome }) => kind === 'completed' && outcome !== 'ok')!;
    const { code, stdout, firstLine, lastLine } = await runCli(
      a.here,
      'explain',
      'kept',
      '--event',
      `${id}`,
    );
    expect(code).toBe(0);
    expect(firstLine).toBe(
      `Explaining event ${id} of kept: read: 10 nodes, membership and store, seed 7`,
    );
    const text = stdout.replace(/\s+/g, ' ');
    expect(text).toMatch(
      /At tick 235 .*, n7's read of "\w+" \(request 103\) ended with outcome unknown/,
    );
    expect(text).toMatch(/n3 crashed at tick 225 \(event \d+, step "T3 tertiary"\)/);
    expect(lastLine).toBe(`Explained event ${id}. Rerun: ./Application explain kept --event ${id}`);
  });

  test('explain accepts a scenario and a seed instead, and a check by name', async () => {
    const flags = ['--seed', '7', '--check', 'viewsAgree'];
    const { code, lastLine } = await runCli(a.here, 'explain', 'testcases/read.conf', ...flags);
    expect(code).toBe(0);
    expect(lastLine).toBe(
      'viewsAgree: passed: the views of all 6 live nodes agree. Rerun: ' +
        './Application explain testcases/read.conf --seed 7 --check viewsAgree',
    );
  });

  test.each([
    [['testcases/create.conf'], 'the explain command requires --event or --check, for example: '],
    [['kept', '--event', '0'], '--event: must be an integer from 1 to 100000000, got "0"'],
    [['kept', '--event', '99999999'], '--event: there is no event 99999999: the run has 30139'],
    [
      ['kept', '--event', '7', '--seed', '1'],
      '--seed: this flag cannot be used with a saved run; use it with a scenario file',
    ],
    [
      ['kept', '--check', 'x'],
      '--check: unknown check "x", expected one of viewsAgree, failedRemoved, ',
    ],
    [['kept', '--check', 'viewAgree'], 'unknown check "viewAgree", did you mean viewsAgree?'],
    [['kept', '--check', 'goesQuiet'], 'this run does not have the check "goesQuiet"; list it'],
    [['kept', 'kept', '--event', '1'], 'the explain command accepts only one run'],
  ])('explain rejects %j', async (args, expected) => {
    const { code, stderr } = await runCli(a.here, 'explain', ...args);
    expect(stderr).toContain(expected);
    expect(stderr).toMatch(/^[^\n]+\n$/);
    expect(code).toBe(2);
  });

  test('diff finds a removed fault step and its consequences', async () => {
    const { here } = a;
    cpSync(here.at('kept'), here.at('other'), { recursive: true });
    const run = JSON.parse(here.read('kept', 'run.json')) as Mutable<SavedRun>;
    run.plan.faults = run.plan.faults.filter(({ id }) => id !== 'T3 secondary');
    here.write('kept/run.json', JSON.stringify(run));
    const { code, stdout, lines, lastLine } = await runCli(here, 'diff', 'other', 'kept');
    expect(code).toBe(0);
    expect(stdout).toMatch(
      /The runs diverge at event \d+:\n {2}A: n10 crashed at tick 225, step "T3 secondary"\n/,
    );
    expect(stdout).toMatch(/Event counts from there on, A vs B: crashed \d+ vs \d+, /);
    expect(stdout).toMatch(/Only in A, or more often in A:\n {2}n10 crashed at tick 225/);
    expect(lastLine).toMatch(
      /^The runs diverge at event \d+ \(tick 225\)\. Rerun: \.\/Application diff other kept$/,
    );
    expect(lines.length).toBeLessThanOrEqual(24);
    expect(lines.slice(0, -1).filter((line) => line.length > 80)).toEqual([]);
  });

  test('diff reports identical runs, and requires two runs', async () => {
    const { here } = a;
    expect((await runCli(here, 'diff', 'kept', 'kept/run.json')).lastLine).toBe(
      'The runs are identical: 30139 events. Rerun: ./Application diff kept kept/run.json',
    );
    expect((await runCli(here, 'diff', 'kept')).stderr).toMatch(
      /the diff command requires exactly two saved runs, for example: /,
    );
  });
});

test('diff lists the checks whose results differ', async () => {
  const { here } = a;
  for (const side of ['fault', 'cure']) {
    await runCli(here, `testcases/anomalies/S10-sloppy-quorum.${side}.yaml`, '--save', side);
  }
  const { lines } = await runCli(here, 'diff', 'fault', 'cure');
  const start = lines.indexOf('Checks with different results:');
  expect(lines.slice(start + 1, -2)).toEqual([
    expect.stringMatching(
      /^ {2}acknowledgedWritesSurvive failed in A, passed in B: a read of "book"/,
    ),
    expect.stringMatching(/^ {2}replicated was undecided in A, passed in B: n1, n2 lack "book"/),
  ]);
});
