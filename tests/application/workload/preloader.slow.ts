import { Simulation } from '../../../src/api/simulation/simulation';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { runSeedSync } from '../../support/run-seed';
import { shrinkFailure } from '../../support/shrink-helpers';
import { trialSeeds } from '../../support/trials';
import { scenarioOf, unmetOf } from '../../support/yaml-files';
import { runCli } from '../../support/run-cli';
import { tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();
const KEYS = 150;
const PLAIN = 'replication: { n: 3 }';
const PRODUCTION = 'preset: production';
const READS = 'from: 2s, mix: { read: 100% }';

function file(cluster: string, workload = READS, rest = ''): string {
  return `duration: 4s
realistic: false
cluster: { nodes: 4, ${cluster} }
workload: { clients: 3, ratePerClient: 10/s, to: 3500ms, keys: { count: ${KEYS}, preload: true }, ${workload} }
${rest}`;
}

function run(text: string) {
  return new Simulation(scenarioOf(text), { seed: 1 }).finishSilently();
}

function resultsOf({ operations }: ReturnType<typeof run>): string[] {
  return [...new Set(operations.map((each) => `${each.operation} ${each.outcome} ${each.value}`))];
}

test.each([
  [PLAIN, READS],
  [`${PLAIN}, ring: auto`, 'from: 0s, mix: { read: 100% }'],
  [`${PLAIN}, coordinator: client, zones: 3`, READS],
  [`${PLAIN}, coordinator: server, storage: { kind: lsm }`, READS],
  ['replication: { clock: vector }, storage: { kind: log }', READS],
  [PRODUCTION, 'from: 0s, mix: { read: 100% }, libraryClients: 1, grpcClients: 1'],
])('with %s, clients only read, and each key has exactly its three copies', (cluster, workload) => {
  const checks =
    cluster === PRODUCTION ? 'linearizable' : 'readsWereWritten, acknowledgedWritesSurvive';
  const rest = `disk: { latency: 2ms }\nexpect: [replicated, ${checks}]`;
  const simulation = new Simulation(scenarioOf(file(cluster, workload, rest)), { seed: 1 });
  const done = simulation.finishSilently();
  const held = ['n1', 'n2', 'n3', 'n4'].map((name) => simulation.node(name).status()!.store!.keys);
  expect(held.reduce((a, b) => a + b)).toBe(3 * KEYS);
  expect(resultsOf(done)).toEqual(['read ok 0']);
  expect(unmetOf(done)).toEqual([]);
});

test.each(['log', 'lsm'])('the keys survive a power failure with %s storage', (kind) => {
  const fault = 'faults: [{ at: 1s, crash: { random: 4, unsynced: lost, restartAfter: 10ms } }]';
  const done = run(file(`${PLAIN}, storage: { kind: ${kind} }`, READS, fault));
  expect(resultsOf(done)).toEqual(['read ok 0']);
});

describe('the loss of keys that only preload wrote', () => {
  const WIPE = 'faults: [{ at: 1s, crash: { random: 4, wipe: true, restartAfter: 10ms } }]';
  const losing = (checks: string) =>
    file(
      `${PLAIN}, ring: auto, membership: swim, start: converged`,
      READS,
      `${WIPE}\nexpect: [${checks}]`,
    );

  test('fails the checks', () => {
    const checks =
      'linearizable, acknowledgedWritesSurvive, quorumsMeet, replicated: { within: 1s }';
    expect(unmetOf(run(losing(checks))).map(({ verdict }) => verdict)).toEqual(
      Array(4).fill('fail'),
    );
  });

  test('is explained without a write path', async () => {
    a.here.write('s.yaml', losing('acknowledgedWritesSurvive'));
    const text = (await runCli(a.here, 'explain', 's.yaml')).stdout.replaceAll(/\s+/g, ' ');
    expect(text).toMatch(
      /missed c0's preload of .* had stored it, but restarted .* with an empty disk/,
    );
    expect(text).not.toMatch(/sent the (write|put)/);
  });

  test('shrinks to a write and a read', () => {
    const { smallest } = shrinkFailure(scenarioOf(losing('linearizable')), '1');
    expect(smallest.workload).toMatchObject({
      operations: [{ operation: 'put', value: '0' }, { operation: 'read' }],
    });
  });
});

test('the puts neither count as answered operations nor trigger a fault', () => {
  const rest = `faults:
  - { at: 1s, crash: { random: 4 } }
  - { id: trigger, when: { event: completed }, pause: n1 }
expect: [availability: { atLeast: 1% }]`;
  const done = run(file(PLAIN, `${READS}, retries: 0`, rest));
  expect(unmetOf(done)).toMatchObject([{ verdict: 'fail' }]);
  expect(done.idleSteps).toMatchObject([{ id: 'trigger' }]);
});

test('a key that was written before the cluster was ready keeps that value', () => {
  const operations = `operations: [{ at: 100ms, operation: put, key: k1, value: early, coordinator: n1 }, { at: 3s, operation: read, key: k1 }]`;
  const rest = 'faults: [{ at: 1ms, pause: { nodes: n4, for: 1s } }]\nexpect: [linearizable]';
  const text = file(
    `${PLAIN}, membership: swim, start: converged`,
    `${READS}, ${operations}`,
    rest,
  );
  const done = run(`${text}\ndisk: { latency: 5ms }`);
  expect(resultsOf(done)).toContain('read ok early');
  expect(unmetOf(done)).toEqual([]);
});

test('a saved scenario repeats the run', () => {
  const text = file(
    `${PLAIN}, zones: 2`,
    `${READS}, zones: [b]`,
    'network: { selfMessages: local }',
  );
  expect(run(toYaml(scenarioOf(text))).fingerprint).toBe(run(text).fingerprint);
});

describe.each([
  ['replication: { clock: vector }', 'mix: { read: 50%, put: 30%, delete: 20% }'],
  [PRODUCTION, 'mix: { read: 30%, increment: 20%, change: 30%, transaction: 20% }'],
])('under generated faults with %s', (cluster, mix) => {
  test.each(trialSeeds(8))('seed %s passes the checks that a search adds', (seed) => {
    const scenario = scenarioOf(file(cluster, mix, 'network: { selfMessages: local }'));
    expect(runSeedSync({ scenario, seed }, 'survivable').result.failure).toBeUndefined();
  });
});
