import type { CoordinatorOptions } from '../../../../src/hash-table/store/store-options';
import { NO_VERSION } from '../../../../src/hash-table/data/record';
import type { StoredRecord } from '../../../../src/host/stored-record';
import type { StoreCompletedEvent } from '../../../../src/hash-table/messages/store-events';
import type {
  Operation,
  Reason,
  ReplicaReply,
} from '../../../../src/hash-table/messages/store-messages';
import { fireTimer } from '../../../../src/host/timer';
import { type CoordinatorSetting, coordinatorOn } from '../../support/coordinators';
import { placedVersion } from '../../support/placed-ring';
import { FakeHost } from '../../../host/support/fake-host';

const REPLICAS = [11, 12, 13];
const RING = placedVersion(
  1,
  [11, 12, 13, 14].map((address, i) => ({ address, incarnation: 0, position: 305 + i })),
);
const READ: Operation = {
  kind: 'operation',
  client: 7,
  request: 1,
  operation: 'read',
  key: 'abcde',
  value: '',
};

function recordOf(timestamp: number, deleted = false): StoredRecord {
  const version = { timestamp, storageId: 1, counter: 1 };
  return { version, deleted, value: deleted ? '' : `value of ${timestamp}` };
}

function replyOf(found?: StoredRecord, reason?: Reason): ReplicaReply {
  const ok = found?.deleted === false && reason === undefined;
  return {
    kind: 'replicaReply',
    client: 7,
    request: 1,
    ok,
    reason: reason ?? (ok ? '' : 'no such key'),
    found: found === undefined ? [] : [found],
  };
}

function reading(
  readRepair: CoordinatorOptions['readRepair'],
  setting: CoordinatorSetting = {},
  more: Partial<CoordinatorOptions> = {},
) {
  const host = new FakeHost(1);
  const options: CoordinatorOptions = {
    replicas: 3,
    readQuorum: 2,
    writeQuorum: 2,
    operationTimeoutTicks: 20,
    ...(readRepair === undefined ? {} : { readRepair }),
    ...more,
  };
  const coordinator = coordinatorOn(host, options, () => RING, setting);
  coordinator.onOperation(READ);
  host.take();
  const ends = () => {
    return host.recorded<StoreCompletedEvent>('completed').map(({ outcome, value }) => {
      return `${outcome} '${value}'`;
    });
  };
  /** The nodes that were sent a copy since the last call. */
  const repaired = () => {
    const sent = host.take();
    const told = host.events.filter(({ kind }) => kind === 'repairing');
    expect(told).toHaveLength(sent.length);
    host.events.splice(0, host.events.length, ...host.events.filter((e) => !told.includes(e)));
    expect(sent.every(({ message }) => message.kind === 'copy')).toBe(true);
    return sent.map(({ to }) => to);
  };
  const expire = () => {
    for (const { kind, data } of host.timers.splice(0)) fireTimer(kind, data);
  };
  const held = (from: number, timestamp: number, key = 'abcde') => {
    coordinator.onHeld(from, [{ key, version: recordOf(timestamp).version }]);
  };
  return { host, coordinator, ends, repaired, expire, held };
}

test.each(['none', undefined] as const)(
  'read repair %s leaves stale replicas unrepaired',
  (readRepair) => {
    const { host, coordinator, ends, repaired } = reading(readRepair);
    coordinator.onReply(11, replyOf(recordOf(5)));
    coordinator.onReply(12, replyOf(recordOf(3)));
    expect(ends()).toEqual(["ok 'value of 5'"]);
    expect([coordinator.inspect(), host.timers]).toEqual([[], []]);
    coordinator.onReply(13, replyOf());
    expect(repaired()).toEqual([]);
  },
);

describe('async', () => {
  test('repairs stale and empty replicas once all have replied', () => {
    const { host, coordinator, ends, repaired } = reading('async');
    coordinator.onReply(11, replyOf(recordOf(5)));
    coordinator.onReply(12, replyOf(recordOf(3)));
    expect(ends()).toEqual(["ok 'value of 5'"]);
    expect(repaired()).toEqual([]);
    coordinator.onReply(13, replyOf());
    expect(host.sent.map(({ message }) => message)).toEqual([
      { kind: 'copy', key: 'abcde', record: recordOf(5) },
      { kind: 'copy', key: 'abcde', record: recordOf(5) },
    ]);
    expect(host.recorded('repairing')).toEqual(
      [12, 13].map((to) => ({ kind: 'repairing', key: 'abcde', to, version: recordOf(5).version })),
    );
    expect(repaired()).toEqual([12, 13]);
    expect(ends()).toHaveLength(1);
    expect([coordinator.inspect(), host.timers]).toEqual([[], []]);
  });

  test('a late reply with a newer version repairs the replicas that replied earlier', () => {
    const { coordinator, ends, repaired } = reading('async');
    coordinator.onReply(11, replyOf(recordOf(5)));
    coordinator.onReply(12, replyOf(recordOf(5)));
    coordinator.onReply(13, replyOf(recordOf(7)));
    expect(repaired()).toEqual([11, 12]);
    expect(ends()).toEqual(["ok 'value of 5'"]);
  });

  test('repairs known stale replicas at the deadline if one replica does not reply', () => {
    const { coordinator, repaired, expire, ends } = reading('async');
    coordinator.onReply(11, replyOf(recordOf(5, true)));
    coordinator.onReply(12, replyOf(recordOf(3)));
    expire();
    expect(repaired()).toEqual([12]);
    expect(ends()).toEqual(["fail ''"]);
    coordinator.onReply(13, replyOf());
    expect(repaired()).toEqual([]);
  });

  test('sends nothing if all replicas agree or none has the key', () => {
    for (const found of [recordOf(5), undefined]) {
      const { coordinator, repaired } = reading('async');
      for (const replica of REPLICAS) coordinator.onReply(replica, replyOf(found));
      expect(repaired()).toEqual([]);
    }
  });

  test('does not repair a replica that rejected the request with the wrong epoch', () => {
    const { coordinator, repaired } = reading('async');
    coordinator.onReply(11, replyOf(undefined, 'wrong epoch'));
    coordinator.onReply(12, replyOf(recordOf(5)));
    coordinator.onReply(13, replyOf(recordOf(3)));
    expect(repaired()).toEqual([13]);
  });
});

describe('blocking', () => {
  test('a read completes when the stale replicas have acknowledged the repair', () => {
    const { coordinator, ends, repaired, held } = reading('blocking');
    coordinator.onReply(11, replyOf(recordOf(5)));
    expect(repaired()).toEqual([]);
    coordinator.onReply(12, replyOf(recordOf(3)));
    expect(repaired()).toEqual([12]);
    held(13, 5);
    held(12, 4);
    held(12, 5, 'another key');
    expect(ends()).toEqual([]);
    held(12, 6);
    expect(ends()).toEqual(["ok 'value of 5'"]);
  });

  test('a read completes immediately if the replicas agree', () => {
    const { coordinator, ends, repaired } = reading('blocking');
    coordinator.onReply(11, replyOf(recordOf(5)));
    coordinator.onReply(12, replyOf(recordOf(5)));
    expect(ends()).toEqual(["ok 'value of 5'"]);
    expect(repaired()).toEqual([]);
  });

  test('a read completes immediately if no replica has the key', () => {
    const { coordinator, ends } = reading('blocking');
    coordinator.onReply(11, replyOf());
    coordinator.onReply(12, replyOf());
    expect(ends()).toEqual(["fail ''"]);
  });

  test('repairs each replica once, and repairs late replicas after the read completes', () => {
    const { coordinator, ends, repaired, held } = reading('blocking');
    coordinator.onReply(11, replyOf(recordOf(5)));
    coordinator.onReply(12, replyOf(recordOf(3)));
    expect(repaired()).toEqual([12]);
    held(12, 5);
    expect(ends()).toHaveLength(1);
    coordinator.onReply(13, replyOf());
    expect(repaired()).toEqual([13]);
    expect(coordinator.inspect()).toEqual([]);
  });

  test('stops waiting once a quorum has the returned version', () => {
    const { coordinator, ends, repaired } = reading('blocking');
    coordinator.onReply(11, replyOf(recordOf(5)));
    coordinator.onReply(12, replyOf(recordOf(3)));
    expect(repaired()).toEqual([12]);
    coordinator.onReply(13, replyOf(recordOf(5)));
    expect(ends()).toEqual(["ok 'value of 5'"]);
    expect(repaired()).toEqual([]);
    expect(coordinator.inspect()).toEqual([]);
  });

  test('a newer reply during the repair does not change the result', () => {
    const { coordinator, ends, repaired } = reading('blocking');
    coordinator.onReply(11, replyOf(recordOf(5)));
    coordinator.onReply(12, replyOf(recordOf(3)));
    expect(repaired()).toEqual([12]);
    coordinator.onReply(13, replyOf(recordOf(9)));
    expect(ends()).toEqual(["ok 'value of 5'"]);
    expect(repaired()).toEqual([11, 12]);
  });

  test('a lost repair makes the outcome unknown at the deadline', () => {
    const { coordinator, ends, repaired, expire, held } = reading('blocking');
    coordinator.onReply(11, replyOf(recordOf(5)));
    coordinator.onReply(12, replyOf(recordOf(3)));
    repaired();
    expire();
    expect(ends()).toEqual(["unknown 'value of 5'"]);
    expect(repaired()).toEqual([12]);
    held(12, 5);
    expect(ends()).toHaveLength(1);
    expect(coordinator.inspect()).toEqual([]);
  });
});

function replyOfPurged(timestamp: number): ReplicaReply {
  return { ...replyOf(), replaced: [recordOf(timestamp, true)] };
}

test('a tombstone is not sent to replicas that have purged it or a newer one', () => {
  for (const readRepair of ['async', 'blocking'] as const) {
    const { coordinator, ends, repaired } = reading(readRepair);
    coordinator.onReply(11, replyOf(recordOf(5, true)));
    coordinator.onReply(12, replyOfPurged(5));
    coordinator.onReply(13, replyOfPurged(6));
    expect(repaired()).toEqual([]);
    expect(ends()).toEqual(["fail ''"]);
  }
});

test.each([
  ['has an older value', replyOf(recordOf(3))],
  ['has purged an older tombstone', replyOfPurged(3)],
  ['never had the key', replyOf()],
])('a tombstone is sent to a replica that %s', (_, reply) => {
  const { coordinator, ends, repaired, held } = reading('blocking');
  coordinator.onReply(11, replyOf(recordOf(5, true)));
  coordinator.onReply(12, reply);
  expect(repaired()).toEqual([12]);
  expect(ends()).toEqual([]);
  held(12, 5);
  expect(ends()).toEqual(["fail ''"]);
});

test.each(['async', 'blocking'] as const)('%s read repair skips stand-ins', (how) => {
  const isUp = (node: number) => node !== 12;
  const { coordinator, ends, repaired } = reading(how, { isUp }, { quorum: 'sloppy' });
  coordinator.onReply(11, replyOf(recordOf(5)));
  coordinator.onReply(14, replyOf());
  expect(ends()).toEqual(["ok 'value of 5'"]);
  coordinator.onReply(13, replyOf());
  expect(repaired()).toEqual([13]);
});

test('a value that only a stand-in has is returned and copied to the replicas', () => {
  const isUp = (node: number) => node !== 12;
  const { coordinator, ends, repaired } = reading('async', { isUp }, { quorum: 'sloppy' });
  coordinator.onReply(14, replyOf(recordOf(5)));
  coordinator.onReply(11, replyOf());
  coordinator.onReply(13, replyOf());
  expect(ends()).toEqual(["ok 'value of 5'"]);
  expect(repaired()).toEqual([11, 13]);
});

test('an expired value is read as missing even if a replica returns it', () => {
  const { host, coordinator } = reading('none');
  host.now = 20;
  const expired = { ...recordOf(5), expiresAt: 20 };
  coordinator.onReply(11, { ...replyOf(expired), ok: true, reason: '' });
  coordinator.onReply(12, replyOf());
  expect(host.recorded<StoreCompletedEvent>('completed')).toMatchObject([
    { outcome: 'fail', value: '', version: expired.version, reason: 'no such key' },
  ]);
});

test('a read is unknown if all replicas reject it with the wrong epoch', () => {
  const { host, coordinator } = reading('none');
  for (const replica of REPLICAS) coordinator.onReply(replica, replyOf(undefined, 'wrong epoch'));
  expect(host.recorded<StoreCompletedEvent>('completed')).toMatchObject([
    { outcome: 'unknown', reason: 'wrong epoch', version: NO_VERSION },
  ]);
});

test('a repair does not complete a read if the replica may have promised to reject it', () => {
  const { coordinator, ends } = reading('blocking');
  coordinator.onReply(11, replyOf(recordOf(5)));
  coordinator.onReply(12, replyOf(recordOf(3)));
  coordinator.onHeld(12, [{ key: 'abcde', version: recordOf(5).version }], true);
  expect(ends()).toEqual([expect.stringMatching(/^unknown/)]);
});
