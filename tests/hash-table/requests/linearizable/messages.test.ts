import { changeOf } from '../../../../src/hash-table/data/change';
import {
  type AtomicMessage,
  atomicMessages,
} from '../../../../src/hash-table/requests/linearizable/messages';

const ballot = { timestamp: 5, logical: 2, storageId: 7, counter: 2 ** 52 + 1 };
const result = { status: 'applied', existed: true, previous: '\xff', number: '-1' } as const;
const receipts = { since: ballot, list: [{ stamp: ballot, id: '1/2', result }] };
const record = { version: ballot, deleted: false, value: 'v', expiresAt: 9 };
const change = changeOf({ condition: 'equal', expected: 'a', expiry: 'after', time: 3 });
const round = { base: ballot, ballot, receipts: [{ stamp: ballot, id: '', result: undefined }] };
const lineage = {
  since: ballot,
  chosen: [round],
  pending: [{ ...round, receipts: receipts.list }],
};
const key = 'k';

const MESSAGES: readonly AtomicMessage[] = [
  { kind: 'keyCommand', stamp: ballot, key, type: 'change', change, id: '', isRetry: true },
  {
    kind: 'keyResponse',
    stamp: ballot,
    outcome: 'ok',
    reason: '',
    version: ballot,
    expiresAt: 0,
    result,
  },
  {
    kind: 'keyPrepare',
    key,
    ring: 1,
    ballot,
    growth: 8,
    ids: ['1/2'],
    held: { ballot, since: ballot },
  },
  {
    kind: 'keyPromise',
    ballot,
    isFull: false,
    requests: [{ firstBallot: ballot, results: [result] }],
    receipts,
    record,
  },
  { kind: 'keyAccept', key, ring: 1, record, receipts, isIncremental: true },
  { kind: 'keyAccepted', ballot },
  { kind: 'keyRefusal', ballot, refused: 'keyAccept', reason: 'stale', conflict: ballot },
  { kind: 'keyLearn', receipts: receipts.list },
  { kind: 'keyCancel', key: 'k', stamp: ballot },
  { kind: 'keyBusy' },
];

test('every message of per-key consensus round-trips', () => {
  expect(MESSAGES.map(({ kind }) => kind)).toEqual(atomicMessages.kinds().map(({ name }) => name));
  expect(MESSAGES.map((each) => atomicMessages.decode(atomicMessages.encode(each)))).toEqual(
    MESSAGES,
  );
});

test('the fields that a recording may lack round-trip, and only extend the encoding', () => {
  const evidence = {
    forgotten: ballot,
    copied: ballot,
    accepted: ballot,
    lineage,
    receipts: round.receipts,
    witnessed: [ballot],
    spans: [{ base: ballot, ballot }],
  };
  const added: Record<string, object> = {
    keyCommand: { timeoutTicks: 9 },
    keyPrepare: { inquiry: { now: 5, needsToken: true, writes: [{ stamp: ballot, id: '' }] } },
    keyPromise: { evidence },
    keyAccept: { lineage },
    keyBusy: { key },
  };
  for (const old of MESSAGES) {
    const message = { ...old, ...added[old.kind] };
    const before = atomicMessages.encode(old);
    const after = atomicMessages.encode(message);
    expect(atomicMessages.decode(after)).toEqual(message);
    expect(after.slice(0, before.length)).toEqual(before);
  }
});
