import { readdirSync, readFileSync } from 'node:fs';
import {
  cluster,
  type FaultKindName,
  fields,
  keyValueStore,
  loadScenario,
  runScenario,
} from 'ringsim';
import raft from '../../../examples/raft-store';
import { createApplication } from '../../../src/application/create-application';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { OrderRun } from '../../../src/search/order/order-run';
import { scheduleSourceOf } from '../../../src/search/order/schedule-source';
import { caveatLines } from '../../../src/search/coverage/caveats';
import { runSeedSync } from '../../support/run-seed';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';
import { CORRECT, RAFT_BUGS, raftWith } from '../../../bench/search/protocols/raft-bugs';
import { drive } from '../../../src/run/drive';

const a = tempDirectoryPerTest();
const FILE = 'examples/raft.yaml';

/** Stops at the first failure. */
function runsOf(written: Scenario, count: number) {
  const runs = [];
  const source = scheduleSourceOf({ scenario: written, seed: '1' }, 'survivable')!;
  for (;;) {
    const run = new OrderRun(source);
    const application = createApplication(run.scenario, '1', run.sinks);
    const evaluation = drive(run.direct(application));
    const failed = evaluation.unmet.map(({ name }) => name);
    const { fingerprint } = application.run();
    if (runs.push({ scenario: run.scenario, fingerprint, failed }) === count || failed.length > 0)
      break;
  }
  return runs;
}

const failuresOf = (scenario: Scenario, count: number) => [
  ...new Set(runsOf(scenario, count).flatMap(({ failed }) => failed)),
];

test('every Raft bug still applies to the example', () => {
  const variants = Object.values({ ...CORRECT, ...RAFT_BUGS });
  expect(new Set(variants.map(raftWith)).size).toBe(variants.length);
});

test('the steps of a run replay it exactly', () => {
  for (const { scenario, fingerprint } of runsOf(loadScenario(FILE, { store: raft }), 3))
    expect(runScenario(scenario).fingerprint).toBe(fingerprint);
});

describe('schedules stay within the faults of', () => {
  const FAULTS = ['duplicate', 'pause', 'stall', 'restart', 'unsynced', 'crash'];
  const usedBy = (changes: Partial<typeof raft>) => {
    const runs = runsOf(loadScenario(FILE, { store: { ...raft, ...changes } }), 12);
    const steps = runs.flatMap(({ scenario }) => [scenario.schedule!, ...scenario.schedule!.steps]);
    const faults = FAULTS.filter((name) => steps.some((step) => name in step));
    return [runs[0]!.scenario.schedule!.maxDelayTicks, ...faults];
  };

  test.each<[FaultKindName[], unknown[]]>([
    [['partition', 'pause'], [10]],
    [
      ['delay', 'duplicate'],
      [expect.any(Number), 'duplicate'],
    ],
    [
      ['delay', 'partition', 'pause', 'restart'],
      [undefined, 'pause', 'restart'],
    ],
    [
      ['delay', 'partition', 'slow-disk', 'power-failure'],
      [undefined, 'stall', 'restart', 'unsynced'],
    ],
  ])('%j', (tolerates, used) => {
    expect(usedBy({ tolerates })).toEqual(used);
  });

  test('assumptions', () => {
    const store = { ...raft, assumptions: { none: () => false } };
    for (const { scenario } of runsOf(loadScenario(FILE, { store }), 3)) {
      expect(scenario.schedule).toMatchObject({ maxDelayTicks: 10 });
      expect(runScenario(scenario).events.where({ kind: 'crashed' })).toHaveLength(0);
    }
  });
});

test.each([
  [Infinity, []],
  [1, ['eventually']],
])('liveness is judged after a fair ending: %d attempts fail %j', (attempts, failed) => {
  const store = keyValueStore({
    name: 'greeter',
    ownsNode: true,
    messages: { hi: { fields: { attempt: fields.counter } } },
    tolerates: ['delay', 'partition', 'pause'],
    settleTicks: () => 100,
    create: (host) => {
      let isGreeted = false;
      const greet = (attempt: number) => {
        host.send(3 - host.self, { kind: 'hi', attempt });
        if (attempt < attempts) host.setTimer(50, greet.bind(undefined, attempt + 1));
      };
      greet(1);
      return {
        onOperation: jest.fn(),
        onMessage: () => (isGreeted = true),
        inspect: () => isGreeted,
      };
    },
    eventually: { greeted: (nodes) => [...nodes.values()].every(Boolean) },
  });
  expect(failuresOf(cluster({ nodes: 2, duration: '400ms' }, { store }), 60)).toEqual(failed);
});

test('a search saves a few steps, which replay, and pass once the bug is fixed', async () => {
  a.here.write('raft.yaml', readFileSync(FILE, 'utf8'));
  a.here.write('s.ts', raftWith(RAFT_BUGS['stale-append-truncates']!));
  const flags = ['--faults', '--store', 's.ts', '--seeds', '1', '--jobs', '1'];
  const { stdout } = await runCli(a.here, 'search', 'raft.yaml', ...flags);
  expect(stdout).toMatch(/append\s.*log:\s\d\s→\s\d\sentr/s);
  expect(stdout.split('\n').length).toBeLessThanOrEqual(45);
  const file = `shrunk/${readdirSync(a.here.at('shrunk'))[0]!}`;
  const load = () => loadScenario(a.here.at(file));
  expect(load().schedule!.steps.length).toBeLessThanOrEqual(25);
  expect(runScenario(load()).expected).toMatchObject([{ verdict: { verdict: 'fail' } }]);
  await runCli(a.here, 'run', file, '--save', 'saved');
  expect((await runCli(a.here, 'replay', 'saved', '--store', 's.ts')).stdout).toContain(
    'identical',
  );
  const fixed = runScenario(loadScenario(a.here.at(file), { store: raft }));
  expect(fixed.expected).toMatchObject([{ verdict: { verdict: 'pass' } }]);
});

test.each([
  [16, []],
  [17, ['idle']],
])('a search of %i nodes reports that %j had no order runs', (nodes, names) => {
  const store = keyValueStore({
    name: 'idle',
    ownsNode: true,
    messages: { ping: { fields: {} } },
    create: () => ({ onOperation: jest.fn(), onMessage: jest.fn() }),
  });
  const scenario = cluster({ duration: '5s', nodes }, { store });
  const { caveats } = runSeedSync({ scenario, seed: '1' }, 'survivable').result;
  expect(caveats!.flatMap(({ kind, subject }) => (kind === 'noOrderRuns' ? subject : []))).toEqual(
    names,
  );
});

test.each<[FaultKindName[], '0ms' | '5ms', boolean]>([
  [['restart'], '5ms', true],
  [['power-failure'], '0ms', true],
  [['power-failure'], '5ms', false],
  [['power-failure', 'slow-disk'], '0ms', false],
])('with %j and syncs of %s, a note on untested syncs is %p', (tolerates, fsync, isNoted) => {
  const store = { ...raft, tolerates };
  const scenario = cluster(
    { duration: '3s', nodes: 3, replication: {}, disk: { fsync } },
    { store },
  );
  const { caveats } = runSeedSync({ scenario, seed: '1' }, 'survivable').result;
  expect(caveats!.some(({ kind }) => kind === 'untestedSyncs')).toBe(isNoted);
  const asksForPower = caveatLines(caveats!, 1).join().includes('add `power-failure`');
  expect(asksForPower).toBe(!tolerates.includes('power-failure'));
});
