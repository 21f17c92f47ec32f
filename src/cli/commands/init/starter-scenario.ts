/** The files that `init` writes without a template: a commented scenario and two Jest tests. */

export const SCENARIO = 'scenario.yaml';
export const SCHEMA = 'scenario.schema.json';

export function starterFiles(): Map<string, string> {
  return new Map([
    [SCENARIO, SCENARIO_TEXT],
    ['scenario.test.js', TEST_TEXT],
  ]);
}

const SCENARIO_TEXT = `# yaml-language-server: $schema=./${SCHEMA}
# See ringsim's scenario reference for all keys. Editors use the schema for completion and validation.
name: two nodes are partitioned and rejoin
duration: 60s # simulated time, which advances in ticks of 1ms

# Five nodes with a key-value store: three replicas of each key, quorums of two.
cluster:
  nodes: 5
  ring: operator # a node keeps its keys while it is unreachable, so quorums always overlap
  replication: { n: 3, r: 2, w: 2 }

# Message latency and loss rate.
network:
  latency: { distribution: uniform, min: 1ms, max: 10ms }
  loss: 1%

# Three clients, each sending ten operations per second.
workload:
  clients: 3
  ratePerClient: 10/s
  keys: 20
  mix: { read: 60%, update: 40% }

# Faults to inject. Each time a step runs, the seed picks a value from any range in it.
faults:
  - { at: 10s, partition: { groups: [[n1, n2], [n3, n4, n5]], for: 5s..8s } }
  - { at: 30s, crash: { random: 1, restartAfter: 3s } }

# Checks that must pass despite the faults.
expect:
  - viewsAgree
  - acknowledgedWritesSurvive
  - readsWereWritten
`;

const TEST_TEXT = `const { join } = require('node:path');
const { test } = require('ringsim/jest');
const { cluster, loadScenario, simulation } = require('ringsim');

// Act, wait for the effect, and look inside a node.
test('a replica that was cut off gets the write that it missed', () => {
  const scenario = cluster({ duration: '5min', nodes: 3, replication: { hints: {} } });
  const sim = simulation(scenario).settle();
  const partition = sim.partition([['n1', 'n2'], ['n3']]);
  expect(sim.result(sim.node('n1').put('pear', 'green')).outcome).toBe('ok');
  expect(sim.node('n3').stored('pear')).toBeUndefined();

  sim.heal(partition);
  sim.settle();
  expect(sim.node('n3').stored('pear').value).toBe('green');
});

const FILE = join(__dirname, '${SCENARIO}');

// Adds random faults to the scenario's own. A failure is shrunk and explained.
test.search(loadScenario(FILE), { seeds: 5, faults: true });
`;
