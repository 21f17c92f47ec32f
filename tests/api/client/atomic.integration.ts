/** The atomic operations of the client library, and the leader election example, on real nodes. */

import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { type Client, connect } from '../../../src/api/client';
import { failure } from '../../../src/hash-table/requests/command';
import { NO_VERSION } from '../../../src/hash-table/data/record';
import { ROOT } from '../../support/cli-program';
import { call, until } from '../../support/node-client';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';
import { Dispatcher } from '../../../src/hash-table/requests/dispatcher';

const nodes = new RealNodes();
const ttlMs = 100_000;
let address: string;
let client: Client;
let other: Client;

beforeAll(async () => {
  await nodes.startSettled(3);
  address = `${LOOPBACK}:${nodes.ports[0]}`;
  [client, other] = await Promise.all([connect(address), connect(address)]);
});

afterAll(async () => {
  client.close();
  other.close();
  await nodes.end();
});

test('compareAndSet tells a missing key from an empty one, and replaces the TTL', async () => {
  expect(await client.compareAndSet('k', '', 'a')).toBe(false);
  expect(await client.compareAndSet('k', undefined, '', { ttlMs })).toBe(true);
  expect(await call(nodes.ports[1]!, 'PTTL', 'k')).toBeGreaterThan(ttlMs / 2);
  expect(await client.compareAndSet('k', undefined, 'b')).toBe(false);
  expect(await client.compareAndSet('k', '', 'é')).toBe(true);
  expect([await other.get('k'), await call(nodes.ports[1]!, 'TTL', 'k')]).toEqual(['é', -1]);
});

test('compareAndSet takes two values of the maximum size', async () => {
  const old = Buffer.alloc(1 << 20, 0xff);
  const value = Buffer.alloc(1 << 20, 0xfe);
  await client.put('large', old);
  expect(await client.compareAndSet('large', old, value)).toBe(true);
  expect(value.equals((await other.getBytes('large'))!)).toBe(true);
});

test('an atomic write invalidates the read cache of its client', async () => {
  const cached = await connect(address, { cache: { policy: 'ttl', ttlMs } });
  const readTwice = async () => [await cached.get('cached'), await cached.get('cached')];
  try {
    await cached.put('cached', '1');
    expect(await readTwice()).toEqual(['1', '1']);
    await cached.increment('cached');
    expect(await readTwice()).toEqual(['2', '2']);
    // A failed comparison also drops the entry, so that a retry loop reads the current value.
    await other.put('cached', '3');
    expect(await cached.compareAndSet('cached', '2', '4')).toBe(false);
    expect(await readTwice()).toEqual(['3', '3']);
    expect(cached.cacheStats()).toMatchObject({ hits: 3, misses: 3 });
  } finally {
    cached.close();
  }
});

test('concurrent increments each get a different sum', async () => {
  const sums = await Promise.all(
    Array.from({ length: 300 }, (_, i) => (i % 2 === 0 ? client : other).increment('count')),
  );
  expect(new Set(sums).size).toBe(300);
  expect(await client.increment('count', -(2n ** 63n))).toBe(300n - 2n ** 63n);
});

test('invalid increments and locks change nothing', async () => {
  await client.put('text', 'x');
  await client.put('max', String(2n ** 63n - 1n));
  const rejections = [
    [() => client.increment('text'), 'NOT_AN_INTEGER', "the key's value"],
    [() => client.increment('max'), 'NOT_AN_INTEGER', 'the sum'],
    [() => client.increment('max', 0.5), 'INVALID_ARGUMENT', 'amount'],
    [() => client.increment('max', 2n ** 63n), 'INVALID_ARGUMENT', 'amount'],
    [() => client.compareAndSet('text', null as never, ''), 'INVALID_ARGUMENT', 'expected'],
    [() => client.lock('max', undefined as never), 'INVALID_ARGUMENT', 'ttlMs'],
    [() => client.lock('max', { ttlMs, waitMs: NaN }), 'INVALID_ARGUMENT', 'waitMs'],
    [() => client.lock('', { ttlMs }), 'INVALID_ARGUMENT', 'key'],
  ] as const;
  for (const [attempt, code, start] of rejections) {
    const message: unknown = expect.stringMatching(`^${start} `);
    await expect(attempt()).rejects.toMatchObject({ code, message, mayBeApplied: false });
  }
  expect(await client.increment('max', 0)).toBe(2n ** 63n - 1n);
});

test('a lock that has expired cannot affect its next holder, whose token is higher', async () => {
  const first = (await client.lock('lock', { ttlMs }))!;
  await call(nodes.ports[0]!, 'PEXPIRE', 'lock', '50');
  const second = (await other.lock('lock', { ttlMs, waitMs: Infinity }))!;
  expect(second.token).toBeGreaterThan(first.token);
  expect([await first.extend(), await first.release()]).toEqual([false, false]);
  expect(await other.lock('lock', { ttlMs, waitMs: 30 })).toBeUndefined();
  await call(nodes.ports[0]!, 'EXPIRE', 'lock', '40');
  expect(await second.extend()).toBe(true);
  expect(await call(nodes.ports[0]!, 'PTTL', 'lock')).toBeGreaterThan(ttlMs / 2);
  expect([await second.release(), await second.release()]).toEqual([true, false]);
});

test('a lock admits one holder at a time', async () => {
  const tokens: bigint[] = [];
  const work = async (own: Client) => {
    const lock = (await own.lock('mutex', { ttlMs, waitMs: Infinity }))!;
    tokens.push(lock.token);
    await own.put('guarded', `${(await own.get('guarded')) ?? ''}x`);
    await lock.release();
  };
  await Promise.all([client, other, client, other, client, other].map(work));
  expect(await client.get('guarded')).toBe('xxxxxx');
  expect(tokens.every((token, i) => token > (tokens[i - 1] ?? 0n))).toBe(true);
});

test('a signal ends the wait for a lock', async () => {
  await client.lock('held', { ttlMs });
  const waiting = other.lock('held', { ttlMs, waitMs: Infinity, signal: AbortSignal.timeout(50) });
  await expect(waiting).rejects.toMatchObject({ code: 'ABORTED' });
});

test('during a rolling upgrade, the library and Redis clients are told what to do', async () => {
  const change = jest.spyOn(Dispatcher.prototype, 'submit').mockImplementation((_, done) => {
    setImmediate(done, failure('fail', 'upgrade pending', NO_VERSION));
  });
  try {
    const message: unknown = expect.stringContaining('upgrade or remove the remaining nodes');
    await expect(client.increment('n')).rejects.toMatchObject({ code: 'UNSUPPORTED', message });
    await expect(call(nodes.ports[0]!, 'INCR', 'n')).rejects.toThrow(/^ERR .* remaining nodes/);
  } finally {
    change.mockRestore();
  }
});

test('in the example, a paused leader is replaced and steps down when it resumes', async () => {
  const candidates = new Set<ChildProcess>();
  let output = '';
  const start = (name: string) => {
    const program = join(ROOT, 'examples', 'leader-election.mjs');
    const candidate = spawn(process.execPath, [program, address, name]);
    candidate.stdout.on('data', (chunk) => (output += String(chunk)));
    candidates.add(candidate);
    return candidate;
  };
  const leaders = () => [...output.matchAll(/(\w+) is the leader, with token (\d+)/g)];
  try {
    const ann = start('ann');
    await until(() => leaders().length === 1);
    ann.kill('SIGSTOP');
    const bob = start('bob');
    await until(() => leaders().length === 2);
    ann.kill('SIGCONT');
    await until(() => output.includes('ann is no longer the leader'));
    bob.kill('SIGTERM');
    await until(() => bob.exitCode !== null && leaders().at(-1)![1] === 'ann');
    expect(bob.exitCode).toBe(0);
    const tokens = leaders().map((match) => BigInt(match[2]!));
    expect(tokens.every((token, i) => token > (tokens[i - 1] ?? 0n))).toBe(true);
  } finally {
    for (const candidate of candidates) candidate.kill('SIGKILL');
  }
});

test('extend rejects a bare number in place of its options', async () => {
  const lock = await client.lock('extended', { ttlMs });
  await expect(lock!.extend(5 as never)).rejects.toThrow('extend must be an object');
});
