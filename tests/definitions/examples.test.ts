/** Short logs on which a check once disagreed with its definition. */

import { createView } from '../../src/host/base/events';
import type { Expectation } from '../../src/scenario/model/expectation';
import type { Log } from './definition';
import { logOf, verdictsOf } from './logs';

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
  const [ballot, idle] = [versionAt(2000), versionAt(3000)];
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
