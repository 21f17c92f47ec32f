import { DROP_REASONS } from '../../../src/host/base/events';
import { RandomRoot } from '../../../src/simulation/random';
import { bytesOf, network, NODES, parcel, SEED, TYPE } from '../support/emulated-network';

/** Returns drop counts in which every reason that is not given is 0. */
function dropped(counts: Partial<Record<(typeof DROP_REASONS)[number], number>> = {}) {
  const none = Object.fromEntries(DROP_REASONS.map((reason) => [reason, 0]));
  return { ...none, ...counts };
}

test('a message is scheduled once, unchanged, with the id of its send event', () => {
  const { net, carried, events, log } = network();
  const given = parcel();
  log.cause = 77;
  net.send(1, 2, given);
  const { content } = given;
  expect(carried).toEqual([{ from: 1, to: 2, boot: 1, type: TYPE, content, sentId: 1, ticks: 1 }]);
  expect(carried[0]!.content).toBe(content);
  expect(events).toMatchObject([{ kind: 'sent', node: 1, a: 2, b: 10, c: TYPE, cause: 77 }]);
});

test('a delivery is caused by its send event', () => {
  const { net, events, log } = network();
  net.send(1, 2, parcel());
  log.cause = 55;
  expect(net.recordDelivery(1, 2, TYPE, 1)).toBe(2);
  expect(events[1]).toMatchObject({ kind: 'delivered', node: 2, a: 1, b: 1, c: TYPE, cause: 1 });
});

describe('limits', () => {
  test('a message of the maximum size is sent, and one that is a byte larger is dropped', () => {
    const { net, carried } = network({ maxMessageBytes: 100 });
    net.send(1, 2, parcel(100));
    net.send(1, 2, parcel(101));
    expect(carried.length).toBe(1);
    expect(net.counts).toMatchObject({
      sent: 2,
      bytes: 201,
      dropped: dropped({ 'too large': 1 }),
    });
  });

  test('a divisible message arrives whole, or is lost if any fragment is lost', () => {
    const loss = { probability: 0.1, firstTick: 0, lastTick: 0 };
    const arrivedOf = (bytes: number) => {
      const { net, carried } = network({ maxMessageBytes: 100, maxInFlight: 1000, loss });
      for (let i = 0; i < 500; i++) net.send(1, 2, { ...parcel(bytes), isDivisible: true });
      expect(net.counts.dropped['too large']).toBe(0);
      return carried.length / 500;
    };
    expect(arrivedOf(100)).toBeCloseTo(0.9, 1);
    // 0.9 ^ 10
    expect(arrivedOf(1000)).toBeCloseTo(0.35, 1);
  });

  test('maxInFlight limits messages in flight; each arrival or purge frees one slot', () => {
    const { net, carried } = network({ maxInFlight: 3 });
    for (let i = 0; i < 5; i++) net.send(1, 2, parcel());
    expect(carried.length).toBe(3);
    expect(net.counts.dropped).toEqual(dropped({ 'network full': 2 }));
    net.leave(1, 2);
    net.recordDelivery(1, 2, TYPE, carried[0]!.sentId);
    net.purge(1, 2, TYPE, carried[1]!.sentId);
    for (let i = 0; i < 3; i++) net.send(1, 2, parcel());
    expect(carried.length).toBe(5);
    const counts = dropped({ 'network full': 3, 'nobody there': 1 });
    expect(net.counts).toMatchObject({ sent: 8, delivered: 1, lost: 0, dropped: counts });
  });

  test('dropped and lost messages use no capacity', () => {
    const loss = { probability: 1, firstTick: 0, lastTick: 0 };
    const { net, carried, log } = network({ maxInFlight: 1, loss });
    net.send(1, 2, parcel(101));
    net.send(1, NODES + 1, parcel());
    net.send(1, 2, parcel());
    log.time = 1;
    net.send(1, 2, parcel());
    expect(carried.length).toBe(1);
  });

  test.each([0, -1, NODES + 1, 2 ** 31 - 1])(
    'a message to nonexistent node %d is dropped',
    (to) => {
      const { net, carried, events, log } = network();
      log.cause = 9;
      net.send(1, to, parcel());
      expect(carried).toEqual([]);
      expect(net.counts.dropped).toEqual(dropped({ 'nobody there': 1 }));
      const b = DROP_REASONS.indexOf('nobody there');
      expect(events[1]).toMatchObject({ kind: 'dropped', node: 1, a: to, b, c: TYPE, cause: 1 });
      expect(log.cause).toBe(9);
    },
  );
});

test('purged and unknown messages are dropped with a reason, caused by their send event', () => {
  const { net, events, log } = network();
  net.send(1, 2, parcel());
  net.send(1, 3, parcel());
  log.cause = 9;
  net.purge(1, 2, TYPE, 1);
  net.recordDelivery(1, 3, TYPE, 2);
  net.drop('unknown kind', 1, 3, TYPE, 2);
  expect(net.counts).toMatchObject({
    sent: 2,
    delivered: 1,
    dropped: dropped({ 'nobody there': 1, 'unknown kind': 1 }),
  });
  const drops = events.filter(({ kind }) => kind === 'dropped');
  expect(drops).toMatchObject([
    { node: 1, a: 2, b: DROP_REASONS.indexOf('nobody there'), cause: 1 },
    { node: 1, a: 3, b: DROP_REASONS.indexOf('unknown kind'), cause: 2 },
  ]);
});

test('sent messages are counted by type, whether or not they arrive', () => {
  const { net } = network();
  for (const type of [1, 1, 255]) net.send(1, 2, parcel(10, type));
  net.send(2, 1, parcel(10, 1));
  net.send(2, 2, parcel(1000, 1));
  expect(net.sentOf(1)).toEqual({ sent: 4, bytes: 1030 });
  expect(net.sentOf(255)).toEqual({ sent: 1, bytes: 10 });
  expect(net.sentOf(2)).toEqual({ sent: 0, bytes: 0 });
});

describe('loss', () => {
  test('occurs at the configured rate, only inside its window, and is recorded', () => {
    const loss = { probability: 0.1, firstTick: 100, lastTick: 299 };
    const { net, log, events, carried } = network({ loss });
    for (log.time = 0; log.time < 400; log.time++) {
      for (let i = 0; i < 400; i++) net.send(1 + (i % NODES), 1 + (i % 3), parcel());
    }
    const losses = events.filter(({ kind }) => kind === 'lost');
    expect(net.counts.lost).toBe(losses.length);
    expect(carried.length + losses.length).toBe(160_000);
    // 80,000 messages at 0.1: a mean of 8,000 and a standard deviation of 85.
    expect(Math.abs(losses.length - 8000)).toBeLessThan(3 * 85);
    expect(losses.every(({ time }) => time >= 100 && time <= 299)).toBe(true);
    expect(losses.every(({ cause, b }) => cause === b)).toBe(true);
  });

  test('of probability 1 drops every message from firstTick to lastTick inclusive', () => {
    const { net, log, events } = network({ loss: { probability: 1, firstTick: 5, lastTick: 7 } });
    for (log.time = 3; log.time < 10; log.time++) net.send(1, 2, parcel());
    const times = events.filter(({ kind }) => kind === 'lost').map(({ time }) => time);
    expect(times).toEqual([5, 6, 7]);
  });

  test('depends only on link, tick and send order, even with thousands of links in one tick', () => {
    const nodes = 100;
    const loss = { probability: 0.5, firstTick: 0, lastTick: 9 };
    const { net, log, carried } = network({ loss }, nodes);
    const draw = new RandomRoot(SEED).keyed('loss');
    const expected: string[] = [];
    const send = (from: number, to: number, order: number) => {
      net.send(from, to, parcel(order));
      const lost = draw.chance(0.5, from, to, log.time, order);
      if (!lost) expected.push(`${from} ${to} ${order}`);
    };
    log.time = 8;
    for (let link = 0; link < nodes * nodes; link++) {
      // Send two messages now, and a third after thousands of other links have been used.
      for (const order of [0, 1]) send(1 + (link % nodes), 1 + Math.floor(link / nodes), order);
    }
    for (let to = 1; to <= nodes; to++) send(3, to, 2);
    log.time = 9;
    for (let to = 1; to <= nodes; to++) send(3, to, 0);
    const arrived = carried.map((each) => `${each.from} ${each.to} ${bytesOf(each)}`);
    expect(arrived).toEqual(expected);
  });
});

test("a message's digest is part of the fingerprint", () => {
  const print = (digestLow: number, digestHigh: number) => {
    const { net, log } = network();
    net.send(1, 2, { ...parcel(), digestLow, digestHigh });
    return log.fingerprint.toString();
  };
  expect(new Set([print(1, 2), print(1, 3), print(4, 2)]).size).toBe(3);
});
