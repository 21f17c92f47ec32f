import { guaranteesLess } from '../../../src/search/shrink/trivial-causes';
import { scenarioOf } from '../../support/yaml-files';

const withRepair = (readRepair: string, check: string) =>
  scenarioOf(`
name: reads
duration: 9s
cluster: { nodes: 3, replication: { readRepair: ${readRepair} } }
workload: { operations: [{ at: 5s, operation: read, key: a }] }
expect: [${check}]
`);

test.each([
  ['readsAreMonotone', 'none', 'blocking', true],
  ['readsAreMonotone', 'none', 'async', false],
  ['readsAreMonotone', 'blocking', 'none', false],
  ['readsWereWritten', 'none', 'blocking', false],
])(
  'guaranteesLess for %s, with readRepair %s instead of %s, is %s',
  (check, now, before, isLess) => {
    expect(guaranteesLess(withRepair(now, check), withRepair(before, check))).toBe(isLess);
  },
);
