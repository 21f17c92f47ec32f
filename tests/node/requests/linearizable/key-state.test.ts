import { changeOf } from '../../../../src/node/data/change';
import { NO_VERSION, tombstone, type Version, versionAt } from '../../../../src/node/data/record';
import { asBallot } from '../../../../src/node/requests/linearizable/ballot';
import {
  KeyState,
  type ReceivedPromise,
} from '../../../../src/node/requests/linearizable/key-state';
import type { Evidence } from '../../../../src/node/requests/linearizable/messages';

const ballotAt = (timestamp: number) => asBallot(versionAt({ timestamp }, 1, timestamp));

function promiseOf(from: number, version: Version, evidence: Partial<Evidence>): ReceivedPromise {
  return {
    from,
    promise: {
      kind: 'keyPromise',
      ballot: ballotAt(900),
      isFull: false,
      requests: [],
      receipts: { since: version, list: [] },
      record: tombstone(version),
      evidence: {
        forgotten: NO_VERSION,
        copied: NO_VERSION,
        accepted: NO_VERSION,
        lineage: undefined,
        receipts: [],
        witnessed: [],
        spans: [],
        ...evidence,
      },
    },
  };
}

/** Decides on a retry whose stamp is older than every round. */
function findRetry(promises: readonly ReceivedPromise[]) {
  return new KeyState({
    promises,
    quorum: { targets: [], required: 2, isMetBy: (nodes) => nodes.length >= 2 },
    replicas: [1, 2, 3],
    held: undefined,
    lastChosen: NO_VERSION,
    isRecent: () => true,
  }).find({
    kind: 'keyCommand',
    stamp: versionAt({ timestamp: 100 }, 2, 1),
    key: 'k',
    type: 'change',
    change: changeOf({ action: 'delete' }),
    id: '',
    isRetry: true,
  });
}

const latest = ballotAt(400);
const accepted = { accepted: latest, lineage: { since: NO_VERSION, chosen: [], pending: [] } };
const complete = promiseOf(1, latest, accepted);
const restarted = promiseOf(3, ballotAt(200), { forgotten: ballotAt(200) });

test('a retry is undecided unless a majority remembers back to its stamp', () => {
  expect(findRetry([complete, restarted])).toBe('missing');
});

test.each([
  ['before a later accept', promiseOf(2, latest, { ...accepted, copied: ballotAt(300) })],
  ['instead of the latest accept', promiseOf(2, latest, { copied: latest })],
])('a replica that received a repair %s counts toward that majority', (_, repaired) => {
  expect(findRetry([complete, restarted, repaired])).toBe('new');
});
