import { failureRisks } from '../../../src/analysis/summary/failure-risks';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { allNodes } from '../../../src/host/base/address';
import { ringPlan } from '../../../src/scenario/model/scenario';
import { scenarioOf } from '../../support/yaml-files';

const clusterOf = (text: string) => scenarioOf(`duration: 1s\ncluster: { ${text} }`, '1');

describe.each([
  'ring: operator',
  'ring: { hash: murmur3, tokens: 2 }',
  'zones: 3, ring: { hash: murmur3, tokens: 3 }',
])('with %s', (layout) => {
  test.each([
    [1, 1, 1],
    [2, 1, 1],
    [3, 1, 1],
    [3, 2, 1],
    [3, 1, 3],
    [5, 3, 3],
    [5, 4, 2],
  ])('the risks for N=%i, R=%i and W=%i are those of trying every set of failures', (n, r, w) => {
    const scenario = clusterOf(`nodes: 12, ${layout}, replication: { n: ${n}, r: ${r}, w: ${w} }`);
    const { space } = ringPlan(scenario.cluster);
    const nodes = allNodes(12);
    const ring = ringOf(space, nodes);
    const lists = nodes.flatMap((node) =>
      Array.from(space.tokensOf(node), (token) => ring.preferenceListAt(token, n)),
    );
    const sets = nodes.reduce<number[][]>(
      (all, node) => all.flatMap((set) => (set.length < 3 ? [set, [...set, node]] : [set])),
      [[]],
    );
    const expected = [2, 3].map((failures) => {
      const fewest = sets
        .filter(({ length }) => length === failures)
        .map((down) =>
          Math.min(
            ...lists.map((list) => list.filter(({ address }) => !down.includes(address)).length),
          ),
        );
      const below = (needed: number) =>
        fewest.filter((live) => live < needed).length / fewest.length;
      return { failures, quorumLost: below(Math.max(r, w)), allCopiesLost: below(1) };
    });
    expect(failureRisks(scenario)).toEqual(expected);
  });
});

test('omits failures of more nodes than there are, and rings that are too large', () => {
  expect(failureRisks(clusterOf('nodes: 1'))).toEqual([]);
  expect(failureRisks(clusterOf('nodes: 2'))).toEqual([
    { failures: 2, quorumLost: 1, allCopiesLost: 1 },
  ]);
  expect(failureRisks(clusterOf('nodes: 200, replication: { n: 50, r: 1, w: 1 }'))).toBeUndefined();
});
