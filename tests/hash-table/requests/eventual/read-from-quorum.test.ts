/** `readFrom: 'quorum'`: reads that initially contact only a quorum of replicas. */

import type { Reason, ReplicaReply } from '../../../../src/hash-table/messages/store-messages';
import { RingVersion } from '../../../../src/hash-table/ring/ring-version';
import type { StoreCompletedEvent } from '../../../../src/hash-table/messages/store-events';
import { fireTimer } from '../../../../src/host/timer';
import { coordinatorOn } from '../../support/coordinators';
import { placedRing } from '../../support/placed-ring';
import { FakeHost } from '../../../host/support/fake-host';

const OPTIONS = {
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  operationTimeoutTicks: 100,
  readRepair: 'blocking',
  readFrom: 'quorum',
} as const;

function read(self: number, { down = [] as number[], next = false } = {}) {
  const host = new FakeHost(self);
  const owners = [11, 12, 13].map((address, i) => ({ address, incarnation: 0, position: 305 + i }));
  const ring = new RingVersion(
    1,
    placedRing(owners),
    next ? placedRing(owners.slice(1)) : undefined,
  );
  const isUp = (node: number) => !down.includes(node);
  const coordinator = coordinatorOn(host, OPTIONS, () => ring, { isUp });
  const asked = () => host.take().map(({ to }) => to);
  const operation = { kind: 'operation', client: 7, request: 1, operation: 'read' } as const;
  coordinator.onOperation({ ...operation, key: 'abcde', value: '' });
  const answer = (from: number, timestamp: number, reason: Reason = '') => {
    const version = { timestamp, storageId: 1, counter: 1 };
    const found = [{ version, deleted: false, value: `of ${timestamp}` }];
    const reply: ReplicaReply = {
      kind: 'replicaReply',
      client: 7,
      request: 1,
      ok: true,
      reason,
      found,
    };
    coordinator.onReply(from, reply);
  };
  const pass = () => {
    const [first] = [...host.timers].sort((a, b) => a.due - b.due);
    host.timers = host.timers.filter((timer) => timer !== first);
    fireTimer(first!.kind, first!.data);
  };
  const ends = () => host.recorded<StoreCompletedEvent>('completed').map(({ value }) => value);
  return { host, coordinator, asked, answer, pass, ends };
}

test('contacts only a quorum, preferring the local node and then replicas that are up', () => {
  expect(read(13).asked()).toEqual([13, 11]);
  expect(read(13, { down: [11] }).asked()).toEqual([13, 12]);
  const { host, coordinator, asked, answer, ends } = read(1);
  expect(asked()).toEqual([11, 12]);
  answer(11, 5);
  answer(12, 5);
  expect(ends()).toEqual(['of 5']);
  expect([asked(), host.timers, coordinator.inspect()]).toEqual([[], [], []]);
});

test('contacts the remaining replicas if one does not reply in time', () => {
  const { asked, answer, pass, ends } = read(1);
  asked();
  answer(11, 5);
  pass();
  expect(asked()).toEqual([13]);
  answer(13, 5);
  expect(ends()).toEqual(['of 5']);
});

test('contacts the remaining replicas immediately if one rejects the request', () => {
  const { asked, answer, ends } = read(1);
  asked();
  answer(11, 5);
  answer(12, 0, 'wrong epoch');
  expect(asked()).toEqual([13]);
  answer(13, 6);
  expect(asked()).toEqual([11]);
  expect(ends()).toEqual([]);
});

// A second copy would double the traffic of large values on a slow link.
test('asks each replica only once, however slow it is', () => {
  const { host, asked, pass } = read(1);
  while (host.timers.length > 0) pass();
  expect(asked()).toEqual([11, 12, 13]);
});

test('asks all silent replicas when one of them disconnects, and only then', () => {
  const { coordinator, asked, answer, pass, ends } = read(1);
  asked();
  answer(11, 5);
  coordinator.onConnectionChanged(11, false);
  coordinator.onConnectionChanged(14, false);
  expect(asked()).toEqual([]);
  coordinator.onConnectionChanged(13, false);
  expect(asked()).toEqual([12, 13]);
  pass();
  expect(asked()).toEqual([]);
  answer(12, 5);
  expect(ends()).toEqual(['of 5']);
  coordinator.onConnectionChanged(13, false);
  expect(asked()).toEqual([]);
});

test('keeps asking a replica that has just connected, which may be replaying its WAL', () => {
  const { host, coordinator, asked, answer, pass, ends } = read(1);
  pass();
  asked();
  answer(11, 5);
  coordinator.onConnectionChanged(12, true);
  expect(asked()).toEqual([12, 13]);
  pass();
  expect(asked()).toEqual([12, 13]);
  answer(12, 5);
  expect(ends()).toEqual(['of 5']);
  while (host.timers.length > 0) pass();
  expect(asked()).toEqual([]);
});

test('contacts all replicas during a movement', () => {
  expect(read(1, { next: true }).asked()).toEqual([11, 12, 13]);
});
