/** Writes each suggested change into the scenario file, which must then pass. */

import { parseDocument } from 'yaml';
import { findCure } from '../../../src/explain/cause/cures';
import { drive } from '../../../src/run/drive';
import { ANOMALIES, verdictsOf } from '../../support/anomalies';
import { scenarioOf } from '../../support/yaml-files';

/** Their cures change the workload, or need a number that depends on the load. */
const WITHOUT_SETTING = ['S25', 'S26'];

function cureOf(text: string): string[] {
  const scenario = scenarioOf(text);
  const [section] = drive(findCure({ scenario, seed: '1' }, scenario.expect[0]!));
  return Array.from(
    (section?.lines as string[] | undefined)?.[0]!.matchAll(/`(.*?)`/g) ?? [],
    ([, change]) => change!,
  );
}

function withChanges(text: string, changes: readonly string[]): string {
  const file = parseDocument(text);
  for (const change of changes) {
    const [key, value] = change.split(': ');
    file.setIn(key!.split('.'), parseDocument(value!).toJS());
  }
  return String(file);
}

test.each(
  ANOMALIES.filter(({ name }) => !WITHOUT_SETTING.includes(name.slice(0, 3))).map(
    ({ name, fault }) => [name, fault],
  ),
)('%s', (_, text) => {
  const changes = cureOf(text);
  expect(changes).not.toEqual([]);
  expect(verdictsOf(withChanges(text, changes), '1')).toEqual([expect.stringMatching(/: pass$/)]);
});

const STALE = (faults: string) => `duration: 8s
cluster: { nodes: 3, replication: { r: 1, w: 1 } }
workload:
  operations:
    - { at: 4s, operation: put, key: k, value: v, coordinator: n1 }
    - { at: 6s, operation: read, key: k, coordinator: n3 }
faults: [{ at: 3s, partition: { groups: [n3, [n1, n2]], for: 2s } }, ${faults}]
expect: [acknowledgedWritesSurvive]`;

test('a weak setting is not suggested if the run fails with the safer value too', () => {
  expect(cureOf(STALE(''))).toEqual(['cluster.replication.r: 2', 'cluster.replication.w: 2']);
  const wipe = '{ at: 5500ms, crash: { nodes: [n1, n2, n3], wipe: true, restartAfter: 1ms } }';
  expect(cureOf(STALE(wipe).replace('at: 3s', 'at: 7s'))).toEqual([]);
});
