import { cluster } from '../../../src';
import { runAsWritten, simulation } from '../../../src/api/simulation/create-simulation';
import type { Run } from '../../../src/application/run';
import { describeStep } from '../../../src/explain/cause/describe-step';
import { RemovableSteps } from '../../../src/explain/cause/removable-steps';
import { stepOf } from '../../../src/analysis/state/fault-steps';
import { replayScenario } from '../../../src/history/replay-scenario';
import { findHealthProblem } from '../../../src/node/cluster/health';
import { validateScenario } from '../../../src/scenario/builder/cluster';
import { materialize } from '../../../src/search/shrink/materialize';
import { faultBands } from '../../../src/viewer/data/fault-bands';
import clicker from '../../plugins/clicker';
import { TempDirectory } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';
import { scenarioOf } from '../../support/yaml-files';

const here = new TempDirectory();
afterAll(() => {
  here.remove();
});

const PRODUCTION = 'nodes: 3, preset: production';

function yamlOf(settings: string, faults: string, duration = '10s'): string {
  return `duration: ${duration}\ncluster: { ${settings} }\nfaults: [${faults}]\n`;
}

function rolling(options = '', trigger = 'at: 3s'): string {
  return `{ id: roll, ${trigger}, rollingRestart: { downFor: 500ms, gap: 200ms, ${options} } }`;
}

function runOf(...parts: Parameters<typeof yamlOf>): Run {
  return runAsWritten(scenarioOf(yamlOf(...parts)));
}

/** The exits and restarts of nodes. */
function lifecycleOf({ events }: Run) {
  return [...events].filter(
    (event) =>
      event.kind === 'stopped' ||
      event.kind === 'crashed' ||
      (event.kind === 'started' && event.boot > 1),
  );
}

function outline(run: Run): string {
  return lifecycleOf(run)
    .map(({ kind, node }) => `${node!} ${kind}`)
    .join(', ');
}

function inTurn(exit: string, ...nodes: string[]): string {
  return nodes.map((node) => `${node} ${exit}, ${node} started`).join(', ');
}

test.each([
  ['nodes: 3, membership: { protocol: heartbeat, introducers: [n1, n2] }', 'leave'],
  ['nodes: 3, membership: { protocol: swim, introducers: [n1, n2] }', 'leave'],
  ['nodes: 3, membership: { protocol: phi }', 'crash'],
  ['nodes: 3, replication: {}', 'crash'],
  [
    'nodes: 3, membership: { protocol: swim, introducers: [n1, n2] }, replication: {}, storage: { kind: log }',
    'leave',
  ],
  [PRODUCTION, 'stop'],
  [PRODUCTION, 'crash'],
])('with `%s`, nodes %s and start in turn, and a replay does the same', (settings, kind) => {
  const crash = kind === 'crash';
  const duration = settings === PRODUCTION ? '10s' : '40s';
  const run = runOf(settings, rolling(`crash: ${String(crash)}`), duration);
  expect(outline(run)).toBe(inTurn(crash ? 'crashed' : 'stopped', 'n1', 'n2', 'n3'));
  expect(run.plan.faults[0]).toHaveProperty(kind);
  expect(run.idleSteps).toEqual([]);
  expect(lifecycleOf(run).map((event) => stepOf(event, run.plan)?.id)).toEqual(
    [1, 2, 3].flatMap((turn) => [`roll #${turn}`, `roll #${turn} restart`]),
  );
  for (const same of [replayScenario(run), materialize(run.record())]) {
    validateScenario(same);
    expect(runAsWritten(same).fingerprint).toBe(run.fingerprint);
  }
});

test('a node starts `downFor` after its exit, and the next stops `gap` after it is healthy', () => {
  const scenario = scenarioOf(yamlOf(PRODUCTION, rolling()));
  const run = runAsWritten(scenario);
  const [stopped, started] = lifecycleOf(run);
  expect(started!.time - stopped!.time).toBe(500);
  const next = run.plan.faults.find(({ id }) => id === 'roll #2')!;
  const sim = simulation(scenario);
  const problemAfter = (tick: number) => {
    const status = sim
      .runUntil(tick + 1)
      .node('n1')
      .status()!;
    return findHealthProblem('n1', status);
  };
  expect(problemAfter(next.at - 201)).toBeDefined();
  expect(problemAfter(next.at - 200)).toBeUndefined();
});

test('`byZone` restarts the selected nodes of a zone together', () => {
  const run = runOf('nodes: 6, zones: 3', rolling('nodes: [n6, n3, n4, n5], byZone: true'));
  const turns = run.plan.faults.flatMap((step) => ('leave' in step ? step.leave : []));
  expect(turns).toEqual([{ nodes: [6, 5] }, { nodes: [3, 4] }]);
});

describe('with other faults', () => {
  test('it waits for a node that is cut off, and goes on after the partition', () => {
    const cut = '{ at: 3200ms, partition: { groups: [n1, [n2, n3]], for: 4s } }';
    const run = runOf(PRODUCTION, `${rolling()}, ${cut}`, '13s');
    expect(run.plan.faults.find(({ id }) => id === 'roll #2')!.at).toBeGreaterThan(7200);
    expect(outline(run)).toBe(inTurn('stopped', 'n1', 'n2', 'n3'));
  });

  test('it skips a node that is down, and says so', () => {
    const run = runOf('nodes: 4', `{ at: 2s, crash: n2 }, ${rolling('nodes: [n2, n3]')}`);
    expect(outline(run)).toBe(`n2 crashed, ${inTurn('stopped', 'n3')}`);
    expect(run.idleSteps).toEqual([{ id: 'roll #1', why: 'no node to act on' }]);
  });

  test('it stops a paused node once that has resumed', () => {
    const run = runOf(
      'nodes: 3',
      `{ at: 2s, pause: { nodes: n2, for: 2s } }, ${rolling('nodes: n2')}`,
    );
    expect(outline(run)).toBe(inTurn('stopped', 'n2'));
    expect(run.plan.faults.find(({ id }) => id === 'roll #1')!.at).toBeGreaterThanOrEqual(4000);
  });

  test('a rerun leaves out all of its turns, and only those', () => {
    const run = runOf('nodes: 3', `${rolling('random: 2')}, { id: other, at: 9s, crash: n3 }`);
    const steps = new RemovableSteps(run.record());
    expect(steps.ids).toEqual(['roll', 'other']);
    expect(describeStep(steps.executed(['roll']), run.scenario)).toMatch(
      /^ \(from 3 s to .* s: rolling restart of n\d, n\d\)$/,
    );
    expect(steps.without(['roll']).faults.map(({ id }) => id)).toEqual(['other']);
  });
});

test('the nodes of a plug-in restart in turn', () => {
  const scenario = cluster({ nodes: 3, duration: '10s' }, { protocol: clicker });
  const run = runAsWritten(scenario.at('1s').rollingRestart({ downFor: '1s', gap: '1s' }));
  expect(lifecycleOf(run).map(({ time }) => time)).toEqual([1000, 2000, 3001, 4001, 5002, 6002]);
});

test('a repetition waits for the one before it', () => {
  const run = runOf('nodes: 3', rolling('nodes: [n2, n3]', 'every: 100ms, from: 3s, to: 3100ms'));
  expect(outline(run)).toBe(inTurn('stopped', 'n2', 'n3', 'n2', 'n3'));
  const times = lifecycleOf(run).map(({ time }) => time);
  expect(faultBands(run.plan.faults, run.scenario)).toEqual([
    { text: 'rolling restart (step "roll #1")', from: times[0], to: times[3] },
    { text: 'rolling restart (step "roll #2")', from: times[4], to: times[7] },
  ]);
  expect(materialize(run.record()).faults.map(({ id }) => id)).toEqual(
    ['#1 #1', '#1 #2', '#2 #1', '#2 #2'].map((part) => `roll ${part}`),
  );
});

test('a replay of a list of ring changes has the same events', () => {
  const run = runOf('nodes: 5, preset: production', '{ at: 2s, removeOwner: [n5, n1] }', '3s');
  expect(run.plan.faults.map(({ id }) => id)).toEqual([1, 2].map((n) => `removeOwner at 2s #${n}`));
  expect(runAsWritten(replayScenario(run)).fingerprint).toBe(run.fingerprint);
});

test('a run says which node the restart is still waiting for', async () => {
  const faults = `{ at: 2s, removeOwner: n2 }, ${rolling()}`;
  const file = here.write('stuck.yaml', yamlOf('nodes: 4, preset: production', faults, '8s'));
  const { stdout, stderr } = await runCli(here, 'run', file, '--no-logs');
  expect((stdout + stderr).replace(/\s+/g, ' ')).toContain(
    'steps that did not finish: roll (1 of 4 restarted; n2 was not ready: not a ring owner)',
  );
});

test.each(['heartbeat', 'phi', 'swim', 'lifeguard'])(
  'a restart with %s gets past the only introducer',
  (protocol) => {
    expect(runOf(`nodes: 4, membership: ${protocol}`, rolling()).idleSteps).toEqual([]);
  },
);

test('a test can begin a rolling restart, and see when it has finished', () => {
  const sim = simulation(scenarioOf(yamlOf('nodes: 3', ''))).runUntil('3s');
  sim.rollingRestart({ downFor: '500ms', gap: '200ms' });
  expect(sim.runUntil('3100ms').idleSteps).toEqual([
    { id: 'step 1', why: '0 of 3 restarted; n1 was down', isUnfinished: true },
  ]);
  const run = sim.finish();
  expect(run.idleSteps).toEqual([]);
  expect(outline(run)).toBe(`${inTurn('crashed', 'n1')}, ${inTurn('stopped', 'n2', 'n3')}`);
  expect(runAsWritten(replayScenario(run)).fingerprint).toBe(run.fingerprint);
});

test.each([
  [rolling('byZone: true'), 'needs `zones`'],
  [rolling('nodes: []'), 'at least one'],
  [rolling('nodes: all, random: 1'), 'target'],
  [rolling('restartAfter: 1s'), 'did you mean downFor'],
  [`${rolling()}, { id: 'roll #2 restart', at: 1s, crash: n1 }`, 'reserved'],
])('rejects %s', (faults, problem) => {
  expect(() => scenarioOf(yamlOf('nodes: 3', faults))).toThrow(problem);
});

describe('with waitToStop', () => {
  /** n1 loses its disk, and its rebuild stalls until 9 s. Meanwhile, it is the turn of n3. */
  function runWith(option: string) {
    const faults = `{ at: 3s, link: { to: n1, messages: [streamKeys], loss: 100%, for: 6s } },
  { at: 3s, crash: { nodes: n1, wipe: true, restartAfter: 100ms } },
  ${rolling(`nodes: [n3], ${option}`, 'at: 7s')}`;
    const puts = Array.from(
      { length: 60 },
      (_, i) =>
        `{ at: ${2000 + 200 * i}ms, operation: put, key: k${i}, value: v, coordinator: n2 }`,
    );
    const workload = `workload: { operations: [${puts.join()}] }`;
    const run = runAsWritten(scenarioOf(yamlOf(PRODUCTION, faults, '20s') + workload));
    const timeOf = (kind: string) =>
      [...run.events].find((event) => event.kind === kind)?.time ?? NaN;
    const stalled = run.operations.filter(
      ({ invokedAt, completedAt, outcome }) => outcome !== 'ok' || completedAt! > invokedAt + 200,
    );
    const notes = [...run.events].flatMap((event) => (event.kind === 'note' ? event.text : []));
    return {
      stopped: timeOf('stopped'),
      rebuilt: timeOf('rebuilt'),
      stalled: stalled.length,
      notes: notes.filter((text) => /waitToStop|waiting for/.test(text)).join('\n'),
    };
  }

  test('a node stops only after the rebuild, so every key keeps its quorum', () => {
    expect(runWith('').stalled).toBeGreaterThan(0);
    const { stopped, rebuilt, stalled } = runWith('waitToStop: 1min');
    expect(stopped).toBeGreaterThan(rebuilt);
    expect(stalled).toBe(0);
  });

  test('a node stops anyway once the time is up', () => {
    expect(Math.floor(runWith('waitToStop: 1s').stopped / 500)).toBe(16);
  });

  test.each([
    ['1s', /^waitToStop gave up: .* refused n3 for 1 s, and n3 stopped anyway\n.*waiting for n1$/],
    ['1s, crash: true', /^waitToStop gave up/],
    ['1min', /^$/],
  ])('with %s, the run says whether the node gave up', (option, notes) => {
    expect(runWith(`waitToStop: ${option}`).notes).toMatch(notes);
  });

  test('an explanation says that a node gave up', () => {
    const faults = `{ at: 3s, stop: n3 }, ${rolling('nodes: [n1], waitToStop: 1s', 'at: 5s')}`;
    const run = runAsWritten(scenarioOf(yamlOf(PRODUCTION, faults, '8s')));
    expect(describeStep(new RemovableSteps(run.record()).executed(['roll']), run.scenario)).toMatch(
      /restart of n1; waitToStop gave up: .* for 1 s, and n1 stopped anyway\)$/,
    );
  });

  test('zones and other nodes are rejected', () => {
    const byZone = rolling('waitToStop: 1s, byZone: true');
    expect(() => runOf(`${PRODUCTION}, zones: 3`, byZone)).toThrow('cannot be combined');
    expect(() => runOf('nodes: 3', rolling('waitToStop: 1s'))).toThrow(
      'needs `preset: production`',
    );
  });
});
