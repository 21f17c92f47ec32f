import { runToEnd } from '../../src/run/run-to-end';
import type { EventView } from '../../src/host/base/events';
import type { StoreCompletedEvent } from '../../src/hash-table/messages/store-events';
import { ANOMALIES, verdictsOf } from '../support/anomalies';
import { explainedCheck } from '../support/explained-runs';
import { problemsIn, scenarioOf } from '../support/yaml-files';

/** A scenario that runs one operation on the key `k` every 100 ms, starting at 1 s. */
function script(operations: readonly string[], settings = '', rest = ''): string {
  const steps = operations.map(
    (each, i) => `{ at: ${1000 + 100 * i}ms, key: k, operation: ${each} }`,
  );
  return `duration: ${3000 + 100 * operations.length}ms
cluster:
  nodes: 3
  start: converged
  membership: { protocol: swim }
  storage: { kind: log }
  replication: { clock: vector, ${settings} }
workload: { operations: [${steps.join(', ')}] }
${rest}`;
}

/** Returns the siblings of each read, and the reason of each write that did not succeed. */
function resultsOf(text: string): string[] {
  const results: string[] = [];
  const on = ({ data }: EventView) => {
    const { siblings, reason } = data as StoreCompletedEvent;
    if (siblings !== undefined) results.push(siblings.join(' '));
    else if (reason !== '') results.push(reason);
  };
  runToEnd(scenarioOf(text), '1', [{ kinds: ['completed'], on }]);
  return results;
}

const CONFLICT = [
  'read, id: none',
  'put, value: a, basedOn: none',
  'read, id: onlyA',
  'put, value: b, basedOn: none',
];

test.each([
  ['a put replaces what it saw', 'put, value: c, basedOn: onlyA', 'c b'],
  ['a delete removes what it saw', 'delete, basedOn: onlyA', 'b'],
  ['a put without a context replaces all siblings', 'put, value: c', 'c'],
  ['a delete without a context removes all siblings', 'delete', ''],
  ['a sibling expires on its own', 'put, value: c, basedOn: none, ttl: 50ms', 'b a'],
])('%s', (_, write, expected) => {
  expect(resultsOf(script([...CONFLICT, write, 'read']))).toEqual(['', 'a', expected]);
});

test('100 writes whose contexts are one write old leave two siblings (S07)', () => {
  const rounds = Array.from({ length: 100 }, (_, i) => [
    `put, value: v${i}, basedOn: r${Math.max(0, i - 1)}, coordinator: n1`,
    `read, id: r${i + 1}`,
  ]);
  const results = resultsOf(script(['read, id: r0', ...rounds.flat()]));
  expect(results.slice(2)).toEqual(Array.from({ length: 99 }, (_, i) => `v${i + 1} v${i}`));
});

test('a write beyond the sibling limit fails until the siblings are merged', () => {
  const writes = ['put, value: c, basedOn: none', 'read, id: both', 'put, value: d, basedOn: both'];
  const results = resultsOf(script([...CONFLICT, ...writes, 'read'], 'maxSiblings: 2'));
  expect(results.slice(2)).toEqual(['too many siblings', 'b a', 'd']);
});

test('an old context does not cover a write made after every disk was lost', () => {
  const wipe =
    'faults: [{ at: 1250ms, crash: { nodes: [n1, n2, n3], wipe: true, restartAfter: 10ms } }]';
  const before = ['read, id: none', 'put, value: a, coordinator: n1', 'read, id: old'];
  const wait = Array<string>(30).fill('read');
  const after = ['put, value: b, basedOn: none, coordinator: n1', 'put, value: c, basedOn: old'];
  expect(resultsOf(script([...before, ...wait, ...after, 'read'], '', wipe)).at(-1)).toBe('c b');
});

test('siblings survive a restart of all nodes', () => {
  const restart = 'faults: [{ at: 1390ms, crash: { nodes: [n1, n2, n3], restartAfter: 5ms } }]';
  const reads = Array<string>(30).fill('read');
  expect(resultsOf(script([...CONFLICT, ...reads], '', restart)).at(-1)).toBe('b a');
});

test.each([
  ['anti-entropy', 'antiEntropy: { every: 100ms }'],
  ['hinted handoff', 'hints: {}, timeout: 50ms'],
  ['read repair', 'readRepair: async'],
])('%s merges writes from both sides of a partition', (_, repair) => {
  const operations = [
    'read, id: none',
    'put, value: a, basedOn: none, coordinator: n1',
    'put, value: b, basedOn: none, coordinator: n2',
    ...Array<string>(20).fill(
      repair.startsWith('read') ? 'read, quorum: 3' : 'read, coordinator: n3',
    ),
  ];
  const rest = `faults: [{ at: 1050ms, partition: { groups: [[n1], [n2, n3]], for: 400ms } }]
expect: [replicasAgree]`;
  const text = script(operations, `w: 1, ${repair}`, rest);
  expect(verdictsOf(text, '1')).toEqual(['replicasAgree: pass']);
  expect(resultsOf(text).at(-1)).toBe('b a');
});

test('the checks report a replaced value that a stale replica returns', () => {
  const operations = [
    'put, value: a, quorum: 3',
    'read, id: r',
    'put, value: b, basedOn: r, coordinator: n2',
    'read, coordinator: n1',
  ];
  const rest = `faults: [{ at: 1150ms, partition: { groups: [[n1], [n2, n3]] } }]
expect: [acknowledgedWritesSurvive, noLostUpdates, deletesStayDeleted]`;
  const text = script(operations, 'r: 1', rest);
  expect(verdictsOf(text, '1').slice(0, 2)).toEqual([
    'acknowledgedWritesSurvive: fail',
    'noLostUpdates: fail',
  ]);
  expect(verdictsOf(text.replace('put, value: b', 'delete'), '1')).toEqual([
    'acknowledgedWritesSurvive: pass',
    'noLostUpdates: pass',
    'deletesStayDeleted: fail',
  ]);
  expect(explanationOf(text)).toMatch(
    /it missed n2's put .* n3: received the request .* applied it/,
  );
});

test('the explanation of S06 names both writes', () => {
  expect(explanationOf(ANOMALIES.find(({ name }) => name.startsWith('S06'))!.fault)).toContain(
    'An update was lost: "eggs" overwrote "milk"',
  );
});

function explanationOf(text: string): string {
  return explainedCheck(scenarioOf(text), '1', 'noLostUpdates')[0]!
    .lines.join(' ')
    .replace(/\s+/g, ' ');
}

test.each([
  [
    script([], 'quorum: sloppy, hints: {}'),
    'quorum: sloppy cannot be combined with `clock: vector`',
  ],
  [script([], 'ties: arrival'), 'ties: arrival cannot be combined'],
  [script([], 'dedupe: false'), 'dedupe: false cannot be combined'],
  [script([], '', 'expect: [linearizable]'), 'linearizable assumes one value per key'],
  [script([], 'maxSiblings: 2').replace('vector', 'hybrid'), 'applies only with `clock: vector`'],
  [script(['put, basedOn: nothing']), 'must be the id of a read of the same key'],
])('unsupported settings are rejected by name (%#)', (text, problem) => {
  expect(problemsIn(text)).toEqual([expect.stringContaining(problem)]);
});
