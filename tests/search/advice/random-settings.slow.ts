/**
 * Draws scenarios with weak settings, and follows each piece of advice on seeds that it has not seen.
 * `RINGSIM_CASES=1-40` selects the scenarios.
 */

import { stringify } from 'yaml';
import type { FaultKindName } from '../../../src/common/fault-kinds';
import { oneOf } from '../../../src/search/generate/random-choice';
import { RandomRoot } from '../../../src/simulation/random';
import { adviceFor, changesIn, failedCheck, withChanges } from './support/advice';

const range = (first: number, last: number) =>
  Array.from({ length: last - first + 1 }, (_, i) => first + i);

const [FIRST = 1, LAST = FIRST] = (process.env['RINGSIM_CASES'] ?? '1-20').split('-').map(Number);
const SEARCHED = range(1, 30);
/** Advice runs at most 500 seeds. */
const UNSEEN = range(7001, 7100);

type Pick = <T>(...choices: T[]) => T;
type Drawn = readonly [scenario: object, faults: FaultKindName[]];

function consistency(pick: Pick): Drawn {
  const sloppy = { quorum: 'sloppy', hints: { countTowardW: pick(true, false) } };
  const [r, w] = pick([1, 1], [1, 2], [2, 1], [2, 2], [2, 2], [1, 3]);
  const replication = {
    r,
    w,
    clock: pick('wall', 'hybrid'),
    readRepair: pick('none', 'async', 'blocking'),
    ...pick<object>({}, {}, sloppy),
  };
  const ring = { policy: pick('operator', 'operator', 'auto') };
  const check = pick(
    'acknowledgedWritesSurvive',
    'deletesStayDeleted',
    'readsAreMonotone',
    'linearizable',
  );
  const cluster = { nodes: pick(4, 5), membership: { protocol: 'swim' }, ring, replication };
  const extra = pick<FaultKindName>('loss', 'restart', 'pause', 'delay', 'clock', 'membership');
  return [{ cluster, workload: clients(pick), expect: [check] }, ['partition', extra]];
}

function availability(pick: Pick): Drawn {
  const [r, w] = pick([1, 3], [3, 1], [3, 3], [2, 2]);
  const replication = { r, w, timeout: pick('50ms', '500ms') };
  const check = { availability: { atLeast: pick('80%', '90%', '95%'), underFaults: true } };
  return [
    { cluster: { nodes: 5, replication }, workload: clients(pick), expect: [check] },
    pick<FaultKindName[]>(['crash'], ['restart'], ['crash', 'restart'], ['delay'], ['loss']),
  ];
}

function detection(pick: Pick): Drawn {
  const membership = pick<object>(
    { protocol: 'heartbeat', fail: '2s', remove: pick('2s', '3s', '5s') },
    { protocol: 'swim', suspicionMult: pick(1, 2) },
    { protocol: 'phi', threshold: pick(1, 2), remove: '1s' },
  );
  const check = { noFalseRemovals: { underFaults: true } };
  return [
    { duration: '40s', cluster: { nodes: pick(4, 6), membership }, expect: [check] },
    pick<FaultKindName[]>(['loss'], ['loss', 'delay'], ['pause']),
  ];
}

function clients(pick: Pick): object {
  const mix = { read: '50%', put: '35%', delete: '15%' };
  return { clients: 2, keys: pick(1, 4), thinkTime: '200ms', retries: pick(0, 3), mix };
}

const counts = { failed: 0, advised: 0 };

test.each(range(FIRST, LAST))('scenario %d', (number) => {
  const random = new RandomRoot(String(number)).stream('settings');
  const pick: Pick = (...choices) => oneOf(random, choices);
  const [scenario, faults] = pick(consistency, consistency, availability, detection)(pick);
  const text = stringify({ duration: '20s', ...scenario });
  const seed = SEARCHED.find((each) => failedCheck(text, faults, each) !== undefined);
  const changes = seed === undefined ? [] : changesIn(adviceFor(text, faults, seed));
  const advised = withChanges(text, changes);
  const failing =
    changes.length === 0 ? [] : UNSEEN.filter((each) => failedCheck(advised, faults, each));
  if (changes.length > 0) counts.advised++;
  if (seed !== undefined) counts.failed++;
  expect({ advised, faults, failing }).toEqual({ advised, faults, failing: [] });
});

test('most of the scenarios that fail get advice', () => {
  expect(counts.advised).toBeGreaterThan(counts.failed / 2);
});
