import type { ClientWatch } from '../../../../src/hash-table/messages/cache-messages';
import {
  CACHE_DEFAULTS,
  type CacheOptions,
  PREFETCHES_MAX,
} from '../../../../src/node/client/cache/cache-options';
import { type CacheableResult, ReadCache } from '../../../../src/node/client/cache/read-cache';
import { LEASE_TICKS } from '../../../../src/node/client/cache/subscriptions';
import { stepResult } from '../../../../src/hash-table/messages/client-messages';
import type { ClientCall } from '../../../../src/node/client/cluster-client';
import { NO_VERSION } from '../../../../src/hash-table/data/record';
import { putCommand } from '../../../../src/hash-table/requests/command';

const NODE = 'n1:1';
const SESSION = 7;
const PUT: ClientCall = putCommand('k', 'new');

const terms = (session = SESSION, lifetimeTicks = 0) => ({ node: NODE, session, lifetimeTicks });

function found(value: string, timestamp = 1, more: Partial<CacheableResult> = {}): CacheableResult {
  const result = stepResult('ok', '', { value, version: { ...NO_VERSION, timestamp } });
  return { ...result, cache: terms(), ...more };
}

/** A cache whose calls and polls are answered by the test. */
class Fixture {
  now = 0;
  readonly cache: ReadCache;
  readonly calls: {
    readonly call: ClientCall;
    readonly done: (result: CacheableResult) => void;
  }[] = [];
  readonly polls: ClientWatch[] = [];
  readonly results: string[] = [];
  private requests = 0;

  constructor(policy: CacheOptions['policy'], options: Partial<CacheOptions> = {}) {
    this.cache = new ReadCache(
      {
        monotonicNow: () => this.now,
        nextRequest: () => ++this.requests,
        send: (_node, poll) => this.polls.push(poll),
      },
      { ...CACHE_DEFAULTS, ttlTicks: 10_000, policy, ...options },
      (_request, call, _timeout, done) => this.calls.push({ call, done }),
    );
  }

  write(): void {
    this.calls.push({ call: PUT, done: this.cache.beginWrite('k', () => undefined) });
  }

  /** Starts a read, and returns its value if the cache served it. */
  read(key = 'k'): string | undefined {
    const before = this.results.length;
    this.cache.read(++this.requests, key, 1_000, ({ outcome, value }) =>
      this.results.push(outcome === 'ok' ? value : outcome),
    );
    return this.results[before];
  }

  /** Answers a call in flight; by default, the oldest. */
  reply(result: CacheableResult, index = 0): void {
    this.calls.splice(index, 1)[0]!.done(result);
  }

  fill(key = 'k', result = found('old')): this {
    this.read(key);
    this.reply(result);
    return this;
  }

  answerPoll(keys: readonly string[], session = SESSION, { request } = this.polls.at(-1)!): void {
    const sequence = keys.length;
    const message = { kind: 'clientInvalidate', request, session, sequence, keys } as const;
    this.cache.subscriptions.onInvalidate(NODE, message);
  }

  get keysInFlight(): string[] {
    return this.calls.map(({ call }) => ('key' in call ? call.key : ''));
  }
}

describe.each(['ttl', 'invalidate'] as const)('%s', (policy) => {
  test.each([
    ['TTL', { ttlTicks: 100 }, {}],
    ["value's lifetime", {}, { expiresAt: 1, cache: terms(SESSION, 100) }],
  ])('counts the %s from the start of the read', (_name, options, reply) => {
    const f = new Fixture(policy, options);
    f.read();
    f.now = 60;
    f.reply(found('old', 1, reply));
    f.now = 99;
    expect(f.read()).toBe('old');
    f.now = 100;
    expect(f.read()).toBeUndefined();
  });

  test.each([
    ['before', 0],
    ['after', 1],
  ])('does not keep a read that overlaps its own write and ends %s it', (_name, first) => {
    const f = new Fixture(policy).fill();
    f.write();
    expect(f.read()).toBeUndefined();
    f.reply(first === 0 ? found('old') : stepResult('ok'), 1 - first);
    f.reply(first === 0 ? stepResult('ok') : found('old'));
    expect(f.read()).toBeUndefined();
  });

  test('does not replace an entry with the late reply to an earlier read', () => {
    const f = new Fixture(policy);
    f.read();
    f.read();
    f.reply(found('new', 2), 1);
    f.reply(found('old'));
    expect(f.read()).toBe('new');
  });

  test('caches a missing key, but not a failure', () => {
    const f = new Fixture(policy).fill('a', found('', 0, { outcome: 'missing' }));
    f.fill('b', stepResult('failed', 'no quorum'));
    expect([f.read('a'), f.read('b')]).toEqual(['missing', undefined]);
  });
});

test('evicts the least recently read entry', () => {
  const f = new Fixture('ttl', { maxEntries: 2 }).fill('a').fill('b');
  f.read('a');
  f.fill('c');
  expect([f.read('a'), f.read('b'), f.read('c')]).toEqual(['old', undefined, 'old']);
  expect(f.cache.stats()).toMatchObject({ hits: 3, misses: 4, evictions: 1, entries: 2, bytes: 8 });
});

describe('invalidate', () => {
  test('drops an invalidated key, and acknowledges it in the next poll', () => {
    const f = new Fixture('invalidate').fill('a').fill('b');
    f.answerPoll(['a']);
    expect([f.read('a'), f.read('b')]).toEqual([undefined, 'old']);
    expect(f.polls.map(({ acknowledged }) => acknowledged)).toEqual([0, 1]);
  });

  test('does not cache a reply that its invalidation overtook', () => {
    const f = new Fixture('invalidate').fill('other');
    f.read();
    f.answerPoll(['k']);
    f.reply(found('old'));
    expect(f.read()).toBeUndefined();
  });

  test('renews the lease from the time of the poll, and repeats a lost poll', () => {
    const f = new Fixture('invalidate').fill();
    f.now = 2_000;
    f.cache.subscriptions.onRound();
    f.now = 2_500;
    f.answerPoll([]);
    f.answerPoll([], SESSION, f.polls[0]);
    f.now = 2_000 + LEASE_TICKS - 1;
    expect(f.read()).toBe('old');
    f.now++;
    expect(f.read()).toBeUndefined();
  });

  test("drops a node's entries when their session ends or is replaced", () => {
    const ended = new Fixture('invalidate').fill();
    ended.answerPoll([], 0);
    const restarted = new Fixture('invalidate').fill();
    restarted.fill('other', found('old', 1, { cache: terms(SESSION + 1) }));
    expect([ended.read(), restarted.read()]).toEqual([undefined, undefined]);
  });

  test('does not cache a key that the node does not track', () => {
    const untracked = found('old', 1, { cache: terms(0) });
    expect(new Fixture('invalidate').fill('k', untracked).read()).toBeUndefined();
  });

  test('stops polling once all entries have timed out', () => {
    const f = new Fixture('invalidate').fill();
    f.now = 10_000;
    f.cache.subscriptions.onRound();
    f.answerPoll([]);
    expect(f.polls).toHaveLength(1);
  });
});

test('validate uses the cached value only if the reply confirms it, even after an eviction', () => {
  const f = new Fixture('validate', { maxEntries: 1 }).fill();
  f.read();
  expect(f.calls[0]!.call).toMatchObject({ cache: { known: { timestamp: 1 } } });
  f.read('other');
  f.reply(found('other'), 1);
  f.reply(found(''));
  f.fill('k', found('new', 2)).fill('k', found('', 2, { outcome: 'missing' }));
  expect(f.results).toEqual(['old', 'other', 'old', 'new', 'missing']);
  expect(f.cache.stats()).toMatchObject({ hits: 1, misses: 4 });
});

describe('prefetching', () => {
  test.each([
    ['k9', ['k10', 'k11']],
    ['7:page:009:body', ['7:page:010:body', '7:page:011:body']],
    ['none', []],
    ['9'.repeat(16), []],
    [`${'k'.repeat(1023)}9`, []],
  ])('sequential continues the last number (%#)', (key, next) => {
    const f = new Fixture('ttl', { prefetch: 'sequential', prefetchDepth: 2 });
    f.read(key);
    expect(f.keysInFlight).toEqual([key, ...next]);
  });

  test('successor follows the latest order of the keys', () => {
    const f = new Fixture('ttl', { prefetch: 'successor', ttlTicks: 1 });
    for (const key of ['a', 'x', 'a', 'b', 'c']) f.read(key);
    while (f.calls.length > 0) f.reply(found('old'));
    f.now++;
    f.read('a');
    expect(f.keysInFlight).toEqual(['a', 'b', 'c']);
  });

  test('limits the prefetches in flight, and counts the unused ones', () => {
    const f = new Fixture('ttl', { prefetch: 'sequential', prefetchDepth: 40 });
    for (const key of ['a1', 'b1', 'c1']) f.read(key);
    expect(f.calls).toHaveLength(3 + PREFETCHES_MAX);
    f.reply(found('old'), 1);
    expect([f.read('a2'), f.read('a2')]).toEqual(['old', 'old']);
    expect(f.cache.stats()).toMatchObject({ prefetches: 64, wastedPrefetches: 63 });
  });
});
