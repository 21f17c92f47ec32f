import { tombstone } from '../../../src/hash-table/data/record';
import { PurgeParticipant } from '../../../src/hash-table/repair/purge-participant';
import type { RecordExchange } from '../../../src/hash-table/repair/record-exchange';
import type { PurgeMark } from '../../../src/hash-table/replica/purge-mark';
import type { Replica } from '../../../src/hash-table/replica/replica';
import { FakeHost } from '../../host/support/fake-host';

const versionAt = (timestamp: number) => ({ timestamp, storageId: 1, counter: 1 });

test('a replica answers a tombstone with `held` if it has a newer record', () => {
  const version = versionAt(6);
  const sendHeld = jest.fn();
  new PurgeParticipant(
    new FakeHost(1),
    { get: () => tombstone(version) } as unknown as Replica,
    { sendHeld, splitIntoMessages: () => [] } as unknown as RecordExchange,
    { epoch: () => 1, compareWith: jest.fn(), purgeMark: () => undefined, isQuiet: () => true },
  ).onTombstones(2, [{ key: 'k', version: versionAt(5) }], { epoch: 1, pass: 0 });
  expect(sendHeld.mock.calls).toEqual([[2, [{ key: 'k', version }]]]);
});

test('a retry does not write a tombstone again while its first write is in flight', () => {
  const onCopy = jest.fn();
  const latest = (key: string) => tombstone(versionAt(key === 'in flight' ? 5 : 4));
  const entries = ['in flight', 'older'].map((key) => ({ key, version: versionAt(5) }));
  new PurgeParticipant(
    new FakeHost(1),
    { get: () => undefined, latest, onCopy } as unknown as Replica,
    { sendHeld: jest.fn(), splitIntoMessages: () => [] } as unknown as RecordExchange,
    { epoch: () => 1, compareWith: jest.fn(), purgeMark: () => undefined, isQuiet: () => true },
  ).onTombstones(2, entries, { epoch: 1, pass: 0 });
  expect(onCopy.mock.calls).toEqual([[2, 'older', tombstone(versionAt(5))]]);
});

test('a record that is removed while the purge mark is being written is not acknowledged', () => {
  const records = new Map(['kept', 'removed'].map((key) => [key, tombstone(versionAt(6))]));
  const entries = [...records.keys()].map((key) => ({ key, version: versionAt(5) }));
  const raiseAbove = (_: unknown, then: () => void) => {
    records.delete('removed');
    then();
  };
  const purgeMark = () => ({ raiseAbove }) as unknown as PurgeMark;
  const sendHeld = jest.fn();
  new PurgeParticipant(
    new FakeHost(1),
    records as unknown as Replica,
    { sendHeld, splitIntoMessages: () => [] } as unknown as RecordExchange,
    { epoch: () => 1, compareWith: jest.fn(), purgeMark, isQuiet: () => true },
  ).onTombstones(2, entries, { epoch: 1, pass: 0 });
  expect(sendHeld.mock.calls).toEqual([[2, [{ key: 'kept', version: versionAt(6) }]]]);
});
