/** Every scenario that `validate` accepts must run without an internal error. */

import { runAsWritten } from '../../src/api/simulation/create-simulation';
import { replayScenario } from '../../src/history/replay-scenario';
import { FAULT_NAMES } from '../../src/scenario/model/fault-traits';
import { CHECKS } from '../../src/scenario/schema/keys/checks';
import { validateScenario } from '../../src/scenario/builder/cluster';
import { TempDirectory } from '../support/cli-program';
import { BASES, isValid, randomFault, randomScenario } from '../support/random-scenarios';
import { runCli } from '../support/run-cli';
import { trialSeeds } from '../support/trials';
import { scenarioOf, unmetOf } from '../support/yaml-files';

const here = new TempDirectory();
afterAll(() => {
  here.remove();
});

test.each(trialSeeds(64))('random scenario %s runs, and its saved run replays', async (seed) => {
  const file = here.write(`${seed}.yaml`, JSON.stringify(randomScenario(seed)));
  const run = await runCli(here, 'run', file, '--save', `saved-${seed}`);
  expect(run.stderr).not.toContain('internal error');
  expect([0, 1, 3]).toContain(run.code);
  expect((await runCli(here, 'replay', `saved-${seed}`)).code).toBe(0);
});

describe('each fault runs on each target that accepts it, with every check', () => {
  const { cluster, workload } = BASES.production;
  const base = { duration: '2500 ticks', cluster, workload };
  const checks = Object.keys(CHECKS).filter((check) => isValid({ ...base, expect: [check] }));

  // c1 runs the client library, and c2 is a plain client.
  test.each(['n2', 'c1', 'c2'])('%s', (host) => {
    const steps = FAULT_NAMES.map((name, i) => randomFault(name, host, 600 + 60 * i, base)).filter(
      (step) => step !== undefined,
    );
    const names = steps.flatMap((step) => Object.keys(step));
    expect(names).toEqual(expect.arrayContaining(['crash', 'start', 'pause', 'link', 'clock']));
    // Most faults skip a host that is down, so each way of stopping it gets its own run.
    const stops = steps.filter((step) => ['crash', 'leave', 'stop'].some((name) => name in step));
    const others = steps.filter((step) => !stops.includes(step));
    for (const plan of [others, ...stops.map((stop) => [stop, ...others])]) {
      const run = runAsWritten(
        scenarioOf(JSON.stringify({ ...base, faults: plan, expect: checks })),
      );
      expect(run.expected).toHaveLength(checks.length);
    }
  });
});

test('a paused client does not disturb the membership checks', () => {
  const run = runAsWritten(
    scenarioOf(`duration: 8s
cluster: { nodes: 3, replication: {} }
workload: { clients: 2, thinkTime: 100ms }
faults: [{ at: 6s, pause: { nodes: c1, for: 500ms } }]
expect: [viewsAgree, noFalseRemovals]`),
  );
  expect(run.events.where({ kind: 'resumed' })).toMatchObject([{ node: 'c1' }]);
  expect(unmetOf(run)).toEqual([]);
});

test('a fault step can start a client before the run does', () => {
  const run = runAsWritten(
    scenarioOf(`duration: 1s
cluster: { nodes: 3, replication: {}, coordinator: server }
workload: { clients: 1, thinkTime: 100ms }
faults: [{ at: 0s, start: [c0, c1] }]`),
  );
  expect(run.events.where({ kind: 'clientStarted' })).toHaveLength(2);
});

test('cached reads of counters are checked against the sums that increments return', () => {
  const run = runAsWritten(
    scenarioOf(`duration: 3s
cluster: { nodes: 3, preset: production }
workload:
  { clients: 2, libraryClients: 2, cache: { policy: validate }, from: 1s, thinkTime: 20ms, keys: 1,
    ttl: 150ms, mix: { read: 50%, put: 10%, increment: 40% } }
expect: [cacheCoherent]`),
  );
  expect(run.operations.filter(({ operation }) => operation === 'increment')).not.toEqual([]);
  expect(unmetOf(run)).toEqual([]);
});

test('the plan of a run with a standalone coordinator is a valid scenario', () => {
  const run = runAsWritten(
    scenarioOf(`duration: 1s
cluster: { nodes: 3, replication: {}, coordinator: server }
workload: { operations: [{ at: 500ms, operation: put, key: k, value: v }] }`),
  );
  const replayed = replayScenario(run);
  validateScenario(replayed);
  expect(runAsWritten(replayed).fingerprint).toBe(run.fingerprint);
});
