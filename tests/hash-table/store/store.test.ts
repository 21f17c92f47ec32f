import { NO_VOTE } from '../../../src/hash-table/ring/consensus/paxos';
import { firstState } from '../../../src/hash-table/ring/consensus/ring-state';
import { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { ReplicatedStore } from '../../../src/hash-table/replicated-store';
import { IDEAL_PEERS } from '../../../src/hash-table/ring/peers';
import type { StoreDependencies } from '../../../src/hash-table/store/store-dependencies';
import type { Operation } from '../../../src/hash-table/messages/store-messages';
import { fireTimer } from '../../../src/host/timer';
import { placedVersion } from '../support/placed-ring';
import { completeDisk, FakeHost } from '../../host/support/fake-host';
import { StoreClients } from '../support/store-clients';

const OPTIONS = {
  replicas: 1,
  readQuorum: 1,
  writeQuorum: 1,
  operationTimeoutTicks: 20,
  offerRetryTicks: 5,
};

/** A store that is its own only replica. Its messages to itself are delivered immediately. */
function alone(ground: Partial<StoreDependencies> = {}) {
  const host = new FakeHost(1);
  const ring = placedVersion(1, [{ address: 1, incarnation: 0, position: 0 }]);
  const store = new ReplicatedStore(host, OPTIONS, {
    peers: IDEAL_PEERS,
    ...ground,
    ring: () => ring,
  });
  const settle = () => {
    do {
      completeDisk(host, store);
      for (const { from, message } of host.take()) store.onMessage(from, message);
    } while (host.submitted.length + host.sent.length > 0);
  };
  store.start();
  store.onRing(ring);
  settle();
  const operate = (operation: Operation['operation'], request: number, value = '') => {
    store.dispatcher.onOperation({
      kind: 'operation',
      client: 1,
      request,
      operation,
      key: 'k',
      value,
    });
  };
  return { host, store, settle, operate };
}

describe('a store of one node', () => {
  test('is its own coordinator and replica', () => {
    const { host, settle, operate } = alone();
    operate('create', 1, 'a');
    settle();
    operate('update', 2, 'b');
    settle();
    operate('read', 3);
    settle();
    operate('delete', 4);
    settle();
    operate('read', 5);
    settle();
    const ends = host
      .recorded<{ kind: 'completed'; outcome: string; value: string }>('completed')
      .map(({ outcome, value }) => `${outcome} '${value}'`);
    expect(ends).toEqual(["ok 'a'", "ok 'b'", "ok 'b'", "ok ''", "fail ''"]);
  });

  test('leaves no operations or timers behind', () => {
    const { host, store, settle, operate } = alone();
    operate('create', 1, 'a');
    settle();
    expect(store.inspect()).toMatchObject({ operations: [], unacknowledged: [] });
    expect(host.timers).toEqual([]);
  });

  test('does not handle unrelated messages', () => {
    const { store } = alone();
    expect(store.onMessage(2, { kind: 'gossip' })).toBe(false);
  });

  test('times out operations', () => {
    const { host, store, operate } = alone();
    operate('update', 1, 'a');
    host.take();
    host.now += 20;
    for (const { kind, data } of host.dueTimers('store')) fireTimer(kind, data);
    expect(host.recorded('completed')).toHaveLength(1);
    expect(store.inspect()).toMatchObject({ operations: [] });
  });
});

describe('on an operator-managed ring, a node', () => {
  const operators = { nodes: 3, rules: { policy: 'operator' } } as const;
  const read = (clients: StoreClients, at: number) => clients.execute('read', 'k', '', { at });

  test('serves no requests until its identity record is stored', () => {
    const clients = new StoreClients(operators);
    // Simulate a first boot on a disk that is too full for the identity record.
    clients.crash(2, 3);
    const host = clients.world.host(3);
    host.wipe();
    host.full = true;
    host.boot = 0;
    clients.restart(3).run(20);
    expect([host.boot, host.stored.size]).toEqual([1, 0]);
    expect(read(clients, 1).reason).toBe('no quorum');
    host.full = false;
    clients.run(5);
    expect(read(clients, 1).reason).toBe('no such key');
  });

  test('serves reads after a restart with an empty store, but must rebuild after a wipe', () => {
    const clients = new StoreClients(operators);
    clients.crash(2, 3).restart(3).run(3);
    expect(read(clients, 1).reason).toBe('no such key');
    clients.crash(3);
    clients.world.host(3).wipe();
    clients.restart(3).run(3);
    expect(read(clients, 1).reason).toBe('no quorum');
    clients.restart(2).run(2 * 20 + 10);
    expect(clients.recorded('rebuilt')).toHaveLength(1);
    clients.crash(2);
    expect(read(clients, 1).reason).toBe('no such key');
  });
});

describe('requests for a different ring version', () => {
  const epochCheck = { nodes: 5, rules: { epochCheck: true } };

  test('are rejected by a node that still uses that version but has persisted a later one', () => {
    const other = StoreClients.ringOf(2).current;
    const comingBack = new RingVersion(4, other, StoreClients.ringOf(1).current);
    const { host, store, settle, operate } = alone({
      rules: { policy: 'operator', pending: 'inflate', epochCheck: true, streamFrom: 'replaced' },
      ringNamed: () => comingBack,
    });
    operate('create', 1, 'a');
    settle();
    const state = { ...firstState(other), epoch: 4, since: 4, moving: [1] };
    store.store.persistRing({ state, vote: NO_VOTE, isVoter: true }, jest.fn());
    operate('read', 2);
    settle();
    expect(host.recorded('completed')).toMatchObject([
      { outcome: 'ok' },
      { outcome: 'unknown', reason: 'wrong epoch' },
    ]);
  });

  test('are rejected with the epoch check and applied without it', () => {
    for (const [setting, reason] of [
      [epochCheck, 'wrong epoch'],
      [{ nodes: 5 }, ''],
    ] as const) {
      const clients = new StoreClients(setting);
      clients.otherRings.set(5, StoreClients.ringOf(1, 2, 3, 4));
      expect(clients.execute('put', 'k', 'v', { at: 5 }).reason).toBe(reason);
      expect(clients.stored('k').size).toBe(reason === '' ? 3 : 0);
    }
  });

  test('succeed when the client retries through an up-to-date coordinator', () => {
    const clients = new StoreClients(epochCheck);
    clients.otherRings.set(5, StoreClients.ringOf(1, 2, 3, 4));
    const { request } = clients.execute('put', 'k', 'v', { at: 5 });
    expect(clients.execute('put', 'k', 'v', { at: 2, request })).toMatchObject({ outcome: 'ok' });
    expect(clients.execute('read', 'k')).toMatchObject({ outcome: 'ok', value: 'v' });
  });
});

describe('during an operator-managed movement', () => {
  const entries = [{ key: 'k', version: { timestamp: 5, storageId: 1, counter: 1 } }];
  const all = { first: 0, last: 0xffff_ffff };

  test.each([
    { kind: 'offer', entries },
    { kind: 'syncKeys', lists: [{ ...all, entries }] },
  ])('$kind for a key is accepted only from its replicas', (message) => {
    const clients = new StoreClients({
      nodes: 5,
      store: { antiEntropy: { kind: 'full', everyTicks: 10_000 } },
      rules: { policy: 'operator', pending: 'slot', epochCheck: true },
    }).run(10);
    const [first, second] = clients.homes('k') as [number, number];
    const nonOwner = [1, 2, 3, 4, 5].find((node) => !clients.homes('k').includes(node))!;
    const wantedFrom = (node: number) => {
      const before = clients.world.history.length;
      clients.world.reactor(first).store.onMessage(node, message);
      return clients.run(1).world.sentOf('want', before).length;
    };
    expect(wantedFrom(nonOwner)).toBe(0);
    expect(wantedFrom(second)).toBe(1);
  });
});

describe('a put', () => {
  test('that is retried through another coordinator is applied once, with the same response', () => {
    const clients = new StoreClients({ nodes: 5 });
    clients.execute('create', 'k', 'a');
    const first = clients.execute('put', 'k', 'b');
    expect(first).toMatchObject({ outcome: 'ok', replaced: ['a'] });
    clients.run(3);
    const stored = clients.stored('k');
    const again = clients.execute('put', 'k', 'b', { at: 3, request: first.request });
    expect(again).toEqual(first);
    expect(clients.stored('k')).toEqual(stored);
  });

  test('that is retried without dedupe overwrites a later write (S15)', () => {
    for (const dedupe of [true, false]) {
      const clients = new StoreClients({ nodes: 5, store: { dedupe } });
      const { request } = clients.execute('put', 'k', 'first');
      clients.execute('put', 'k', 'second');
      clients.execute('put', 'k', 'first', { at: 3, request });
      expect(clients.execute('read', 'k').value).toBe(dedupe ? 'second' : 'first');
    }
  });

  test('with a client-assigned version keeps that version on every retry', () => {
    const version = { timestamp: 1, storageId: 2 ** 40 + 1, counter: 9 };
    const clients = new StoreClients({ nodes: 5, store: { dedupe: false } });
    const options = { version };
    for (const at of [1, 2, 3]) {
      const end = clients.execute('put', 'k', 'v', { at, request: 9, options });
      expect(end.version).toEqual(version);
    }
    clients.run(3);
    expect([...clients.stored('k').values()].map((record) => record.version)).toEqual(
      Array(3).fill(version),
    );
  });
});

describe('hints', () => {
  const hints = { windowTicks: 100, countTowardW: false };

  test('deliver the writes and deletes that a replica missed', () => {
    const clients = new StoreClients({ nodes: 5, store: { hints } });
    const [, second] = clients.homes('k') as [number, number, number];
    const at = clients.homes('k')[0]!;
    clients.execute('put', 'l', 'old', { at });
    clients.crash(second);
    clients.execute('put', 'k', 'a', { at });
    clients.execute('put', 'k', 'b', { at });
    clients.execute('put', 'l', 'new', { at });
    clients.execute('delete', 'l', '', { at });
    clients.run(30);
    expect(clients.recorded('hinted')).not.toEqual([]);
    clients.restart(second).run(5);
    expect(clients.stored('k').get(second)?.value).toBe('b');
    expect(clients.stored('l').get(second)?.deleted).toBe(true);
    const delivered = clients.recorded<{ kind: 'hintDelivered'; key: string }>('hintDelivered');
    expect(delivered.map(({ key }) => key).sort()).toEqual(['k', 'l']);
    clients.run(100);
    expect(clients.recorded('hintExpired')).toEqual([]);
    expect(clients.world.host(at).timers).toEqual([]);
  });

  test('are stored by stand-ins, and count toward W if configured', () => {
    for (const countTowardW of [true, false]) {
      const store = { hints: { ...hints, countTowardW }, quorum: 'sloppy' as const };
      const clients = new StoreClients({ nodes: 5, store });
      const [at, second, third] = clients.homes('k') as [number, number, number];
      clients.crash(second, third);
      const { outcome } = clients.execute('put', 'k', 'a', { at });
      expect(outcome).toBe(countTowardW ? 'ok' : 'unknown');
      // Reads also go to stand-ins.
      expect(clients.execute('read', 'k', '', { at })).toMatchObject({ outcome: 'ok', value: 'a' });
      expect([...clients.stored('k').keys()]).toEqual([at]);
      clients.restart(second, third).run(10);
      expect([...clients.stored('k').keys()].sort()).toEqual([at, second, third].sort());
    }
  });

  test('survive a restart of the node that stores them', () => {
    const clients = new StoreClients({ nodes: 5, store: { hints } });
    const [at, second] = clients.homes('k') as [number, number];
    clients.crash(second);
    clients.execute('put', 'k', 'a', { at });
    clients.run(30);
    clients.crash(at).run(10);
    clients.restart(second).run(10);
    expect(clients.stored('k').has(second)).toBe(false);
    clients.restart(at).run(10);
    expect(clients.stored('k').get(second)?.value).toBe('a');
  });

  test('are not created if disabled', () => {
    const clients = new StoreClients({ nodes: 5 });
    const [at, second] = clients.homes('k') as [number, number];
    clients.crash(second);
    clients.execute('put', 'k', 'a', { at });
    clients.run(60);
    expect(clients.recorded('hinted')).toEqual([]);
    expect(clients.world.host(at).timers).toEqual([]);
  });
});

describe('read repair', () => {
  test.each(['none', 'async', 'blocking'] as const)('%s', (readRepair) => {
    const clients = new StoreClients({ nodes: 5, store: { readRepair } });
    const [at, second, third] = clients.homes('k') as [number, number, number];
    clients.execute('put', 'k', 'a', { at });
    clients.run(3);
    clients.world.fate = ({ to }) => (to === third ? 0 : 1);
    clients.execute('put', 'k', 'b', { at });
    clients.world.fate = ({ to }) => (to === second ? 0 : 1);
    // The first and third replicas reply. Only async repair waits for the second.
    const { outcome, value } = clients.execute('read', 'k', '', { at });
    expect([outcome, value]).toEqual(['ok', 'b']);
    expect(clients.stored('k').get(third)?.value).toBe(readRepair === 'blocking' ? 'b' : 'a');
    clients.run(30);
    expect(clients.stored('k').get(third)?.value).toBe(readRepair === 'none' ? 'a' : 'b');
  });
});

describe('a value with a TTL', () => {
  test('is readable until it expires, and its tombstone is purged after the grace period', () => {
    const clients = new StoreClients({
      nodes: 5,
      store: { graceTicks: 70 },
    });
    const { version } = clients.execute('put', 'k', 'v', { options: { ttlTicks: 30 } });
    expect(clients.execute('read', 'k')).toMatchObject({ outcome: 'ok', value: 'v' });
    clients.run(version.timestamp + 30 - clients.world.now);
    expect(clients.execute('read', 'k')).toMatchObject({ outcome: 'fail', reason: 'no such key' });
    expect(clients.execute('update', 'k', 'w')).toMatchObject({ outcome: 'fail' });
    expect([...clients.stored('k').values()].map(({ deleted }) => deleted)).toEqual(
      Array(3).fill(true),
    );
    // The rest of the grace period, then the purge, which pauses for one timeout between its passes.
    clients.run(50 + 20);
    expect([...clients.stored('k')]).toEqual([]);
    expect(clients.recorded('purged')).toHaveLength(3);
  });

  test('becomes permanent when it is overwritten without a TTL', () => {
    const clients = new StoreClients({ nodes: 5 });
    clients.execute('put', 'k', 'v', { options: { ttlTicks: 30 } });
    clients.execute('update', 'k', 'w');
    clients.run(60);
    expect(clients.execute('read', 'k')).toMatchObject({ outcome: 'ok', value: 'w' });
  });
});

describe('with a hybrid clock', () => {
  test('a client that has seen a write supersedes it despite clock skew (S04)', () => {
    for (const clock of ['wall', 'hybrid'] as const) {
      const clients = new StoreClients({ nodes: 5, store: { clock } });
      clients.world.host(1).wallAhead = 5000;
      const first = clients.execute('put', 'k', 'first', { at: 1 });
      const options = { seen: first.version.timestamp };
      clients.execute('put', 'k', 'second', { at: 2, options });
      const { value } = clients.execute('read', 'k', '', { at: 3 });
      expect(value).toBe(clock === 'wall' ? 'first' : 'second');
    }
  });

  test('a stale write is rejected rather than lost, and succeeds on retry', () => {
    const clients = new StoreClients({ nodes: 5, store: { clock: 'hybrid' } });
    const at = [1, 2, 3, 4, 5].find((node) => !clients.homes('k').includes(node))!;
    const [first] = clients.homes('k');
    clients.world.host(first!).wallAhead = 5000;
    clients.execute('put', 'k', 'first', { at: first! });
    const refused = clients.execute('put', 'k', 'second', { at });
    expect(refused).toMatchObject({ outcome: 'fail', reason: 'stale' });
    const again = clients.execute('put', 'k', 'second', { at, request: refused.request });
    expect(again).toMatchObject({ outcome: 'ok', replaced: ['first'] });
    expect(clients.execute('read', 'k').value).toBe('second');
  });
});

test('replicas diverge on equal timestamps if ties are broken by arrival (S05)', () => {
  for (const ties of ['actor', 'arrival'] as const) {
    const clients = new StoreClients({ nodes: 5, store: { ties } });
    const [, second] = clients.homes('k');
    clients.world.order = (mail) => {
      const isMixed = (to: number) => to === second;
      return [
        ...mail.filter(({ to }) => !isMixed(to)),
        ...mail.filter(({ to }) => isMixed(to)).reverse(),
      ];
    };
    clients.submit('put', 'k', 'a', { at: 1 });
    clients.submit('put', 'k', 'b', { at: 2 });
    clients.run(10);
    const values = new Set([...clients.stored('k').values()].map(({ value }) => value));
    expect(values.size).toBe(ties === 'actor' ? 1 : 2);
  }
});
