import { RecordExchange } from '../../../src/hash-table/repair/record-exchange';
import type { Copy } from '../../../src/hash-table/repair/send-window';
import type { Replica } from '../../../src/hash-table/replica/replica';
import { fireTimer } from '../../../src/host/timer';
import { FakeHost } from '../../host/support/fake-host';
import { answerProbes, IDLE_REPLICA } from '../support/answer-probes';

const RETRY = 1000;
const version = { timestamp: 1, storageId: 1, counter: 1 };
const KEYS = Array.from({ length: 2000 }, (_, i) => `k${i}`);

/** By default, the first window holds four records, and one is too large for a plain retry. */
function setUp(valueBytes = 5_000, throttle: { streamThroughput?: number } = {}) {
  const host = new FakeHost(1);
  const record = { version, deleted: false, value: 'v'.repeat(valueBytes) };
  const { afterWrites } = IDLE_REPLICA as { afterWrites: unknown };
  const replica = { afterWrites, get: () => record, peek: () => record } as unknown as Replica;
  const exchange = new RecordExchange(host, { offerRetryTicks: RETRY, ...throttle }, replica);
  const sender = exchange.senderTo(2);
  const copies = () => host.take().map(({ message }) => (message as Copy).key);
  const acknowledge = (keys: readonly string[], after: number) => {
    host.now += after;
    sender.onHeld(keys.map((key) => ({ key, version })));
    return copies();
  };
  return { host, exchange, sender, copies, acknowledge };
}

test('the window grows with the rate of acknowledgments, up to its limit, and shrinks with it', () => {
  const { sender, copies, acknowledge } = setUp(100_000);
  sender.onWant(KEYS, undefined);
  let sent = copies();
  const sizes = [sent.length];
  for (const ticks of [50, 1, 5_000, 50_000]) {
    sent = acknowledge(sent, ticks);
    sizes.push(sent.length);
  }
  expect(sizes).toEqual([1, 10, 503, 51, 4]);
});

test.each([
  ['doubles with each round trip to a distant peer', 20 * RETRY, 0, [4, 8, 16, 33, 63, 63]],
  ['hardly grows if each record waits for the one before it', 0, 6 * RETRY, [4, 6, 6, 6, 6, 6]],
])('the first window %s', (_, latency, spacing, expected) => {
  const { host, sender, copies, acknowledge } = setUp();
  sender.onWant(KEYS, undefined);
  let sent = copies();
  const sizes = expected.map(() => {
    const { length } = sent;
    host.now += latency;
    sent = sent.flatMap((key) => acknowledge([key], spacing));
    return length;
  });
  expect(sizes).toEqual(expected);
});

test('a record in flight is sent again only once a probe has passed it', () => {
  const { host, exchange, sender, copies, acknowledge } = setUp();
  sender.onWant(['a', 'b'], undefined);
  expect(copies()).toEqual(['a', 'b']);
  host.now += RETRY;
  sender.onWant(['a', 'b'], undefined);
  const probes = host.take();
  expect(acknowledge(['a'], 1)).toEqual([]);
  host.sent.push(...probes);
  answerProbes(host, exchange.backlog);
  // The late acknowledgment shows that the link is slow, so the next record may still arrive.
  expect(copies()).toEqual([]);
  host.now += 3 * RETRY;
  sender.onWant(['b'], undefined);
  answerProbes(host, exchange.backlog);
  expect(copies()).toEqual(['b']);
});

test('a probe says nothing about the records that were sent after it', () => {
  const { host, exchange, sender, copies } = setUp();
  sender.onWant(['a'], undefined);
  host.now += RETRY;
  copies();
  sender.onWant(['a'], undefined);
  const probes = host.take();
  sender.onWant(['b'], undefined);
  sender.onWant(['b'], undefined);
  expect(copies()).toEqual(['b']);
  host.now += 10 * RETRY;
  host.sent.push(...probes);
  answerProbes(host, exchange.backlog);
  expect(copies()).toEqual(['a']);
});

test('requests from an earlier ring are not served', () => {
  const { exchange, sender, copies, acknowledge } = setUp();
  sender.onWant(KEYS, undefined);
  exchange.onNewRing();
  expect(acknowledge(copies(), 1)).toEqual([]);
});

test('a withheld record is sent when it is released, unless the ring has changed', () => {
  const host = new FakeHost(1);
  const replica = { get: () => ({ version, deleted: false, value: '' }) } as unknown as Replica;
  const exchange = new RecordExchange(host, { offerRetryTicks: RETRY }, replica);
  const resumes: (() => void)[] = [];
  exchange.withholds = (_, resume) => resumes.push(resume) <= 2;
  const sender = exchange.senderTo(2);
  sender.onWant(['a'], 7);
  exchange.onNewRing();
  sender.onWant(['b'], 8);
  expect(host.take()).toEqual([]);
  for (const resume of resumes.slice()) resume();
  expect(host.take()).toMatchObject([{ message: { key: 'b', generation: 8 } }]);
});

test('throttled peers take turns, and the answer to a probe waits for the records before it', () => {
  const { host, exchange, sender } = setUp(5_000, { streamThroughput: 50_000 });
  const log: string[] = [];
  sender.onWant(['a', 'b', 'c'], undefined);
  exchange.senderTo(3).onWant(['x', 'y'], undefined);
  sender.afterThrottle(() => log.push(`probe at ${Math.round(host.now / 100)}`));
  for (; host.now < RETRY; host.now++) {
    for (const { kind } of host.dueTimers('store')) fireTimer(kind, 0);
    for (const { message } of host.take())
      log.push(`${(message as Copy).key} at ${Math.round(host.now / 100)}`);
  }
  expect(log).toEqual(['a at 0', 'b at 1', 'x at 2', 'probe at 3', 'c at 3', 'y at 4']);
});
