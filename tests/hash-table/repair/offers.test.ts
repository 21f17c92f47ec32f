import type { KeyVersion } from '../../../src/hash-table/messages/store-messages';
import { RecordExchange } from '../../../src/hash-table/repair/record-exchange';
import { Offers } from '../../../src/hash-table/repair/offers';
import { fireTimer } from '../../../src/host/timer';
import { FakeHost } from '../../host/support/fake-host';
import { answerProbes, IDLE_REPLICA } from '../support/answer-probes';

const RETRY = 5;
const RECORD = { version: { timestamp: 1, storageId: 1, counter: 1 }, deleted: false, value: 'v' };

/** Creates `Offers` for a replica that has every key. */
function setUp() {
  const host = new FakeHost(1);
  host.maxMessageBytes = 1_000_000;
  const down = new Set<number>();
  const replica = Object.assign({ peek: () => RECORD }, IDLE_REPLICA);
  const exchange = new RecordExchange(host, { offerRetryTicks: RETRY }, replica);
  const offers = new Offers(host, RETRY, replica, exchange, (node) => !down.has(node));
  return {
    host,
    down,
    offers,
    exchange,
    /** The keys offered since the last call, as `k to n2`. */
    offered: () => {
      return host.take().flatMap(({ to, message }) => {
        const { entries } = message as unknown as { readonly entries: readonly KeyVersion[] };
        return entries.map(({ key }) => `${key} to n${to}`);
      });
    },
    /** Fires the timers that are due, and returns whether there were any. */
    fire: () => {
      const due = host.dueTimers('store');
      for (const { kind } of due) fireTimer(kind, 0);
      return due.length > 0;
    },
  };
}

test('offers go to live nodes that lack a key, and to down nodes once they return', () => {
  const { host, down, offers, offered, fire } = setUp();
  down.add(3);
  offers.set('a', [2, 3]);
  offers.set('b', [3]);
  offers.offerAll();
  expect(offered()).toEqual(['a to n2']);
  offers.set('a', [3]);
  for (; host.now < 4 * RETRY; host.now++) fire();
  expect([offered(), host.timers]).toEqual([[], []]);
  down.delete(3);
  offers.offerLater();
  host.now += RETRY;
  fire();
  expect(offered()).toEqual(['a to n3', 'b to n3']);
});

test('offers are sent in batches, with at most a few thousand unanswered', () => {
  const { host, offers, exchange, offered, fire } = setUp();
  const keys = Array.from({ length: 20_000 }, (_, i) => `key ${i}`);
  for (const key of keys) offers.set(key, [2]);
  const seen = new Set<string>();
  const sizes: number[] = [];
  const note = () => {
    const some = offered();
    sizes.push(some.length);
    for (const each of some) seen.add(each);
    return some.length;
  };
  offers.offerAll();
  note();
  while (fire()) note();
  expect(Math.max(...sizes)).toBe(1_000);
  expect(seen.size).toBeGreaterThan(3_000);
  expect(seen.size).toBeLessThan(6_000);
  // Responses allow more offers to be sent. So do timeouts, once a probe has passed the offers.
  offers.onAnswered(seen.size);
  const before = seen.size;
  while (fire()) note();
  expect(seen.size).toBeGreaterThan(before + 3_000);
  for (let round = 0; round < 3; round++) {
    host.now += RETRY;
    while (fire());
    answerProbes(host, exchange.backlog);
    note();
    while (fire()) note();
  }
  expect(seen.size).toBe(keys.length);
  expect(Math.max(...sizes)).toBe(1_000);
});

test('lost offers are sent again although the rest of their pass offers nothing', () => {
  const { host, down, offers, offered, fire } = setUp();
  Object.assign(host, { knobs: { offersKeysPerBatch: 2, offersUnansweredKeys: 1 } });
  down.add(3);
  offers.set('a', [2]);
  offers.set('b', [2]);
  offers.set('c', [3]);
  offers.offerAll();
  expect(offered()).toEqual(['a to n2', 'b to n2']);
  for (; host.now <= 2 * RETRY; host.now++) fire();
  expect(offered()).toEqual(['a to n2', 'b to n2']);
});
