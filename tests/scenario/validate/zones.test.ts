import { withNodes } from '../../../src/search/shrink/remove-nodes';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { createApplication } from '../../../src/application/create-application';
import { problemsIn, scenarioOf } from '../../support/yaml-files';

function file(zones: string, rest = ''): string {
  return `duration: 1s\ncluster: { nodes: 6, zones: ${zones} }\n${rest}`;
}

test('a number of zones divides the initial nodes into blocks, and deals out the later ones', () => {
  expect(scenarioOf(file('3')).cluster.zones).toEqual({ a: [1, 2], b: [3, 4], c: [5, 6] });
  expect(scenarioOf(file('3, later: [n4, n5, n6]')).cluster.zones).toEqual({
    a: [1, 4],
    b: [2, 5],
    c: [3, 6],
  });
});

test('fault steps select the nodes of zones, and the scenario survives a round trip', () => {
  const faults = `faults:
  - { at: 1ms, crash: { zone: a } }
  - { at: 2ms, partition: { groups: [{ zone: a }, { zone: [b, c] }] } }
  - { at: 3ms, link: { from: { zone: b }, to: { zone: c }, loss: 50% } }
network: { zoneLatency: 5ms }`;
  const scenario = scenarioOf(file('3', faults));
  expect(scenario.faults).toMatchObject([
    { crash: { nodes: [1, 2] } },
    { partition: [{ nodes: [1, 2] }, { nodes: [3, 4, 5, 6] }] },
    { from: { nodes: [3, 4] }, to: { nodes: [5, 6] } },
  ]);
  expect(scenarioOf(toYaml(scenario))).toEqual(scenario);
});

test('an interrupt can name a zone instead of its nodes', () => {
  const step = 'faults: [{ at: 1ms, interrupt: { with: crash, call: any, nodes: { zone: x } } }]';
  expect(problemsIn(file('3', step))).toEqual([expect.stringContaining('the zones are a, b, c')]);
});

test.each([
  [
    file('{ a: [n1], b: [n1] }'),
    'x.yaml:2:29: cluster.zones: n1 is in zone a, and again in zone b',
  ],
  [file('{ a: [n7] }'), 'n7'],
  [file('{ a: n1 }'), 'expected a list'],
  [file('{ "a b": [n1] }'), "a zone's name has"],
  [file('7'), 'has no node'],
  [file('0'), 'from 1 to 26'],
  [file('2', 'faults: [{ at: 1ms, crash: { zone: constructor } }]'), 'the zones are a, b'],
  [
    file('2', 'faults: [{ at: 1ms, partition: { groups: [{ zone: a }, n1] } }]'),
    'n1 is in two groups',
  ],
  [
    'duration: 1s\ncluster: { nodes: 3 }\nnetwork: { zoneLatency: 5ms }',
    'network.zoneLatency: needs `zones`',
  ],
])('rejects %j', (text, problem) => {
  expect(problemsIn(text)).toEqual([expect.stringContaining(problem)]);
});

test('zoneLatency applies only between zones', () => {
  const sentAt = new Map<number, { readonly time: number; readonly from: number }>();
  const delays = new Set<string>();
  const scenario = scenarioOf(file('2', 'network: { latency: 2ms, zoneLatency: 7ms }'));
  createApplication(scenario, '1', [
    {
      kinds: ['sent', 'delivered'],
      on: ({ kind, id, cause, node, time }) => {
        if (kind === 'sent') sentAt.set(id, { time, from: node });
        else {
          const sent = sentAt.get(cause)!;
          delays.add(`${sent.from <= 3 === node <= 3 ? 'within' : 'between'} ${time - sent.time}`);
        }
      },
    },
  ]).advanceTo(999);
  expect([...delays].sort()).toEqual(['between 7', 'within 2']);
});

test('removing nodes renumbers the zones, and drops empty ones', () => {
  expect(withNodes(scenarioOf(file('3')), [1, 2, 6]).cluster.zones).toEqual({ a: [1, 2], c: [3] });
});
