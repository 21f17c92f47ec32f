import { type FaultKindName, fields, keyValueStore } from '../../../src';
import { validateScenario } from '../../../src/scenario/builder/cluster';
import { createPlugins } from '../../../src/scenario/builder/plugins';
import { readYaml } from '../../../src/scenario/formats/yaml/read';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import type { Scenario } from '../../../src/scenario/model/scenario';
import type { Script } from '../../../src/scenario/sections/workload';
import { seedResultOf } from '../../../src/search/results/results';
import { generate } from '../../../src/search/generate/generate-scenario';
import { SEARCH_EFFORT } from '../../../src/search/shrink/effort';
import { shrinkSync } from '../../support/shrink-helpers';
import { scenarioOf } from '../../support/yaml-files';
import { runGenerated } from '../run-generated';
import { pinnedScenarioOf } from '../../support/pinned-settings';

const PRODUCTION = pinnedScenarioOf(`duration: 16s
cluster: { nodes: 3, preset: production }
workload:
  clients: 2
  from: 1s
  thinkTime: 200ms
  mix: { read: 50%, put: 30%, compareAndSet: 20% }
  operations: [{ at: 2s, operation: put, key: e1, value: mine }]`);
/** Seeds that draw an episode run. */
const SEEDS = Array.from({ length: 25 }, (_, seed) => String(seed)).filter(
  (seed) => generate(PRODUCTION, seed).shape === 'episodes',
);

const operationsOf = ({ workload }: Scenario) => (workload as Script).operations;
const runsOf = (scenario: Scenario, kinds?: FaultKindName[]) =>
  SEEDS.map((seed) => generate(scenario, seed, { kinds }).scenario);
const messagesOf = ({ faults }: Scenario) =>
  faults.flatMap((step) => ('link' in step ? (step.messages ?? []) : []));

test("episodes use the scenario's operations, and leave its keys alone", () => {
  const runs = runsOf(PRODUCTION);
  for (const run of runs) {
    validateScenario(run);
    expect(new Set(operationsOf(run).map(({ key }) => key)).size).toBeGreaterThan(50);
    expect(operationsOf(run).filter(({ key }) => key === 'e1')).toEqual(operationsOf(PRODUCTION));
  }
  const names = new Set(runs.flatMap(operationsOf).map(({ operation }) => operation));
  expect(names).toEqual(new Set(['read', 'put', 'compareAndSet']));
});

test('an episode run round-trips through YAML, and can be searched again', () => {
  const { scenario } = generate(PRODUCTION, SEEDS.at(-1)!);
  expect(scenarioOf(toYaml(scenario))).toEqual(scenario);
  validateScenario(generate(scenario, '2').scenario);
});

test('link faults cover consensus messages, and only the named kinds of fault occur', () => {
  const runs = runsOf(PRODUCTION, ['loss']);
  expect(runs.flatMap(messagesOf)).toEqual(expect.arrayContaining(['keyAccept', 'replicaReply']));
  const steps = runs.flatMap(({ faults }) => faults);
  expect(steps.filter((step) => !('link' in step && 'loss' in step.link))).toEqual([]);
  expect(generate(PRODUCTION, '2', { kinds: ['restart'] }).shape).not.toBe('episodes');
});

/** Acknowledges a put without hearing from any replica, so a read misses it if a copy is late. */
const store = keyValueStore({
  name: 'eager',
  messages: {
    spread: { fields: { key: fields.text(64), value: fields.text(64) } },
    unusedA: { fields: {} },
    unusedB: { fields: {} },
    unusedC: { fields: {} },
    unusedD: { fields: {} },
  },
  tolerates: ['delay'],
  create(host, { nodes }) {
    const values = new Map<string, string>();
    return {
      onOperation(operation, respond) {
        const { key } = operation;
        if (operation.type !== 'read') {
          for (const node of nodes)
            host.send(node, { kind: 'spread', key, value: operation.value });
          host.setTimer(2, () => {
            respond('ok');
          });
        } else if (values.has(key)) respond('ok', values.get(key));
        else respond('notFound');
      },
      onMessage(_, message) {
        if (message.kind === 'spread') values.set(message.key, message.value);
      },
    };
  },
});

function withStore(clients: number): Scenario {
  const text = `duration: 10s
cluster: { nodes: 3, membership: swim, replication: {} }
network: { latency: 1ms }
workload: { clients: ${clients}, from: 1s, thinkTime: 5s, mix: { read: 50%, put: 50% } }
expect: [linearizable]`;
  return readYaml('eager.yaml', Buffer.from(text), [], createPlugins({ store })).scenarioFor('1');
}

test('a custom store with one client gets no concurrent operations', () => {
  expect(runsOf(withStore(1)).flatMap(operationsOf)).toEqual([]);
});

test("a custom store's failure shrinks to one episode and one of its own messages", () => {
  const run = runGenerated(withStore(2), '6');
  const smallest = shrinkSync(
    run.scenario,
    '6',
    seedResultOf(run).failure!,
    SEARCH_EFFORT,
  )!.scenario;
  expect(operationsOf(smallest).map(({ operation }) => operation)).toEqual(['put', 'read']);
  expect(messagesOf(smallest)).toEqual(['spread']);
});
