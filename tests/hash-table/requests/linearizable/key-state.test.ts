import { changeOf } from '../../../../src/hash-table/data/change';
import { NO_VERSION, tombstone, versionAt } from '../../../../src/hash-table/data/record';
import type { Version } from '../../../../src/host/stored-record';
import { APPLIED } from '../../../../src/hash-table/requests/command';
import { asBallot } from '../../../../src/hash-table/requests/linearizable/ballot';
import {
  KeyState,
  type ReceivedPromise,
} from '../../../../src/hash-table/requests/linearizable/key-state';
import type {
  Evidence,
  KeyCommand,
} from '../../../../src/hash-table/requests/linearizable/messages';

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

const STAMP = versionAt({ timestamp: 100 }, 2, 1);

const nodesUpTo = (count: number) => Array.from({ length: count }, (_, i) => i + 1);
const majorityOf = (count: number) => Math.floor(count / 2) + 1;

/** Decides on a retry whose stamp is older than every round. */
function findRetry(
  promises: readonly ReceivedPromise[],
  type: KeyCommand['type'] = 'change',
  n = 3,
) {
  const required = majorityOf(n);
  return new KeyState({
    promises,
    quorum: { targets: [], required, isMetBy: (nodes) => nodes.length >= required },
    replicas: nodesUpTo(n),
    held: undefined,
    lastChosen: NO_VERSION,
    isRecent: () => true,
  }).find({
    kind: 'keyCommand',
    stamp: STAMP,
    key: 'k',
    type,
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

describe('the retry of a put that a later put has overwritten', () => {
  const later = versionAt({ timestamp: 200 }, 3, 1);
  const report = (from: number, isWitness: boolean) =>
    promiseOf(from, later, { witnessed: isWitness ? [STAMP] : [] });

  /** Every way in which a majority or more can answer, by the number of witnesses among them. */
  function casesOf(n: number) {
    return nodesUpTo(n)
      .filter((answers) => answers >= majorityOf(n))
      .flatMap((answers) =>
        [0, ...nodesUpTo(answers)].map((witnesses) => {
          const promises = nodesUpTo(answers).map((from) => report(from, from <= witnesses));
          return { witnesses, silent: n - answers, finding: findRetry(promises, 'put', n) };
        }),
      );
  }

  test.each(nodesUpTo(7))('is decided safely with %i replicas', (n) => {
    for (const { witnesses, silent, finding } of casesOf(n)) {
      // At worst, the coordinator is a witness, and only the source of its copy is another.
      const mayHaveHadLaterPut = n - (witnesses === 0 ? 0 : Math.max(2, witnesses));
      if (finding === APPLIED) expect(mayHaveHadLaterPut).toBeLessThan(majorityOf(n));
      if (finding === 'new') expect(witnesses + silent).toBeLessThan(majorityOf(n));
    }
  });

  test.each(nodesUpTo(7))(
    'is decided with %i replicas unless some of five or more are silent',
    (n) => {
      const undecided = casesOf(n).filter(({ finding }) => finding === 'missing');
      expect(undecided.filter(({ silent }) => n <= 4 || silent === 0)).toEqual([]);
    },
  );

  test('does not count a pending replica, which may repeat the one that it replaces', () => {
    const promises = [1, 2, 3, 4, 5, 6].map((from) => report(from, from >= 4));
    expect(findRetry(promises, 'put', 5)).toBe('new');
  });
});

test('a newer put overwrites an ordered put, unless it may have been purged since', () => {
  const put = versionAt({ timestamp: 300 }, 2, 2);
  const spans = [{ base: put, ballot: latest }];
  const find = (record: Version, evidence: Partial<Evidence>) =>
    findRetry(
      [1, 2].map((node) => promiseOf(node, record, evidence)),
      'ordered put',
    );
  expect(find(latest, { ...accepted, spans })).toBe(APPLIED);
  expect(find(put, { forgotten: put })).toBe(APPLIED);
  expect(find(NO_VERSION, { ...accepted, spans, forgotten: latest })).toBe('missing');
});
