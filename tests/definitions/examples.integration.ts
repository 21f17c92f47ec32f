/** Short logs on which a check once disagreed with its definition. */

import { createView } from '../../src/host/base/events';
import type { Expectation } from '../../src/scenario/model/expectation';
import type { Log } from './definition';
import { logOf, verdictsOf } from './logs';
import { lastFaultOf } from './model/deadlines';
import { replicated } from './replicas/convergence';

type Line = readonly [time: number, kind: string, fields?: object];

/** Returns the log of an idle cluster, with further events on n1. Each tick is one handler. */
function logWith(cluster: object, lines: readonly Line[]): Log {
  const log = logOf({ duration: '8s', cluster: { nodes: 3, ...cluster } });
  const added = lines.map(([time, kind, fields]) =>
    createView({ time, node: 1, kind, cause: time, data: { kind, key: 'k', ...fields } }),
  );
  const events = [...log.events, ...added].sort((a, b) => a.time - b.time);
  return { ...log, events: events.map((event, i) => Object.assign(event, { id: i + 1 })) };
}

const verdictOf = (log: Log, check: Expectation) => verdictsOf(log, [check])[0]!.verdict;
const versionAt = (timestamp: number) => ({ timestamp, storageId: 1, counter: 1 });
const PRODUCTION = { preset: 'production' };

test.each([
  [['tombstoned'], 'offer', 'pass'],
  [['tombstoned', 'copied'], 'offer', 'fail'],
  [['tombstoned'], 'hint', 'fail'],
])('goesQuiet after the late events %j and an unfinished %s: %s', (kinds, work, verdict) => {
  const log = logWith(PRODUCTION, [
    ...kinds.map((kind): Line => [4900, kind, { version: versionAt(1) }]),
    [5000, 'workPending', { work }],
  ]);
  expect(verdictOf(log, { check: 'goesQuiet', withinTicks: 3000 })).toBe(verdict);
});

test('a delete whose retry a later round answers does not hide a newer value', () => {
  const ballot = versionAt(2000);
  const idle = versionAt(3000);
  const effects = [{ isApplied: true, after: 'v', expiresAt: 0 }];
  const log = logWith(PRODUCTION, [
    [2000, 'proposed', { ballot, base: versionAt(1000), changes: 1, effects }],
    [2001, 'roundEnded', { ballot, reason: '' }],
    [3000, 'proposed', { ballot: idle, base: ballot, changes: 0, effects: [] }],
    [3001, 'roundEnded', { ballot: idle, reason: '' }],
    [
      3002,
      'completed',
      { client: 0, request: 1, operation: 'delete', outcome: 'ok', version: idle },
    ],
  ]);
  expect(verdictOf(log, { check: 'replicated', withinTicks: 2000 })).toBe('fail');
});

test.each([
  [[], 'fail'],
  [['old'], 'pass'],
  [['new'], 'pass'],
])('a read that spans an overwrite and returns %j: %s', (siblings, verdict) => {
  const operation = (from: number, to: number, fields: object): Line[] => [
    [from, 'invoked', { client: 0, request: from, ...fields }],
    [
      to,
      'completed',
      { client: 0, request: from, outcome: 'ok', version: versionAt(from), ...fields },
    ],
  ];
  const missing = siblings.length === 0 && { outcome: 'fail', reason: 'no such key' };
  const log = logWith({ replication: { clock: 'vector' } }, [
    ...operation(10, 20, { operation: 'put', value: 'old' }),
    ...operation(30, 60, { operation: 'read', siblings, ...missing }),
    ...operation(40, 50, { operation: 'put', value: 'new' }),
  ]);
  expect(verdictOf(log, { check: 'acknowledgedWritesSurvive' })).toBe(verdict);
});

describe('with vector clocks', () => {
  const VECTORS = { replication: { clock: 'vector', tombstoneGrace: '2s' } };
  const dot = (actor: number, hasSibling = true) => ({
    ...versionAt(actor),
    vector: [{ actor, counter: 1, usedAt: actor, hasSibling }],
  });
  const operation = (time: number, fields: object): Line[] =>
    ['invoked', 'completed'].map((kind) => [
      time,
      kind,
      { client: 0, request: time, outcome: 'ok', version: dot(time), ...fields },
    ]);
  const put = (time: number, ttlTicks = 0) =>
    operation(time, { operation: 'put', options: { ttlTicks } });

  test('quorumsMeet counts a write that it no longer requires', () => {
    const read = operation(4000, { operation: 'read', version: dot(3000) });
    const log = logWith(VECTORS, [...put(10, 100), ...put(3000), ...read]);
    expect(verdictsOf(log, [{ check: 'quorumsMeet' }])[0]).toMatchObject({
      verdict: 'pass',
      excused: { 'with a concurrent write that may be purged': 1 },
    });
  });

  test('the purge of a concurrent delete does not excuse the loss of a value', () => {
    const log = logWith(VECTORS, [
      ...put(10),
      ...operation(20, { operation: 'delete', version: dot(20, false) }),
      ...operation(4000, { operation: 'read', outcome: 'fail', reason: 'no such key' }),
    ]);
    expect(verdictOf(log, { check: 'quorumsMeet' })).toBe('fail');
  });

  test('a lost value that has expired is not required once its key is written again', () => {
    const log = logOf(`tick: 10ms
duration: 10s
cluster: { nodes: 3, replication: { clock: vector } }
workload:
  operations:
    - { at: 1s, operation: put, key: k, value: a, ttl: 100ms }
    - { at: 7s, operation: put, key: k, value: b }
faults: [{ at: 2s, crash: { nodes: [n1, n2, n3], restartAfter: 100ms, wipe: true } }]`);
    const check = { check: 'replicated', withinTicks: 2000 } as const;
    expect([verdictOf(log, check), replicated(log, check)]).toEqual(['pass', 'pass']);
  });
});

test('replicasAgree counts a tombstone that only some replicas have purged', () => {
  const version = versionAt(1);
  const log = logWith({ replication: {} }, [
    [10, 'purged', { version }],
    [20, 'copied', { version }],
  ]);
  expect(verdictsOf(log, [{ check: 'replicasAgree' }])[0]).toMatchObject({
    verdict: 'pass',
    excused: { 'with a partly purged tombstone': 1 },
  });
});

test.each(['viewsAgree', 'ringChangesFinish'] as const)(
  '%s gives a cluster time to recover from a window of loss',
  (check) => {
    const verdicts = ['199900ms', '199990ms'].map((to) =>
      verdictOf(
        logOf({
          tick: '10ms',
          duration: '200s',
          cluster: { nodes: 4, replication: {} },
          network: { loss: { probability: '100%', from: '5s', to } },
          faults: [{ at: '6s', removeOwner: 'n4' }],
        }),
        { check },
      ),
    );
    expect(verdicts).toEqual(['unknown', 'fail']);
  },
);

test.each([
  { check: 'viewsAgree', withinTicks: 100 },
  { check: 'ringChangesFinish', withinTicks: 1 },
] as const)('a backup does not postpone the deadline of $check', (check) => {
  const log = logOf(`duration: 20s
cluster: { nodes: 5, preset: production }
faults: [{ at: 2s, removeOwner: n5 }, { at: 2s, crash: n5 }, { at: 19s, backup: n1 }]`);
  expect([verdictOf(log, check), lastFaultOf(log)]).toEqual(['fail', 2000]);
});
