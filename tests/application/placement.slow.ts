import { Simulation } from '../../src/api/simulation/simulation';
import { generateScenario } from '../../src/search/generate/generate-scenario';
import { problemsIn, scenarioOf } from '../support/yaml-files';

const THREE = 'nodes: 3, replication: {}';
const ALONE = 'nodes: 1, replication: { n: 1, r: 1, w: 1 }';
const ZONES = 'nodes: 6, zones: 3, replication: {}';
const FAR = 'zoneLatency: 40ms';
const PUTS = 'mix: { put: 100% }';

function file(cluster: string, network: string, workload: string): string {
  return `duration: 3s
realistic: false
cluster: { ${cluster} }
network: { ${network} }
workload: { clients: 3, ratePerClient: 20/s, from: 1s, to: 2s, retries: 0, ${workload} }\n`;
}

function run(text: string) {
  return new Simulation(scenarioOf(text), { seed: 1 }).finishSilently();
}

function latenciesOf(text: string): number[] {
  return [...new Set(run(text).operations.map((each) => each.completedAt! - each.invokedAt))];
}

describe('selfMessages', () => {
  test('local saves a round trip, whatever happens to the link', () => {
    const fault = 'faults: [{ at: 0s, link: { from: n1, to: n1, loss: 100% } }]';
    expect(latenciesOf(file(ALONE, 'latency: 5ms', PUTS))).toEqual([20]);
    expect(latenciesOf(file(ALONE, 'latency: 5ms, selfMessages: local', PUTS) + fault)).toEqual([
      10,
    ]);
  });

  test.each([
    ['', [undefined, 'local']],
    ['selfMessages: network', ['network']],
  ])('a search of the production preset with { %s } tries %j', (network, expected) => {
    const scenario = scenarioOf(file('nodes: 3, preset: production', network, PUTS));
    const seeds = Array.from({ length: 10 }, (_, i) => String(i + 1));
    const tried = seeds.map((seed) => generateScenario(scenario, seed).network.selfMessages);
    expect(new Set(tried)).toEqual(new Set(expected));
  });
});

describe('clients in zones', () => {
  test.each([
    ['client', '[a, b, c]', 80],
    ['node', '[c, b]', 82],
    ['server', '[b]', 82],
  ])('cross zones once if a %s coordinates', (coordinator, zones, ticks) => {
    const text = file(`${ZONES}, coordinator: ${coordinator}`, FAR, `${PUTS}, zones: ${zones}`);
    expect(latenciesOf(text)).toEqual([ticks]);
  });

  test('are cut off with their zone', () => {
    const fault = 'faults: [{ at: 0s, partition: { groups: [{ zone: a }, { zone: [b, c] }] } }]';
    const text = file(`${ZONES}, coordinator: client`, '', `${PUTS}, zones: [a, b]`) + fault;
    const served = run(text).operations.filter(({ outcome }) => outcome === 'ok');
    expect([...new Set(served.map(({ client }) => client))]).toEqual([2]);
  });

  test.each([
    [THREE, '[a]', 'needs `zones` under `cluster`'],
    [ZONES, '[constructor]', 'there is no zone "constructor"'],
  ])('{ %s } rejects %s', (cluster, zones, problem) => {
    expect(problemsIn(file(cluster, '', `zones: ${zones}`))).toEqual([
      expect.stringContaining(`workload.zones: ${problem}`),
    ]);
  });
});
