/** Explanations of divergent replicas. */

import type { Scenario } from '../../../src/index';
import { ANOMALIES } from '../../support/anomalies';
import { explainedCheck } from '../../support/explained-runs';
import { scenarioOf } from '../../support/yaml-files';
import { clusterInTicks } from '../../support/cluster-in-ticks';

type Steps = Scenario['faults'];
type Store = Exclude<Parameters<typeof clusterInTicks>[0]['store'], boolean | undefined>;
type Operations = Extract<Scenario['workload'], { operations: unknown }>['operations'];

const CREATE: Operations[number] = {
  id: 'c',
  at: 50,
  operation: 'create',
  key: 'k',
  value: 'old',
  coordinator: 1,
};
const UPDATE: Operations[number] = {
  ...CREATE,
  id: 'u',
  at: 65,
  operation: 'update',
  value: 'new',
};
const DELETE: Operations[number] = { ...CREATE, id: 'd', at: 65, operation: 'delete', value: '' };
/** Partitions n3 from the others. The long removal timeout keeps it in their views. */
const CUT: Steps = [{ id: 'cut', at: 60, partition: [{ nodes: [1, 2] }, { nodes: [3] }] }];

function linesOf(operations: Operations, faults: Steps, store: Partial<Store> = {}): string[] {
  const scenario = clusterInTicks({
    nodes: 3,
    durationTicks: 300,
    faults,
    membership: { removeTicks: 1000 },
    store: { readQuorum: 1, writeQuorum: 1, ...store },
    workload: { announcements: [], operations },
    expect: [{ check: 'replicasAgree', withinTicks: 100 }],
  });
  return ofCheck(scenario);
}

function ofCheck(scenario: Scenario): string[] {
  const [{ verdict, lines } = { verdict: undefined, lines: [] }, ...others] = explainedCheck(
    scenario,
    '1',
    'replicasAgree',
  );
  expect([verdict?.verdict, others]).toEqual(['fail', []]);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  return [...lines];
}

const plain = (lines: readonly string[]) => lines.join('\n').replace(/\n +(?=\S)/g, ' ');

test("lists each replica's version and when it was stored", () => {
  const lines = linesOf([CREATE, UPDATE], CUT);
  const text = plain(lines);
  expect(text).toMatch(
    /At tick 6\d \(event \d+\), n1's update of "k" \(request 2\) succeeded\. When the run ended at tick 300, n3 did not have this version\./,
  );
  expect(text).toContain('Final state of "k":');
  expect(text).toMatch(
    /n1: "new" from the update of "k" \(request 2\), version 65, stored at tick 6\d \(event \d+\)\./,
  );
  expect(text).toMatch(
    /n3: "old" from the create of "k" \(request 1\), version 50, stored at tick 5\d /,
  );
});

test("explains the missed write and ends the diagram with each replica's value", () => {
  const lines = linesOf([CREATE, UPDATE], CUT);
  expect(plain(lines)).toMatch(
    /n3 had not received the write: the request was blocked at tick 65 \(link cut by step "cut"\)\. Anti-entropy is off/,
  );
  const row = lines.findIndex((line) => /^300 +"new" +"new" +"old"$/.test(line));
  expect(row).toBe(lines.length - 2);
});

test('shows tombstones and counts the other divergent keys', () => {
  const other = { ...CREATE, id: 'o', at: 70, key: 'other' };
  const text = plain(linesOf([CREATE, DELETE, other], CUT));
  expect(text).toContain('Final state of "k" (the first of 2 divergent keys):');
  expect(text).toMatch(/n2: a tombstone from the delete of "k" \(request 2\), version 65,/);
  expect(text).toMatch(/^300 +deleted +deleted +"old"$/m);
});

test('distinguishes a replica that never had the key from one that lost it', () => {
  const created = { ...CREATE, at: 65 };
  expect(plain(linesOf([created], CUT))).toContain('n3: no value. It never had the key.');
  const wipe = { id: 'wipe', at: 80, crash: { nodes: [3] }, restartAfter: 5, wipe: true };
  const text = plain(linesOf([CREATE], [...CUT, wipe]));
  expect(text).toMatch(/n3: no value since tick 85 /);
  expect(text).toMatch(
    /n3 had stored it, but restarted at tick 85 .* with an empty disk, wiped by step "wipe"/,
  );
});

test('shows an overwrite of the newest version, and storage IDs for timestamp ties', () => {
  const { fault } = ANOMALIES.find(({ name }) => name.startsWith('S05'))!;
  const text = plain(ofCheck(scenarioOf(fault)));
  expect(text).toMatch(
    /n2 had stored it, but overwrote it with "x" from the update of "cart" \(request 2\) at 8\.05 s/,
  );
  expect(text).toMatch(/n1: "y" from .*, version 8000 \(storage ID 131072\),/);
  expect(text).toMatch(/n2: "x" from .*, version 8000 \(storage ID 65536\),/);
});

test('lists hints that expired undelivered', () => {
  const hints = { windowTicks: 50, countTowardW: false };
  const hinted = plain(linesOf([CREATE, UPDATE], CUT, { hints, graceTicks: 50 }));
  expect(hinted).toMatch(/n1 stored a hint for n3 at .* and discarded it undelivered at/);
});
