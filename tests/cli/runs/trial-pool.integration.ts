/** Worker threads need the bundle, so these tests spawn the commands. */

import { join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();

const WEAK = `duration: 10s
cluster: { nodes: 5, membership: swim, replication: { n: 3, r: 1, w: 1 }, storage: { kind: log } }
workload: { clients: 3, ratePerClient: 3/s, keys: 4, from: 3s, mix: { read: 50%, put: 40%, delete: 10% } }
expect: [acknowledgedWritesSurvive]
`;
const OF_STORE = 'x.yaml --seed 3 --fault-kinds partition,pause,restart';
const ON_ONE_CORE = 'taskset -c "$(taskset -cp $$ | grep -oE \'[0-9]+$\')"';

test.each([
  ['explain', OF_STORE, 'Cause'],
  ['shrink', OF_STORE, 'Done: reduced'],
  ['shrink', `'${join(ROOT, 'examples/apps/rate-limit/bug.yaml')}' --faults`, 'Done: reduced'],
])('one core and all cores give the same result of %s %s', (name, flags, result) => {
  a.here.write('x.yaml', WEAK);
  const outputWith = (prefix: string) =>
    a.here.shell(`${prefix} '${process.execPath}' ./Application ${name} ${flags}`).stdout;
  const onAll = outputWith('');
  expect(onAll).toContain(result);
  expect(outputWith(ON_ONE_CORE)).toBe(onAll);
});
