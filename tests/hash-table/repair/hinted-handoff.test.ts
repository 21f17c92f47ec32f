import { ADDRESS_MAX } from '../../../src/host/base/address';
import { HintedHandoff } from '../../../src/hash-table/repair/hinted-handoff';
import { RecordExchange } from '../../../src/hash-table/repair/record-exchange';
import { SystemRecords } from '../../../src/hash-table/storage/system-records';
import { KEY_BYTES_MAX, SYSTEM_KEY_EXTRA_BYTES } from '../../../src/hash-table/data/record';
import type { StoredRecord } from '../../../src/host/stored-record';
import type {
  OperationName,
  ReplicaRequest,
  StabilizationMessage,
} from '../../../src/hash-table/messages/store-messages';
import { MemoryStorage } from '../../../src/hash-table/storage/memory-storage';
import { utf8Length } from '../../../src/host/base/utf8';
import { fireTimer } from '../../../src/host/timer';
import { completeDisk, FakeHost } from '../../host/support/fake-host';
import { answerProbes, IDLE_REPLICA } from '../support/answer-probes';

const HOME = 9;
const COORDINATOR = 8;
const RETRY = 5;
const WINDOW = 100;
const GRACE = 200;

function recordOf(timestamp: number, expiresAt?: number): StoredRecord {
  const version = { timestamp, storageId: 1, counter: 1 };
  const record = { version, deleted: false, value: `of ${timestamp}` };
  return expiresAt === undefined ? record : { ...record, expiresAt };
}

function setUp(
  host = new FakeHost(1),
  more: { readonly graceTicks?: number; readonly maxMemoryBytes?: number } = {},
) {
  const up = new Set<number>();
  const retired = new Set<number>();
  const records: string[] = [];
  const storage = new MemoryStorage(host, {
    loaded: (stored) => {
      for (const [name, record] of stored) if (!hints.onRecovered(name, record)) records.push(name);
    },
    recovered: () => undefined,
    done: (token, ok) => {
      side.onDone(token, ok);
    },
  });
  const options = { windowTicks: WINDOW, countTowardW: false, ...more };
  const side = new SystemRecords(storage);
  const exchange = new RecordExchange(host, { offerRetryTicks: RETRY }, IDLE_REPLICA);
  const hints: HintedHandoff = new HintedHandoff(host, options, RETRY, side, exchange, {
    isPostponed: () => false,
    isUp: (node) => up.has(node),
    isOwner: (node) => !retired.has(node),
  });
  const settle = () => {
    completeDisk(host, storage);
  };
  const passUntil = (tick: number) => {
    for (; host.now < tick; host.now++) {
      for (const { kind } of host.dueTimers('store')) fireTimer(kind, 0);
      settle();
    }
  };
  /** The copies that were sent, as `k of 5 to n9`. */
  const copies = () => {
    return host.take().map(({ to, message }) => {
      expect(message.kind).toBe('copy');
      const { key, record } = message as Extract<StabilizationMessage, { kind: 'copy' }>;
      return `${key} ${record.value} to n${to}`;
    });
  };
  const told = () => host.events.splice(0).map(({ kind }) => kind);
  const keep = (timestamp: number, key = 'k') => {
    hints.onMissed(HOME, key, recordOf(timestamp));
    settle();
  };
  const held = (timestamp: number, key = 'k') => {
    const entries = [{ key, version: recordOf(timestamp).version }];
    exchange.senderTo(HOME).onHeld(entries);
    hints.onHeld(HOME, entries);
    settle();
  };
  storage.recover();
  settle();
  /** The keys of the current hints. */
  const kept = () => (hints.inspect() as { keys: string[] }[]).flatMap(({ keys }) => keys);
  const of = { exchange, host, hints, side, up, retired, records };
  return { ...of, settle, passUntil, copies, told, keep, held, kept };
}

describe('a hint', () => {
  test('that is delivered before it is persisted is not reported as stored', () => {
    const { hints, settle, told } = setUp();
    hints.onMissed(HOME, 'k', recordOf(5));
    hints.onHeld(HOME, [{ key: 'k', version: recordOf(5).version }]);
    settle();
    expect(told()).toEqual(['hintDelivered']);
  });

  test('is reported once it is persisted, and is not sent while the replica is down', () => {
    const { host, hints, settle, passUntil, copies, told } = setUp();
    hints.onMissed(HOME, 'k', recordOf(5));
    expect(told()).toEqual([]);
    settle();
    expect(host.events).toEqual([
      { kind: 'hinted', key: 'k', home: HOME, version: recordOf(5).version },
    ]);
    passUntil(50);
    expect(copies()).toEqual([]);
    expect(hints.inspect()).toEqual([{ home: HOME, keys: ['k'] }]);
  });

  test('is sent when its replica returns, and resent until it is acknowledged', () => {
    const { host, hints, up, passUntil, copies, told, keep, held } = setUp();
    keep(5);
    up.add(HOME);
    hints.onUp(HOME);
    expect(copies()).toEqual(['k of 5 to n9']);
    passUntil(12);
    expect(copies()).toEqual(['k of 5 to n9', 'k of 5 to n9']);
    told();
    held(4);
    hints.onHeld(7, [{ key: 'k', version: recordOf(5).version }]);
    expect(told()).toEqual([]);
    held(5);
    expect(told()).toEqual(['hintDelivered']);
    expect([host.stored.size, hints.inspect()]).toEqual([0, []]);
    passUntil(50);
    expect([copies(), host.timers]).toEqual([[], []]);
  });

  test('keeps the newest version, regardless of arrival order', () => {
    for (const order of [
      [5, 7, 6],
      [7, 5, 6],
    ]) {
      const { host, hints, copies, keep, held } = setUp();
      for (const timestamp of order) keep(timestamp);
      expect([...host.stored.values()]).toEqual([recordOf(7)]);
      hints.onUp(HOME);
      expect(copies()).toEqual(['k of 7 to n9']);
      held(9);
      expect(hints.inspect()).toEqual([]);
    }
  });

  test('is created only within the hint window, but is kept afterward', () => {
    const { host, hints, up, passUntil, copies, keep, kept } = setUp();
    up.add(HOME);
    passUntil(500);
    up.delete(HOME);
    hints.onDown(HOME);
    passUntil(500 + WINDOW);
    // Removal follows suspicion. The second notification must not restart the window.
    hints.onDown(HOME);
    keep(1, 'early');
    passUntil(501 + WINDOW);
    keep(1, 'late');
    expect(kept()).toEqual(['early']);
    // No timer runs while the replica is down.
    expect(host.timers).toEqual([]);
    passUntil(100_000);
    up.add(HOME);
    hints.onUp(HOME);
    expect(copies()).toEqual(['early of 1 to n9']);
    keep(2, 'late');
    expect(kept()).toEqual(['early', 'late']);
  });

  test('for a replica that was never up has its window counted from startup', () => {
    const host = new FakeHost(1);
    host.now = 50;
    const { passUntil, keep, kept } = setUp(host);
    passUntil(50 + WINDOW);
    keep(1, 'early');
    passUntil(51 + WINDOW);
    keep(1, 'late');
    expect(kept()).toEqual(['early']);
  });

  test('expires after the tombstone grace period, which is reported', () => {
    const { host, hints, up, passUntil, copies, told, keep, kept } = setUp(undefined, {
      graceTicks: GRACE,
    });
    passUntil(60);
    keep(40);
    keep(59, 'l');
    told();
    passUntil(39 + GRACE);
    hints.onUp(HOME);
    expect(copies()).toEqual(['k of 40 to n9', 'l of 59 to n9']);
    passUntil(40 + GRACE);
    up.add(HOME);
    hints.onUp(HOME);
    expect([copies(), kept()]).toEqual([['l of 59 to n9'], ['l']]);
    passUntil(62 + GRACE);
    expect(host.events).toEqual(
      ['k', 'l'].map((key) => ({ kind: 'hintExpired', key, home: HOME })),
    );
    expect([kept(), host.stored.size]).toEqual([[], 0]);
    passUntil(600);
    expect(host.timers).toEqual([]);
  });

  test('is dropped if its replica leaves the ring, and is not created afterward', () => {
    const { host, hints, retired, settle, told, keep, kept } = setUp();
    keep(5);
    hints.onRing();
    expect(kept()).toEqual(['k']);
    told();
    retired.add(HOME);
    hints.onRing();
    settle();
    expect([kept(), host.stored.size, told()]).toEqual([[], 0, ['hintExpired']]);
    keep(6);
    expect(kept()).toEqual([]);
  });

  test('survives a restart and is not loaded as a regular record', () => {
    const { host, keep } = setUp();
    const long = 'k'.repeat(KEY_BYTES_MAX);
    keep(5);
    keep(6, 'a key with spaces 7 ');
    keep(7, long);
    host.stored.set('9 k', recordOf(1));
    host.restart();
    const { hints, up, records, copies, held, told } = setUp(host);
    expect(records).toEqual(['9 k']);
    expect(hints.inspect()).toEqual([{ home: HOME, keys: ['k', 'a key with spaces 7 ', long] }]);
    told();
    up.add(HOME);
    hints.onUp(HOME);
    expect(copies()).toContain('a key with spaces 7  of 6 to n9');
    held(5);
    expect([...host.stored.keys()]).not.toContain('\u0000hint 9 k');
    expect(told()).toEqual(['hintDelivered']);
  });

  test('is not overwritten by an older hint loaded during recovery', () => {
    const { host, keep } = setUp();
    keep(5);
    host.restart();
    const again = setUp(host);
    again.keep(7);
    again.hints.onRecovered('\u0000hint 9 k', recordOf(5));
    again.hints.onUp(HOME);
    expect(again.copies()).toEqual(['k of 7 to n9']);
  });

  test('is discarded if the disk is full, and the previous hint is kept', () => {
    const { host, hints, side, told, copies, keep } = setUp();
    host.full = true;
    keep(5);
    expect([told(), hints.inspect(), host.stored.size]).toEqual([[], [], 0]);
    host.full = false;
    keep(5);
    hints.onMissed(HOME, 'k', recordOf(6));
    side.onDone(host.submitted.shift()!.token, false);
    hints.onUp(HOME);
    expect(copies()).toEqual(['k of 5 to n9']);
  });

  test.each([
    [[5, 6], [false, false], []],
    [[5, 6], [true, false], ['k of 5 to n9']],
    [[5, 5], [false, true], ['k of 5 to n9']],
  ])('is what the disk holds after the writes %j end as %j', (timestamps, results, expected) => {
    const { host, hints, side, copies } = setUp();
    for (const timestamp of timestamps) hints.onMissed(HOME, 'k', recordOf(timestamp));
    for (const ok of results) side.onDone(host.submitted.shift()!.token, ok);
    hints.onUp(HOME);
    expect(copies()).toEqual(expected);
  });

  test('stays deleted if it is delivered before its write fails', () => {
    const { host, hints, side, keep } = setUp();
    keep(5);
    hints.onMissed(HOME, 'k', recordOf(6));
    hints.onHeld(HOME, [{ key: 'k', version: recordOf(6).version }]);
    side.onDone(host.submitted.shift()!.token, false);
    expect(hints.inspect()).toEqual([]);
  });

  test('is not confused with unrelated keys', () => {
    const { hints } = setUp();
    expect(hints.onRecovered('hint 9 k', recordOf(1))).toBe(false);
  });
});

describe('many hints', () => {
  const KEYS = Array.from({ length: 2_500 }, (_, i) => `key ${i}`);

  test('are sent in batches, each after the previous one is acknowledged or lost', () => {
    const { exchange, host, hints, up, keep, passUntil } = setUp();
    for (const key of KEYS) keep(5, key);
    const given = () => {
      return host.take().map(({ message }) => (message as unknown as { key: string }).key);
    };
    up.add(HOME);
    hints.onUp(HOME);
    const first = given();
    expect(first).toHaveLength(1_000);
    const held = (keys: readonly string[]) => {
      const entries = keys.map((key) => ({ key, version: recordOf(5).version }));
      exchange.senderTo(HOME).onHeld(entries);
      hints.onHeld(HOME, entries);
    };
    held(first.slice(1));
    expect(given()).toEqual([]);
    held(first.slice(0, 1));
    const second = given();
    expect(second).toHaveLength(1_000);
    // The second batch is lost, and is sent again once a probe has passed it.
    passUntil(host.now + RETRY + 1);
    expect(new Set([...first, ...second, ...given()])).toEqual(new Set(KEYS));
    passUntil(host.now + RETRY + 1);
    answerProbes(host, exchange.backlog);
    expect(given()).not.toEqual([]);
  });

  test('expire in batches', () => {
    const { host, hints, retired, keep, kept } = setUp();
    for (const key of KEYS) keep(5, key);
    host.events.length = 0;
    retired.add(HOME);
    hints.onRing();
    const given = [host.recorded('hintExpired').length];
    for (let due = host.dueTimers('store'); due.length > 0; due = host.dueTimers('store')) {
      for (const { kind } of due) fireTimer(kind, 0);
      given.push(host.recorded('hintExpired').length);
    }
    expect(given).toEqual([1_000, 2_000, 2_500]);
    expect(kept()).toEqual([]);
  });
});

describe('a stand-in for a replica', () => {
  const requestOf = (operation: OperationName, timestamp = 5): ReplicaRequest => ({
    kind: 'replicaRequest',
    client: 1,
    request: timestamp,
    operation,
    key: 'k',
    value: operation === 'read' || operation === 'delete' ? '' : `of ${timestamp}`,
    version: recordOf(timestamp).version,
    replicas: [],
    options: { expiresAt: 0, home: HOME, ring: 0 },
  });
  const ask = ({ host, hints, settle }: ReturnType<typeof setUp>, request: ReplicaRequest) => {
    hints.onRequest(COORDINATOR, request);
    settle();
    const sent = host.take();
    expect(sent.map(({ to }) => to)).toEqual([COORDINATOR]);
    return sent[0]!.message;
  };

  test('persists a write before it replies, and returns it to reads', () => {
    const all = setUp();
    all.hints.onRequest(COORDINATOR, requestOf('update'));
    expect(all.host.take()).toEqual([]);
    all.settle();
    const made = { ...recordOf(5), value: '' };
    expect(all.host.take().map(({ message }) => message)).toEqual([
      { kind: 'replicaReply', client: 1, request: 5, ok: true, reason: '', found: [made] },
    ]);
    expect(ask(all, requestOf('read', 6))).toMatchObject({ ok: true, found: [recordOf(5)] });
    expect(ask(all, requestOf('delete', 7))).toMatchObject({ ok: true });
    expect(ask(all, requestOf('read', 8))).toMatchObject({
      ok: false,
      reason: 'no such key',
      found: [{ deleted: true, value: '' }],
    });
  });

  test('accepts writes even after the hint window has passed', () => {
    const all = setUp();
    all.passUntil(3 * WINDOW);
    expect(ask(all, requestOf('put'))).toMatchObject({ ok: true });
    expect(all.kept()).toEqual(['k']);
  });

  test('does not return a hint that it stores for a different replica', () => {
    const all = setUp();
    ask(all, requestOf('put'));
    const elsewhere = { ...requestOf('read', 6), options: { expiresAt: 0, home: 7, ring: 0 } };
    expect(ask(all, elsewhere)).toMatchObject({ ok: false, reason: 'no such key', found: [] });
  });

  test('does not return an expired value', () => {
    const all = setUp();
    const put = { ...requestOf('put'), options: { expiresAt: 30, home: HOME, ring: 0 } };
    ask(all, put);
    expect(ask(all, requestOf('read', 6))).toMatchObject({ ok: true });
    all.host.now = 30;
    expect(ask(all, requestOf('read', 7))).toMatchObject({ ok: false, reason: 'no such key' });
  });

  test('rejects a write if it has no memory for hints', () => {
    const all = setUp(new FakeHost(1), { maxMemoryBytes: 1 });
    expect(ask(all, requestOf('put'))).toMatchObject({ ok: false, reason: 'out of memory' });
  });

  test('rejects a write if its disk is full', () => {
    const all = setUp();
    all.host.full = true;
    expect(ask(all, requestOf('put'))).toMatchObject({ ok: false, reason: 'full' });
    expect(all.hints.inspect()).toEqual([]);
  });
});

test('the storage key of a hint stays within the limit for system keys', () => {
  const { host, hints, settle } = setUp();
  const key = 'é'.repeat(KEY_BYTES_MAX / 2);
  hints.onMissed(ADDRESS_MAX, key, recordOf(5));
  settle();
  const [name] = host.stored.keys();
  expect(utf8Length(name!) - KEY_BYTES_MAX).toBeLessThanOrEqual(SYSTEM_KEY_EXTRA_BYTES);
});
