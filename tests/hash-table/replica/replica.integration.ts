import * as fc from 'fast-check';

import {
  compareVersions,
  newest,
  NO_EXPIRY,
  NO_VERSION,
} from '../../../src/hash-table/data/record';
import type { StoredRecord, Version } from '../../../src/host/stored-record';
import { Replica } from '../../../src/hash-table/replica/replica';
import type {
  ReplicaOptions,
  ReplicaRuntimeOptions,
} from '../../../src/hash-table/replica/replica-options';
import { MemoryStorage } from '../../../src/hash-table/storage/memory-storage';
import type { StoreServedEvent } from '../../../src/hash-table/messages/store-events';
import type {
  OperationName,
  ReplicaReply,
  ReplicaRequest,
} from '../../../src/hash-table/messages/store-messages';
import { fireTimer } from '../../../src/host/timer';
import { closeVersion } from '../../support/protocol-arbitraries';
import { completeDisk, FakeHost } from '../../host/support/fake-host';
import { scaledTrials } from '../../support/trials';

const COORDINATOR = 8;
const OTHER = 9;

function at(timestamp: number, counter = 1): Version {
  return { timestamp, storageId: 1, counter };
}

function recordOf(timestamp: number, deleted = false): StoredRecord {
  return { version: at(timestamp), deleted, value: deleted ? '' : `of ${timestamp}` };
}

let requests = 0;

function requestOf(
  operation: OperationName,
  timestamp: number,
  more: Partial<ReplicaRequest> = {},
): ReplicaRequest {
  const value = operation === 'read' || operation === 'delete' ? '' : `of ${timestamp}`;
  const id = { client: 1, request: ++requests };
  return {
    kind: 'replicaRequest',
    ...id,
    operation,
    key: 'k',
    value,
    version: at(timestamp),
    replicas: [],
    ...more,
  };
}

function setUp(
  stored: readonly (readonly [string, StoredRecord])[] = [],
  options: ReplicaOptions & ReplicaRuntimeOptions = {},
) {
  const host = new FakeHost(1);
  host.stored = new Map(stored);
  const told: string[] = [];
  const storage = new MemoryStorage(host, {
    loaded: (records) => {
      for (const [key, record] of records) replica.loadRecord(key, record);
    },
    recovered: () => {
      replica.onRecovered();
    },
    done: (token, ok) => {
      expect(replica.onDone(token, ok)).toBe(true);
    },
  });
  const index = new Map<string, StoredRecord>();
  const replica: Replica = new Replica(host, options, storage, {
    written: (key) => told.push(`written ${key}`),
    writeEnded: () => undefined,
    accepted: () => undefined,
    copyStored: (key, from) => told.push(`copy of ${key} from n${from}`),
    recovered: () => told.push('recovered'),
    graceEnded: (key) => replica.purge(key),
    changed: (key, record) => {
      if (record === undefined) index.delete(key);
      else index.set(key, record);
    },
  });
  const start = () => {
    storage.recover();
  };
  const checkIndex = () => {
    expect(index).toEqual(
      new Map(
        Object.keys(replica.inspect())
          .filter((key) => replica.get(key))
          .map((key) => [key, replica.get(key)]),
      ),
    );
  };
  const settle = () => {
    completeDisk(host, storage);
    checkIndex();
  };
  const completeOne = () => {
    const { token, result } = host.completeOne()!;
    storage.onDisk(token, result);
    checkIndex();
  };
  /** Fails the next disk operation with a full disk, then completes the rest. */
  const failOneWrite = () => {
    host.files.isFull = true;
    completeOne();
    host.files.isFull = false;
    settle();
  };
  /** Advances to `now` and fires the store timers that are due. */
  const passUntil = (now: number) => {
    host.now = now;
    for (const { kind, data } of host.dueTimers('store')) fireTimer(kind, data);
    settle();
  };
  /** Runs a request to completion and returns its only reply. */
  const ask = (request: ReplicaRequest): ReplicaReply => {
    replica.onRequest(COORDINATOR, request);
    settle();
    const sent = host.take();
    expect(sent.map(({ to }) => to)).toEqual([COORDINATOR]);
    return sent[0]!.message as ReplicaReply;
  };
  return { host, replica, told, start, settle, completeOne, failOneWrite, ask, passUntil };
}

function started(
  stored: readonly (readonly [string, StoredRecord])[] = [],
  options: ReplicaOptions & ReplicaRuntimeOptions = {},
) {
  const all = setUp(stored, options);
  all.start();
  all.settle();
  all.told.length = 0;
  return all;
}

const ALIVE = [['k', recordOf(5)]] as const;
const DELETED = [['k', recordOf(5, true)]] as const;
const EXPIRED: StoredRecord = { ...recordOf(5), expiresAt: 7 };

describe('older writes that arrive while a newer one is being stored', () => {
  test('are applied if a full disk rejects the newer write', () => {
    const { replica, host, failOneWrite, told } = started(ALIVE);
    replica.onRequest(COORDINATOR, requestOf('update', 9));
    replica.onCopy(OTHER, 'k', recordOf(7, true));
    replica.onRequest(OTHER, requestOf('update', 8));
    failOneWrite();
    expect(host.take()).toMatchObject([
      { to: COORDINATOR, message: { reason: 'full' } },
      { to: OTHER, message: { reason: 'no such key' } },
    ]);
    expect([replica.get('k'), host.stored.get('k')]).toEqual([
      recordOf(7, true),
      recordOf(7, true),
    ]);
    expect(told).toEqual(['copy of k from n9']);
  });

  test('are acknowledged as soon as the newer write is stored', () => {
    const { replica, host, completeOne } = started(ALIVE);
    replica.onCopy(OTHER, 'k', recordOf(9));
    replica.onRequest(COORDINATOR, requestOf('update', 8));
    expect(host.take()).toEqual([]);
    completeOne();
    expect(host.take()).toMatchObject([{ to: COORDINATOR, message: { ok: true } }]);
    expect(host.stored.get('k')).toEqual(recordOf(9));
  });
});

describe('request handling', () => {
  test.each([
    ['create', 'nothing', [], true],
    ['create', 'a value', ALIVE, false],
    ['create', 'a tombstone', DELETED, true],
    ['update', 'nothing', [], false],
    ['update', 'a value', ALIVE, true],
    ['update', 'a tombstone', DELETED, false],
    ['delete', 'nothing', [], false],
    ['delete', 'a value', ALIVE, true],
    ['delete', 'a tombstone', DELETED, false],
    ['read', 'nothing', [], false],
    ['read', 'a value', ALIVE, true],
    ['read', 'a tombstone', DELETED, false],
    ['put', 'nothing', [], true],
    ['put', 'a value', ALIVE, true],
    ['put', 'a tombstone', DELETED, true],
  ] as const)('%s on a key that has %s', (operation, _, stored, ok) => {
    const { ask, replica, host } = started(stored);
    const request = requestOf(operation, 9);
    const reply = ask(request);
    expect(reply).toMatchObject({ client: 1, request: request.request, ok });
    const writes = ok && operation !== 'read';
    const written = { version: at(9), deleted: operation === 'delete', value: request.value };
    expect(replica.get('k')).toEqual(writes ? written : stored[0]?.[1]);
    expect(host.stored.get('k')).toEqual(replica.get('k'));
    const shown = writes ? [{ ...written, value: '' }] : [];
    expect(reply.found).toEqual(operation === 'read' ? stored.map(([, record]) => record) : shown);
    const refusal = operation === 'create' ? 'exists' : 'no such key';
    expect(reply.reason).toBe(ok ? '' : refusal);
    const [served] = host.recorded<StoreServedEvent>('served');
    expect(served).toMatchObject({ outcome: ok ? 'ok' : 'fail', reason: reply.reason });
    expect(served!.version).toEqual(replica.get('k')?.version ?? NO_VERSION);
  });

  test('a precondition fails only after the conflicting write is stored', () => {
    const { replica, host, completeOne } = started(ALIVE);
    replica.onRequest(COORDINATOR, requestOf('delete', 6));
    replica.onRequest(OTHER, requestOf('delete', 7));
    expect(host.take()).toEqual([]);
    completeOne();
    expect(host.take()).toMatchObject([
      { to: COORDINATOR, message: { ok: true } },
      { to: OTHER, message: { reason: 'no such key' } },
    ]);
  });

  test('a request succeeds if a full disk rejects the conflicting write', () => {
    const { replica, host, failOneWrite } = started(ALIVE);
    replica.onRequest(COORDINATOR, requestOf('delete', 6));
    replica.onRequest(OTHER, requestOf('delete', 7));
    failOneWrite();
    expect(host.take()).toMatchObject([
      { to: COORDINATOR, message: { reason: 'full' } },
      { to: OTHER, message: { ok: true } },
    ]);
  });

  test('each request is recorded once, with the value read or written', () => {
    const { ask, host } = started();
    ask(requestOf('create', 1));
    ask(requestOf('read', 2));
    ask(requestOf('create', 3));
    const served = host.recorded<StoreServedEvent>('served');
    expect(served.map(({ operation, value, outcome }) => [operation, value, outcome])).toEqual([
      ['create', 'of 1', 'ok'],
      ['read', 'of 1', 'ok'],
      ['create', 'of 3', 'fail'],
    ]);
  });

  test('an older write is acknowledged but does not replace a newer record', () => {
    const { ask, replica, host } = started(ALIVE);
    expect(ask(requestOf('update', 3))).toMatchObject({ ok: true, found: [{ version: at(3) }] });
    expect(ask(requestOf('delete', 4))).toMatchObject({ ok: true, found: [{ version: at(4) }] });
    expect(replica.get('k')).toEqual(recordOf(5));
    const served = host.recorded<StoreServedEvent>('served');
    expect(served.map(({ version }) => version)).toEqual([at(5), at(5)]);
  });
});

describe('the newest record wins', () => {
  const write = fc.record({ version: closeVersion, deleted: fc.boolean(), copy: fc.boolean() });
  const writes = fc.uniqueArray(write, {
    selector: ({ version }) => JSON.stringify(version),
    minLength: 1,
  });

  test('in any order of updates, deletes, copies and disk completions', async () => {
    await fc.assert(
      fc.property(writes, fc.array(fc.boolean()), (all, completes) => {
        const { replica, host, completeOne, settle } = started([['k', recordOf(-1)]]);
        let expected: StoredRecord | undefined = recordOf(-1);
        for (const [i, { version, deleted, copy }] of all.entries()) {
          const value = deleted ? '' : JSON.stringify(version);
          const before = expected;
          if (copy) replica.onCopy(OTHER, 'k', { version, deleted, value });
          else
            replica.onRequest(8, requestOf(deleted ? 'delete' : 'update', 0, { version, value }));
          // An update or delete of a deleted key is rejected.
          if (copy || !before!.deleted) expected = newest(before, { version, deleted, value });
          if (completes[i] === true && host.submitted.length > 0) completeOne();
        }
        settle();
        expect(replica.get('k')).toEqual(expected);
        expect(host.stored.get('k')).toEqual(expected);
      }),
      { seed: 1, numRuns: 500 },
    );
  });

  test('and the stored version never decreases', async () => {
    await fc.assert(
      fc.property(writes, (all) => {
        const { replica, host, completeOne } = started();
        for (const { version, deleted } of all) {
          replica.onCopy(OTHER, 'k', { version, deleted, value: '' });
        }
        while (host.submitted.length > 0) {
          const before = replica.get('k')?.version ?? at(-1);
          completeOne();
          expect(compareVersions(replica.get('k')!.version, before)).toBeGreaterThanOrEqual(0);
          expect(host.stored.get('k')).toEqual(replica.get('k'));
        }
      }),
      { seed: 2 },
    );
  });
});

describe('a reply', () => {
  test.each(['create', 'update', 'delete'] as const)(
    'to a %s and its event wait until the write is stored',
    (operation) => {
      const { replica, host, settle, told } = started(operation === 'create' ? [] : ALIVE);
      replica.onRequest(COORDINATOR, requestOf(operation, 9));
      expect([host.take(), host.events, told]).toEqual([[], [], []]);
      settle();
      expect(host.take()).toHaveLength(1);
      expect(host.recorded('served')).toHaveLength(1);
      expect(told).toEqual(['written k']);
    },
  );

  test('to a read contains only durable data', () => {
    const { replica, host, settle } = started(ALIVE);
    replica.onRequest(COORDINATOR, requestOf('update', 9));
    replica.onRequest(COORDINATOR, requestOf('read', 9));
    const [read] = host.take();
    expect((read!.message as ReplicaReply).found).toEqual([recordOf(5)]);
    settle();
    replica.onRequest(COORDINATOR, requestOf('read', 9));
    expect((host.take()[1]!.message as ReplicaReply).found).toEqual([recordOf(9)]);
  });

  test('to a duplicate write is repeated without side effects', () => {
    for (const operation of ['create', 'put', 'update', 'delete'] as const) {
      for (const stored of [[], ALIVE]) {
        const { replica, host, ask, told } = started(stored);
        const request = requestOf(operation, 9);
        const reply = ask(request);
        const before = { events: host.events.length, told: [...told], record: replica.get('k') };
        expect(ask(request)).toEqual(reply);
        expect(ask(request)).toEqual(reply);
        const after = { events: host.events.length, told: [...told], record: replica.get('k') };
        expect(after).toEqual(before);
        expect(host.submitted).toEqual([]);
      }
    }
  });

  test('to a duplicate write is unchanged even if the record has changed', () => {
    const { ask } = started(ALIVE);
    const create = requestOf('create', 6);
    const first = ask(create);
    ask(requestOf('delete', 7));
    expect(ask(create)).toEqual(first);
  });

  test('to a duplicate write of a dropped key is sent after the key is stored again', () => {
    const { replica, ask, settle } = started(ALIVE);
    const put = requestOf('put', 9);
    const first = ask(put);
    replica.drop('k');
    settle();
    expect([ask(put), replica.get('k')]).toEqual([first, recordOf(9)]);
  });

  test('is not sent if other replicas may have deleted and purged the dropped key', () => {
    const { replica, host, ask, settle } = started(ALIVE, { graceTicks: 20 });
    const put = requestOf('put', 9);
    ask(put);
    replica.drop('k');
    settle();
    host.now = 30;
    replica.onRequest(COORDINATOR, put);
    expect([host.submitted, host.take(), replica.get('k')]).toEqual([[], [], undefined]);
  });

  test('to a duplicate write is unchanged after the key was deleted and purged locally', () => {
    const { replica, ask, settle } = started(ALIVE);
    const put = requestOf('put', 9);
    const first = ask(put);
    ask(requestOf('delete', 10));
    replica.purge('k');
    settle();
    expect([ask(put), replica.get('k')]).toEqual([first, undefined]);
  });

  test('to a duplicate read contains the current record', () => {
    const { ask } = started(ALIVE);
    const read = requestOf('read', 6);
    expect(ask(read).found).toEqual([recordOf(5)]);
    ask(requestOf('update', 9));
    expect(ask(read).found).toEqual([recordOf(9)]);
  });

  test('goes to every coordinator that sent the request while the write was in progress', () => {
    const { replica, host, settle } = started();
    const request = requestOf('create', 9);
    replica.onRequest(COORDINATOR, request);
    replica.onRequest(OTHER, request);
    expect(host.submitted).toHaveLength(1);
    expect(host.take()).toEqual([]);
    settle();
    const sent = host.take();
    expect(sent.map(({ to }) => to)).toEqual([COORDINATOR, OTHER]);
    expect(sent[0]!.message).toEqual(sent[1]!.message);
    expect(host.recorded('served')).toHaveLength(1);
  });

  test('is not shared between clients that use the same request number', () => {
    const { ask } = started();
    expect(ask(requestOf('create', 1, { client: 1, request: 5 })).ok).toBe(true);
    expect(ask(requestOf('create', 2, { client: 2, request: 5 })).ok).toBe(false);
  });

  test('rejects the write and leaves the record unchanged if storage is full', () => {
    const { ask, host, replica, told } = started(ALIVE);
    host.full = true;
    const refusal = { ok: false, reason: 'full', found: [] };
    expect(ask(requestOf('create', 9, { key: 'new' }))).toMatchObject(refusal);
    expect(replica.get('new')).toBeUndefined();
    expect(told).toEqual([]);
    expect(ask(requestOf('update', 9)).ok).toBe(true);
    host.full = false;
    expect(ask(requestOf('create', 10, { key: 'new' })).ok).toBe(true);
  });

  test('is evicted from a full cache, which is recorded', () => {
    const { host, replica } = started(ALIVE);
    const all = Array.from({ length: 2 * 16_384 }, () => requestOf('create', 6));
    for (const request of all) replica.onRequest(COORDINATOR, request);
    const forgotten = all.slice(0, 16_384);
    expect(host.recorded('replyForgotten')).toEqual(
      forgotten.map(({ client, request }) => ({ kind: 'replyForgotten', client, request })),
    );
    const served = host.recorded('served').length;
    replica.onRequest(COORDINATOR, all[16_384]!);
    expect(host.recorded('served')).toHaveLength(served);
  });

  test('that is still pending is never evicted', () => {
    const { host, replica, settle } = started();
    const slow = requestOf('create', 9);
    replica.onRequest(COORDINATOR, slow);
    for (let i = 0; i < 3 * 16_384; i++) {
      replica.onRequest(COORDINATOR, requestOf('update', 9, { key: 'l' }));
    }
    replica.onRequest(OTHER, slow);
    expect(host.submitted).toHaveLength(1);
    host.take();
    settle();
    expect(host.take().map(({ to }) => to)).toEqual([COORDINATOR, OTHER]);
  });
});

describe('a copy', () => {
  test('that a purged tombstone supersedes is ignored', () => {
    const { replica, host, settle } = started([['k', recordOf(5, true)]]);
    replica.purge('k');
    settle();
    replica.onCopy(OTHER, 'k', recordOf(4));
    expect(host.submitted).toEqual([]);
    // The tombstone itself is stored again, because its sender waits for an acknowledgment.
    replica.onCopy(OTHER, 'k', recordOf(5, true));
    settle();
    expect(replica.get('k')).toEqual(recordOf(5, true));
    replica.purge('k');
    replica.onCopy(OTHER, 'k', recordOf(6));
    settle();
    expect(replica.get('k')).toEqual(recordOf(6));
  });

  test('is stored and then reported once', () => {
    const { replica, host, settle, told } = started();
    replica.onCopy(OTHER, 'k', recordOf(5));
    expect(told).toEqual([]);
    settle();
    expect(replica.get('k')).toEqual(recordOf(5));
    expect(told).toEqual(['copy of k from n9']);
    expect(host.events).toEqual([{ kind: 'copied', key: 'k', from: OTHER, version: at(5) }]);
  });

  test('that is not newer is acknowledged without a write', () => {
    for (const timestamp of [4, 5]) {
      const { replica, host, told } = started(ALIVE);
      replica.onCopy(OTHER, 'k', recordOf(timestamp));
      expect([host.submitted, host.events]).toEqual([[], []]);
      expect(told).toEqual(['copy of k from n9']);
      expect(replica.get('k')).toEqual(recordOf(5));
    }
  });

  test('is not acknowledged if storage is full', () => {
    const { replica, host, settle, told } = started();
    host.full = true;
    replica.onCopy(OTHER, 'k', recordOf(5));
    settle();
    expect([told, host.events]).toEqual([[], []]);
    expect(replica.get('k')).toBeUndefined();
  });
});

describe('a dropped key', () => {
  test('is hidden immediately but stays on disk until the removal completes', () => {
    const { replica, host, completeOne, told } = started(ALIVE);
    replica.drop('k');
    expect([
      replica.get('k'),
      Object.keys(replica.inspect()).filter((key) => replica.get(key)),
      host.events,
    ]).toEqual([undefined, [], []]);
    expect(replica.inspect()).toEqual({ k: recordOf(5) });
    // A copy of a key that is being removed must be written again.
    replica.onCopy(OTHER, 'k', recordOf(5));
    expect([told, host.submitted.length]).toEqual([[], 2]);
    completeOne();
    expect([replica.inspect(), host.stored.size]).toEqual([{}, 0]);
    expect(host.events).toEqual([{ kind: 'handedOff', key: 'k' }]);
    completeOne();
    expect([replica.get('k'), host.stored.get('k')]).toEqual([recordOf(5), recordOf(5)]);
    expect(told).toEqual(['copy of k from n9']);
  });

  test('is missing for clients', () => {
    const { replica, ask, host } = started(ALIVE);
    replica.drop('k');
    expect(ask(requestOf('update', 9)).reason).toBe('no such key');
    expect(ask(requestOf('read', 9)).reason).toBe('no such key');
    expect(ask(requestOf('create', 9)).ok).toBe(true);
    expect(host.stored.get('k')).toEqual(recordOf(9));
  });

  test('is removed from memory and storage, which is recorded', () => {
    const { replica, host, settle } = started(ALIVE);
    expect(replica.drop('k')).toBe(true);
    settle();
    expect([replica.get('k'), host.stored.size]).toEqual([undefined, 0]);
    expect(host.events).toEqual([{ kind: 'handedOff', key: 'k' }]);
  });

  test('stays while a write of it is in progress', () => {
    const { replica, settle } = started(ALIVE);
    replica.onCopy(OTHER, 'k', recordOf(9));
    expect(replica.drop('k')).toBe(false);
    settle();
    expect(replica.get('k')).toEqual(recordOf(9));
    expect(replica.drop('k')).toBe(true);
  });

  test('stays while the second of two writes is in progress', () => {
    const { replica, host, completeOne, settle } = started(ALIVE);
    replica.onCopy(OTHER, 'k', recordOf(8));
    replica.onRequest(COORDINATOR, requestOf('update', 9));
    completeOne();
    const dropped = replica.drop('k');
    settle();
    expect(host.stored.get('k')).toEqual(replica.get('k'));
    expect(dropped).toBe(false);
  });
});

describe('after a restart', () => {
  test('a replica ignores all requests until storage is recovered', () => {
    const { replica, host, start, settle, told } = setUp(ALIVE);
    start();
    replica.onRequest(COORDINATOR, requestOf('read', 9));
    replica.onRequest(COORDINATOR, requestOf('create', 9));
    replica.onCopy(OTHER, 'k', recordOf(9));
    expect([host.take(), host.events, told, host.submitted.length]).toEqual([[], [], [], 1]);
    settle();
    expect(told).toEqual(['recovered']);
    expect(host.take()).toEqual([]);
  });

  test('a replica has every acknowledged record, including tombstones', () => {
    const stored = [...ALIVE, ['gone', recordOf(3, true)]] as const;
    const { replica, ask } = started(stored);
    expect(Object.keys(replica.inspect()).filter((key) => replica.get(key))).toEqual(['k', 'gone']);
    expect(replica.inspect()).toEqual(Object.fromEntries(stored));
    expect(ask(requestOf('read', 9)).found).toEqual([recordOf(5)]);
  });

  test.each([
    ['create', []],
    ['update', ALIVE],
    ['delete', ALIVE],
  ] as const)(
    'a replica acknowledges a retried %s that it had already stored',
    (operation, before) => {
      const { replica, host, settle } = started(before);
      const request = requestOf(operation, 9);
      replica.onRequest(COORDINATOR, request);
      settle();
      const again = started([...host.stored]);
      expect(again.ask(request)).toMatchObject({ ok: true, found: [{ version: at(9) }] });
    },
  );

  test('a replica applies a retried write that never reached its disk', () => {
    const { replica, host } = started();
    const request = requestOf('create', 9);
    replica.onRequest(COORDINATOR, request);
    host.restart();
    const again = started([...host.stored]);
    expect(again.ask(request).ok).toBe(true);
  });
});

describe('a put', () => {
  test.each([
    ['nothing', [], []],
    ['a value', ALIVE, [recordOf(5)]],
    ['a tombstone', DELETED, [recordOf(5, true)]],
    ['an expired value', [['k', EXPIRED]], [EXPIRED]],
  ] as const)('reports the record that it replaced: %s', (_, stored, replaced) => {
    const { ask, host } = started(stored);
    host.now = 7;
    const request = requestOf('put', 9);
    const reply = ask(request);
    expect(reply.replaced).toEqual(replaced);
    expect(ask(request)).toEqual(reply);
  });

  test('reports a write that was still in flight as replaced', () => {
    const { replica, host, settle } = started();
    replica.onRequest(COORDINATOR, requestOf('put', 8));
    replica.onRequest(COORDINATOR, requestOf('put', 9));
    settle();
    const replies = host.take().map(({ message }) => message as ReplicaReply);
    expect(replies.map(({ replaced }) => replaced)).toEqual([[], [recordOf(8)]]);
  });

  test('is the only operation that reports the replaced record', () => {
    const { ask } = started(ALIVE);
    expect(ask(requestOf('update', 9)).replaced).toBeUndefined();
    expect(ask(requestOf('delete', 9)).replaced).toBeUndefined();
  });

  test('omits the replaced record if tellsReplaced is false', () => {
    const { ask } = started(ALIVE, { reportsReplaced: false });
    expect(ask(requestOf('put', 9))).toMatchObject({ ok: true, replaced: undefined });
  });
});

describe('a value with a TTL', () => {
  const expiring = (timestamp: number, expiresAt: number) => ({
    ...recordOf(timestamp),
    expiresAt,
  });
  const options = (expiresAt: number) => ({ options: { expiresAt, home: 0, ring: 0 } });

  test('becomes a tombstone with the same version when it expires', () => {
    const { host, replica, ask, passUntil } = started();
    ask(requestOf('create', 3, options(20)));
    expect(replica.get('k')).toEqual(expiring(3, 20));
    host.now = 19;
    expect(ask(requestOf('read', 9))).toMatchObject({ ok: true });
    host.now = 20;
    expect(ask(requestOf('read', 9))).toMatchObject({ ok: false, reason: 'no such key' });
    expect(host.recorded<StoreServedEvent>('served').at(-1)!.value).toBe('');
    passUntil(20);
    expect(replica.get('k')).toEqual(recordOf(3, true));
    expect(host.stored.get('k')).toEqual(replica.get('k'));
    expect(host.timers).toEqual([]);
  });

  test('is missing for writes once expired, even before its timer fires', () => {
    const { host, ask } = started([['k', expiring(5, 20)]]);
    host.now = 20;
    expect(ask(requestOf('update', 9)).reason).toBe('no such key');
    expect(ask(requestOf('delete', 9)).reason).toBe('no such key');
    expect(ask(requestOf('create', 9)).ok).toBe(true);
  });

  test('does not affect a later write when it expires, locally or on another replica', () => {
    const { replica, settle, passUntil } = started([['k', expiring(5, 20)]]);
    replica.onCopy(OTHER, 'k', recordOf(6));
    settle();
    passUntil(50);
    expect(replica.get('k')).toEqual(recordOf(6));
    replica.onCopy(OTHER, 'k', recordOf(5, true));
    settle();
    expect(replica.get('k')).toEqual(recordOf(6));
  });

  test('expires after a restart if the replica was down at its expiry time', () => {
    const { host, replica, start, settle, passUntil } = setUp([['k', expiring(5, 20)]]);
    host.now = 70;
    start();
    settle();
    passUntil(70);
    expect(replica.get('k')).toEqual(recordOf(5, true));
  });

  test('is purged after the grace period, counted from the write', () => {
    const { host, replica, passUntil } = started([['k', expiring(5, 20)]], { graceTicks: 25 });
    passUntil(20);
    passUntil(29);
    expect(replica.get('k')?.deleted).toBe(true);
    passUntil(30);
    expect([replica.get('k'), host.stored.size, host.timers]).toEqual([undefined, 0, []]);
    expect(host.recorded('purged')).toEqual([{ kind: 'purged', key: 'k', version: at(5) }]);
  });
});

test('a value that outlives its grace period is purged as soon as it expires', () => {
  const expiring = { ...recordOf(5), expiresAt: 20 };
  const { replica, passUntil } = started([['k', expiring]], { graceTicks: 10 });
  passUntil(19);
  expect(replica.get('k')).toEqual(expiring);
  passUntil(20);
  expect(replica.get('k')?.deleted).toBe(true);
  passUntil(20);
  expect(replica.get('k')).toBeUndefined();
});

describe('a tombstone whose grace period has ended', () => {
  test('is purged', () => {
    const { host, replica, settle, passUntil } = started([], { graceTicks: 10 });
    host.now = 5;
    replica.onCopy(OTHER, 'k', recordOf(5, true));
    settle();
    passUntil(14);
    expect(replica.get('k')).toEqual(recordOf(5, true));
    passUntil(15);
    expect([replica.get('k'), host.stored.size]).toEqual([undefined, 0]);
    replica.onCopy(OTHER, 'k', recordOf(6));
    settle();
    expect(replica.get('k')).toEqual(recordOf(6));
  });

  test('is returned to reads until storage has removed it', () => {
    const { host, replica, settle, ask } = started(DELETED, { graceTicks: 10 });
    host.now = 15;
    for (const { kind, data } of host.dueTimers('store')) fireTimer(kind, data);
    expect(replica.get('k')).toBeUndefined();
    replica.onRequest(COORDINATOR, requestOf('read', 0));
    expect(host.take()).toMatchObject([{ message: { ok: false, found: [recordOf(5, true)] } }]);
    settle();
    expect(ask(requestOf('read', 0))).toMatchObject({ found: [], replaced: [recordOf(5, true)] });
  });

  test('stays while something newer is being stored', () => {
    const { host, replica, settle, passUntil } = started(DELETED, { graceTicks: 10 });
    host.now = 15;
    replica.onRequest(COORDINATOR, requestOf('create', 12));
    for (const { kind, data } of host.dueTimers('store')) fireTimer(kind, data);
    settle();
    passUntil(100);
    expect(replica.get('k')).toEqual(recordOf(12));
  });

  test('is purged right after a restart', () => {
    const { host, replica, start, settle, passUntil } = setUp(DELETED, { graceTicks: 10 });
    host.now = 70;
    start();
    settle();
    expect(replica.get('k')).toEqual(recordOf(5, true));
    passUntil(70);
    expect([replica.get('k'), host.stored.size]).toEqual([undefined, 0]);
  });
});

describe('unsafe settings that demonstrate anomalies', () => {
  const twin = (storageId: number): StoredRecord => ({
    version: { timestamp: 5, storageId, counter: 1 },
    deleted: false,
    value: `by ${storageId}`,
  });

  test.each([
    ['actor', [1, 2], 'by 2'],
    ['actor', [2, 1], 'by 2'],
    ['arrival', [1, 2], 'by 2'],
    ['arrival', [2, 1], 'by 1'],
  ] as const)('ties broken by %s, with writes in the order %j', (ties, order, value) => {
    const { replica, settle } = started([], { ties });
    for (const each of order) replica.onCopy(OTHER, 'k', twin(each));
    settle();
    expect(replica.get('k')?.value).toBe(value);
  });

  test('ties broken by arrival still ignore an older timestamp', () => {
    const { replica, settle } = started(ALIVE, { ties: 'arrival' });
    replica.onCopy(OTHER, 'k', recordOf(4));
    settle();
    expect(replica.get('k')).toEqual(recordOf(5));
  });

  test('without dedupe a retried request is a new write', () => {
    const { ask, replica } = started(ALIVE, { dedupe: false });
    const request = requestOf('update', 6);
    ask(request);
    ask(requestOf('update', 7));
    ask({ ...request, version: at(8) });
    expect(replica.get('k')).toEqual({ ...recordOf(6), version: at(8) });
  });
});

describe('with a hybrid clock', () => {
  test('a stale write is rejected with the stored version', () => {
    const { ask, replica, host } = started(ALIVE, { clock: 'hybrid' });
    const request = requestOf('update', 4);
    const refusal = { ok: false, reason: 'stale', found: [{ ...recordOf(5), value: '' }] };
    expect(ask(request)).toMatchObject(refusal);
    expect(replica.get('k')).toEqual(recordOf(5));
    expect(host.recorded('served')).toMatchObject([{ outcome: 'fail', reason: 'stale' }]);
    // With a newer version the same request is applied, and its reply is cached.
    const again = { ...request, version: at(6) };
    expect(ask(again)).toMatchObject({ ok: true, found: [{ version: at(6) }] });
    expect(ask({ ...request, version: at(7) })).toMatchObject({ found: [{ version: at(6) }] });
  });

  test.each(['put', 'delete'] as const)('a stale %s is rejected', (operation) => {
    const { ask } = started(ALIVE, { clock: 'hybrid' });
    expect(ask(requestOf(operation, 4)).reason).toBe('stale');
    expect(ask(requestOf(operation, 5)).ok).toBe(true);
  });

  test('a write older than the grace period is rejected, because a newer tombstone may be purged', () => {
    const { ask, host } = started([], { clock: 'hybrid', graceTicks: 10 });
    host.now = 15;
    expect(ask(requestOf('create', 5))).toMatchObject({ reason: 'stale', found: [] });
    expect(ask(requestOf('create', 6)).ok).toBe(true);
  });

  test('a create that is older than the tombstone is rejected', () => {
    const { ask } = started(DELETED, { clock: 'hybrid' });
    expect(ask(requestOf('create', 4)).reason).toBe('stale');
    expect(ask(requestOf('create', 6)).ok).toBe(true);
  });
});

describe('merges', () => {
  /** A version that is generated often, so that duplicates occur. */
  const often = fc.record({
    timestamp: fc.constant(2),
    storageId: fc.constant(2),
    counter: fc.constant(1),
  });
  const arrival = fc.record({
    version: fc.oneof(closeVersion, often),
    as: fc.constantFrom('copy', 'put', 'delete', 'tombstone'),
    isTwice: fc.boolean(),
  });
  const arrivals = fc.array(arrival, { minLength: 1, maxLength: 8 });
  const recordFor = ({ version, as }: { version: Version; as: string }): StoredRecord => {
    // The version determines the record: an even counter deletes, and a nonzero storage id adds a
    // TTL.
    const deleted = version.counter % 2 === 0;
    const record = { version, deleted, value: deleted ? '' : JSON.stringify(version) };
    if (deleted || version.storageId === 0) return record;
    const expiring = { ...record, expiresAt: 100 + version.timestamp };
    return as === 'tombstone' ? { ...expiring, deleted: true, value: '' } : expiring;
  };

  /** Applies the writes and returns the final record. Asserts that the version never decreases. */
  function merged(all: readonly { version: Version; as: string; isTwice: boolean }[], end: number) {
    const { replica, host, settle, passUntil } = started();
    let before: StoredRecord | undefined;
    for (const each of all) {
      const record = recordFor(each);
      const operation = record.deleted ? 'delete' : 'put';
      const { expiresAt = 0 } = record;
      for (let times = each.isTwice ? 2 : 1; times > 0; times--) {
        if (each.as === 'copy' || each.as === 'tombstone') replica.onCopy(OTHER, 'k', record);
        else {
          const more = { version: record.version, value: record.value };
          const options = { expiresAt, home: 0, ring: 0 };
          replica.onRequest(COORDINATOR, requestOf(operation, 0, { ...more, options }));
        }
        if (times === 1) settle();
      }
      const now = replica.get('k');
      if (before !== undefined) {
        expect(compareVersions(now!.version, before.version)).toBeGreaterThanOrEqual(0);
      }
      before = now;
    }
    passUntil(end);
    expect(host.stored.get('k')).toEqual(replica.get('k'));
    return replica.get('k');
  }

  test('of copies and writes are commutative, idempotent and monotonic', async () => {
    const two = arrivals.chain((all) => {
      // A delete of a missing key is rejected, so deliver deletes as copies.
      const safe = all.map((each) => ({
        ...each,
        as: each.version.counter % 2 === 0 ? 'copy' : each.as,
      }));
      const shuffled = fc.shuffledSubarray(safe, { minLength: safe.length });
      return fc.tuple(fc.constant(safe), shuffled, fc.constantFrom(0, 101, 200));
    });
    await fc.assert(
      fc.property(two, ([one, other, end]) => {
        expect(merged(one, end)).toEqual(merged(other, end));
      }),
      { seed: 4, numRuns: scaledTrials(500) },
    );
  });

  test('never decrease a version, even if deletes are rejected', async () => {
    await fc.assert(
      fc.property(arrivals, (all) => {
        merged(all, 200);
      }),
      { seed: 5, numRuns: scaledTrials(300) },
    );
  });
});

describe('afterWrites()', () => {
  test('calls back immediately if no write is in flight', () => {
    const { replica } = started();
    let isOver = false;
    replica.afterWrites(() => (isOver = true));
    expect(isOver).toBe(true);
  });

  test('waits for the writes in flight, but not for later ones', () => {
    const { replica, completeOne } = started();
    const ends: string[] = [];
    replica.onRequest(COORDINATOR, requestOf('put', 1));
    replica.onCopy(OTHER, 'other', recordOf(1));
    replica.afterWrites(() => ends.push('two'));
    replica.onRequest(COORDINATOR, requestOf('put', 2, { key: 'third' }));
    completeOne();
    expect(ends).toEqual([]);
    completeOne();
    expect(ends).toEqual(['two']);
  });

  test('also waits for an older write that is applied after a full disk rejects a newer one', () => {
    const { host, replica, completeOne } = started();
    const ends: string[] = [];
    replica.onCopy(OTHER, 'k', recordOf(2));
    replica.onCopy(OTHER, 'k', recordOf(1));
    replica.afterWrites(() => ends.push(replica.get('k')!.value));
    host.files.isFull = true;
    completeOne();
    host.files.isFull = false;
    expect(ends).toEqual([]);
    completeOne();
    expect(ends).toEqual(['of 1']);
  });
});

test('an attempt that arrives with its own record while another is stored gets its own reply', () => {
  const { host, replica, start, settle } = setUp();
  start();
  settle();
  const first = requestOf('put', 1);
  const carrying = (record: StoredRecord) => ({
    ...first,
    options: { expiresAt: NO_EXPIRY, home: 0, ring: 0, record },
  });
  const send = jest.spyOn(host, 'send');
  replica.onRequest(COORDINATOR, carrying(recordOf(1)));
  replica.onRequest(OTHER, carrying(recordOf(2)));
  settle();
  const replies = send.mock.calls.map(([to, reply]) => [
    to,
    (reply as ReplicaReply).found[0]!.version,
  ]);
  expect(replies).toEqual([
    [COORDINATOR, at(1)],
    [OTHER, at(2)],
  ]);
});
