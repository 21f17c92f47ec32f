import { cluster } from '../../../../src/index';
import { toYaml } from '../../../../src/scenario/formats/yaml/write';
import { problemsIn, scenarioOf } from '../../../support/yaml-files';
import { clusterInTicks } from '../../../support/cluster-in-ticks';

function fileWith(antiEntropy: string, before = 'duration: 60s'): string {
  return `${before}\ncluster:\n  nodes: 5\n  replication: { antiEntropy: ${antiEntropy} }\n`;
}

test.each([
  ['{}', { kind: 'merkle', everyTicks: 1000 }],
  ['{ kind: full }', { kind: 'full', everyTicks: 1000 }],
  ['{ kind: merkle, every: 250ms }', { kind: 'merkle', everyTicks: 250 }],
])('reads and round-trips antiEntropy: %s', (text, expected) => {
  const read = scenarioOf(fileWith(text));
  expect(read.cluster.store?.antiEntropy).toEqual(expected);
  expect(scenarioOf(toYaml(read), 'another')).toEqual(read);
});

test('the interval defaults to 20 ticks with `tick: course`', () => {
  const read = scenarioOf(fileWith('{}', 'tick: course\nduration: 700 ticks'));
  expect(read.cluster.store?.antiEntropy).toEqual({ kind: 'merkle', everyTicks: 20 });
  expect(scenarioOf(toYaml(read))).toEqual(read);
});

test('the options are the same in code as in YAML', () => {
  const replication = { antiEntropy: { kind: 'full', every: '2s' } } as const;
  const built = cluster({ name: 'x', duration: '60s', nodes: 5, replication });
  expect(built).toEqual(scenarioOf(fileWith('{ kind: full, every: 2s }')));
});

test('anti-entropy is off by default', () => {
  expect(
    scenarioOf('duration: 60s\ncluster: { nodes: 5, replication: {} }').cluster.store,
  ).not.toHaveProperty('antiEntropy');
});

test.each([
  ['{ every: 0s }', 'x.yaml:4:40: cluster.replication.antiEntropy.every: cannot be "0s"'],
  ['{ kind: some }', 'x.yaml:4:39: cluster.replication.antiEntropy.kind: cannot be "some"'],
  ['{ often: 1s }', 'x.yaml:4:33: cluster.replication.antiEntropy.often: '],
])('rejects %s in YAML and reports its position', (text, problem) => {
  expect(problemsIn(fileWith(text))).toEqual([expect.stringContaining(problem)]);
});

test.each([
  [{ kind: 'merkle', everyTicks: 0 }, 'store.antiEntropy.everyTicks: cannot be 0'],
  [
    { kind: 'sometimes', everyTicks: 5 },
    'store.antiEntropy.kind: cannot be "sometimes": expected full or merkle',
  ],
])('rejects %j in code', (antiEntropy, problem) => {
  const options = { nodes: 5, store: { antiEntropy } } as Parameters<typeof clusterInTicks>[0];
  expect(() => clusterInTicks(options)).toThrow(problem);
});

test('none turns off the repair that the production preset turns on', () => {
  const read = scenarioOf(`duration: 1s
cluster: { nodes: 3, preset: production, replication: { hints: none, antiEntropy: none } }`);
  expect(read.cluster.store).not.toHaveProperty('hints');
  expect(read.cluster.store).not.toHaveProperty('antiEntropy');
  expect(scenarioOf(toYaml(read))).toEqual(read);
});
