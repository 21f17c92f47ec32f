import { CacheCoherent } from '../../../../src/analysis/checks/store/cache-coherent';
import { CacheMeasureCollector } from '../../../../src/analysis/measures/cache-measures';
import { clientAddress } from '../../../../src/host/base/address';
import { type EventSink, type EventName, createView } from '../../../../src/host/base/events';
import { NO_VERSION } from '../../../../src/hash-table/data/record';
import { problemsIn, scenarioOf } from '../../../support/yaml-files';

const TTL = 1;
const INVALIDATE = 2;
const VALIDATE = 3;
const WRITER = 4;
const FILE = `duration: 60s
cluster: { nodes: 3, preset: production }
workload: { clients: 4, libraryClients: 3, thinkTime: 1s, cache: { policy: mixed, ttl: 5s } }`;
const SCENARIO = scenarioOf(FILE);

/** A history of one key, in which `old` is written at tick 1 unless a test says otherwise. */
class History {
  readonly check = new CacheCoherent(SCENARIO);
  readonly measures = CacheMeasureCollector.of(SCENARIO)!;
  private id = 0;

  constructor(ttlTicks = 0) {
    this.operation(1, WRITER, 'put', 'old', { options: { ttlTicks } });
  }

  emit(time: number, node: number, kind: string, fields: object = {}): this {
    const event = { id: ++this.id, time, node, kind, data: { kind, key: 'k', ...fields } };
    for (const sink of [this.check, this.measures] as EventSink[])
      if (sink.kinds.includes(kind as EventName)) sink.on(createView(event));
    return this;
  }

  operation(time: number, client: number, operation: string, value: string, more = {}): this {
    const fields = { client, request: this.id, operation, value, outcome: 'ok', ...more };
    const node = clientAddress(client);
    this.emit(time, node, 'asked', fields);
    if ('isHit' in more) this.emit(time, node, 'cacheRead', { result: 'hit' });
    return this.emit(time, node, 'answered', fields);
  }

  fill(time: number): this {
    const fields = { from: 1, version: { ...NO_VERSION, timestamp: 1 } };
    return this.emit(time, clientAddress(INVALIDATE), 'cacheFilled', fields);
  }

  storeNewer(time: number): this {
    return this.emit(time, 1, 'served', { version: { ...NO_VERSION, timestamp: 2 } });
  }

  invalidate(time: number): this {
    return this.emit(time, clientAddress(INVALIDATE), 'cacheInvalidated', { from: 1 });
  }

  hit(time: number): string {
    return this.read(time, INVALIDATE, { isHit: true });
  }

  /** Reads `old`, and returns the check's verdict so far. */
  read(time: number, client: number, more = {}): string {
    const { verdict, reason } = this.operation(time, client, 'read', 'old', more).check.verdict();
    return verdict === 'pass' ? verdict : reason;
  }
}

test.each([
  ['ttl', TTL, 5_000],
  ['invalidate', INVALIDATE, 5_000],
])('%s bounds staleness from the first superseding write', (_policy, client, ticks) => {
  const history = new History().operation(10, WRITER, 'put', 'new');
  history.operation(20, WRITER, 'delete', '');
  expect(history.read(10 + ticks, client)).toBe('pass');
  expect(history.read(11 + ticks, client)).toMatch('"old" although it was superseded at 10 ms');
});

test('validate allows no staleness, even within a tick', () => {
  const history = new History().operation(10, WRITER, 'put', 'new');
  expect(history.read(10, VALIDATE)).toMatch('superseded at 10 ms');
});

test("a node's slow clock does not extend a client's TTL", () => {
  const slow = (host: number) =>
    new History()
      .emit(2, host, 'changed', { fault: 'clock', driftPpm: -500000 })
      .operation(10, WRITER, 'put', 'new');
  expect(slow(clientAddress(TTL)).read(6_000, TTL)).toBe('pass');
  expect(slow(1).read(6_000, TTL)).toMatch('superseded');
});

test('an increment with an unknown outcome explains only its own sum', () => {
  const history = new History().operation(2, WRITER, 'put', '3').operation(3, WRITER, 'put', '7');
  history.operation(4, WRITER, 'increment', '1', { outcome: 'unknown' });
  expect(history.read(20, VALIDATE, { value: '8' })).toBe('pass');
  expect(history.read(20, VALIDATE, { value: '3' })).toMatch('superseded');
});

test('a value is still known to be stale after hundreds of later writes', () => {
  const history = new History();
  for (let i = 0; i < 300; i++) history.operation(10 + i, WRITER, 'put', String(i));
  expect(history.read(5_000, TTL)).toBe('pass');
  expect(history.read(5_011, TTL)).toMatch('superseded');
});

test('a write with an unknown outcome supersedes nothing', () => {
  const history = new History().operation(10, WRITER, 'put', 'new', { outcome: 'unknown' });
  expect(history.read(9_000, VALIDATE)).toBe('pass');
});

test("a read must reflect its client's own writes", () => {
  const history = new History().operation(10, TTL, 'put', 'new');
  expect(history.read(11, TTL)).toMatch("instead of the client's own write");
});

test('a value is neither returned after its expiry nor missing before it', () => {
  const missing = { outcome: 'fail', reason: 'no such key' };
  expect(new History(100).read(101, TTL)).toBe('pass');
  expect(new History(100).read(102, TTL)).toMatch('after its expiry');
  expect(new History(100).read(101, VALIDATE, missing)).toBe('pass');
  expect(new History(100).read(100, VALIDATE, missing)).toMatch('returned nothing');
});

test('an outdated entry must not outlive its lease', () => {
  expect(new History().fill(5).storeNewer(10).hit(3_010)).toBe('pass');
  expect(new History().fill(5).storeNewer(10).hit(3_011)).toMatch('the lease had ended');
  expect(new History().fill(5).emit(10, 1, 'crashed').hit(3_011)).toMatch('n1 went down');
});

test('an outdated entry must not outlive its invalidation, even one that overtook the reply', () => {
  const problem = 'n1 stored a newer version at 10 ms and invalidated the key';
  expect(new History().fill(5).storeNewer(10).invalidate(11).hit(12)).toMatch(problem);
  expect(new History().storeNewer(10).invalidate(11).fill(12).hit(13)).toMatch(problem);
  expect(new History().invalidate(4).fill(5).storeNewer(10).hit(12)).toBe('pass');
});

test('the measures count the stale reads of library clients and their age', () => {
  const history = new History().fill(2);
  history.hit(5);
  history.operation(10, WRITER, 'put', 'new');
  for (const client of [TTL, INVALIDATE, WRITER]) history.read(10 + 100 * client, client);
  expect(history.measures.finish()).toMatchObject({
    reads: 3,
    hits: 1,
    staleReads: 2,
    staleTicks: { mean: 150, max: 200 },
  });
});

test('a cache needs library clients and single values', () => {
  expect(
    problemsIn(FILE.replace('production', 'production, replication: { clock: vector }')),
  ).toEqual([expect.stringContaining('workload.cache: cannot be combined with `clock: vector`')]);
  expect(problemsIn(FILE.replace('libraryClients: 3, ', ''))).toEqual([
    expect.stringContaining('workload.cache: needs `libraryClients`'),
  ]);
});
