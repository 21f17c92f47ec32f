import * as fc from 'fast-check';

import type { Message } from '../../../src/host/base/message';
import {
  type TokenRange,
  rangesBetween,
  rangesContain,
  mergeRanges,
} from '../../../src/hash-table/ring/placement/token-range';
import { RecordExchange } from '../../../src/hash-table/repair/record-exchange';
import { KeyIndex } from '../../../src/hash-table/index/key-index';
import { TOKEN_COUNT } from '../../../src/hash-table/index/merkle-tree';
import type { Replica } from '../../../src/hash-table/replica/replica';
import {
  type StoreMessage,
  storeMessages,
  type StreamKeys,
  type StreamRequest,
} from '../../../src/hash-table/messages/store-messages';
import { StreamSessions } from '../../../src/hash-table/streaming/sessions';
import { RandomRoot } from '../../../src/simulation/random';
import { fireTimer } from '../../../src/host/timer';
import { FakeHost } from '../../host/support/fake-host';
import { scaledTrials } from '../../support/trials';

/** The prefix of a key is its token: `7:a` is at token 7. */
const SPACE = { size: TOKEN_COUNT, positionOf: (key: string) => parseInt(key) };
const ALL = [{ first: 0, last: TOKEN_COUNT - 1 }];
const RETRY = 10;
const RECORD = { version: { timestamp: 1, storageId: 1, counter: 1 }, deleted: false, value: 'v' };
/** A message limit that fits a list of two three-character keys. */
const TWO_KEYS = 90;

/** The stream sessions of one node, backed by a fake replica. */
class Node {
  readonly host: FakeHost;
  isWhole = true;
  readonly keys = new Set<string>();
  /** The epoch of the node's ring. */
  epoch = 1;
  /** The peers that the node has asked to sync rings with. */
  readonly compared: number[] = [];
  /** Callbacks that wait for the writes in flight, or undefined if there are no such writes. */
  storing: (() => void)[] | undefined;
  readonly streams: StreamSessions;
  /** Set if the node keeps its records on disk, which limits its requests. */
  table: object | undefined;
  private readonly exchange: RecordExchange;
  private readonly index = new KeyIndex(SPACE);

  constructor(self: number, maxMessageBytes: number) {
    this.host = new FakeHost(self);
    this.host.maxMessageBytes = maxMessageBytes;
    const { host, index } = this;
    const get = (key: string) => (this.keys.has(key) ? RECORD : undefined);
    const afterWrites = (then: () => void) => {
      if (this.storing === undefined) then();
      else this.storing.push(then);
    };
    const replica = { get, peek: get, afterWrites, wouldRejectCopy: () => false };
    Object.defineProperty(replica, 'table', { get: () => this.table });
    const exchange = new RecordExchange(
      host,
      { offerRetryTicks: RETRY },
      replica as unknown as Replica,
    );
    this.exchange = exchange;
    const state = { replica: replica as unknown as Replica, index, exchange };
    this.streams = new StreamSessions(host, RETRY, state, {
      epoch: () => this.epoch,
      compareWith: (node) => this.compared.push(node),
      isIntact: () => this.isWhole,
      isDamaged: () => false,
    });
  }

  store(...keys: readonly string[]): void {
    for (const key of keys) {
      this.keys.add(key);
      this.index.add(key);
      this.exchange.onCopy(key, 2);
      this.streams.onCopyStored(key);
    }
  }

  drop(key: string): void {
    this.keys.delete(key);
    this.index.remove(key);
  }

  /** The messages sent since the last call. Asserts that each fits the message limit. */
  said(): StoreMessage[] {
    return this.host.take().map(({ message }) => {
      const size = storeMessages.size(message);
      if (size > this.host.maxMessageBytes) throw new Error(`${message.kind} has ${size} bytes`);
      return message as StoreMessage;
    });
  }
}

/** Starts a stream from n2, which holds `keys`, to n1. */
function streaming(keys: readonly string[], arcs: readonly TokenRange[] = ALL, bytes = TWO_KEYS) {
  const source = new Node(2, bytes);
  source.store(...keys);
  const node = new Node(1, bytes);
  const ends: boolean[] = [];
  const onDone = (whole: boolean) => ends.push(whole);
  node.streams.begin({ source: 2, epoch: 1, partial: true, accepts: 'rebuilding', onDone }, arcs);
  const take = <K extends string>(from: Node, kind: K) =>
    from.said().filter((message) => message.kind === kind) as Extract<StoreMessage, { kind: K }>[];
  return {
    source,
    node,
    ends,
    /** The stream requests sent since the last call. */
    requests: () => take(node, 'streamRequest'),
    /** The source's answer to a request. */
    list: (request: StreamRequest) => {
      source.streams.onRequest(1, request);
      return take(source, 'streamKeys');
    },
    /** Delivers key lists, then the requested copies that the source still has. */
    hear: (...messages: readonly StreamKeys[]) => {
      for (const message of messages) node.streams.onKeys(2, message);
      for (const want of take(node, 'want')) {
        node.store(...want.keys.filter((key) => source.keys.has(key)));
      }
    },
    /** Delivers the probe that the last retry interval has caused, and its answer. */
    answerProbe: () => {
      for (const probe of take(node, 'streamRequest')) source.streams.onRequest(1, probe);
      for (const answer of take(source, 'streamKeys')) node.streams.onKeys(2, answer);
    },
    /** Advances time by one retry interval. */
    wait: () => {
      node.host.now += RETRY;
      for (const { kind } of node.host.dueTimers('store')) fireTimer(kind, 0);
    },
  };
}

/** A network in which the test can drop, duplicate and delay messages. */
function exchanging(pair: ReturnType<typeof streaming>) {
  const { source, node } = pair;
  let mail: Message[] = [];
  const deliver = (message: StoreMessage) => {
    if (message.kind === 'streamRequest') source.streams.onRequest(1, message);
    else if (message.kind === 'streamKeys') node.streams.onKeys(2, message);
    else if (message.kind === 'copy') node.store(message.key);
    else if (message.kind === 'want') {
      const held = message.keys.filter((key) => source.keys.has(key));
      mail.push(...held.map((key) => ({ kind: 'copy', key, record: RECORD })));
    }
  };
  return {
    /** The messages in flight. The caller may modify the returned array. */
    inFlight: () => (mail = [...mail, ...source.said(), ...node.said()]),
    deliver: (message: Message) => {
      deliver(message as StoreMessage);
    },
  };
}

const SIX = ['1:a', '1:b', '2:c', '3:d', '9:e', '9:f'];

const keysOf = ({ lists }: StreamKeys) =>
  lists.map(({ entries }) => entries.map(({ key }) => key).join(' ')).join(', ');

test('a stream completes when all ranges are listed, in any order, and all copies have arrived', () => {
  const { node, ends, requests, list, hear } = streaming(SIX);
  const told = list(requests()[0]!);
  expect(told.map(keysOf)).toEqual(['1:a 1:b', '2:c 3:d', '9:e 9:f']);
  hear(told[2]!, told[0]!, told[0]!);
  expect(ends).toEqual([]);
  hear(told[1]!);
  expect(ends).toEqual([true]);
  expect([...node.keys].sort()).toEqual(SIX);
});

test('a retry requests only unlisted ranges, and late replies still count', () => {
  const { source, node, ends, requests, list, hear, wait, answerProbe } = streaming(SIX);
  const told = list(requests()[0]!);
  hear(told[0]!);
  wait();
  answerProbe();
  // An extra key changes where the lists are split.
  source.store('5:x');
  const again = list(requests()[0]!);
  expect(again.map(keysOf)).toEqual(['2:c 3:d', '5:x', '9:e 9:f']);
  hear(told[2]!);
  expect(ends).toEqual([]);
  hear(again[0]!, again[1]!);
  expect(ends).toEqual([true]);
  expect([...node.keys].sort()).toEqual([...SIX, '5:x'].sort());
});

test('a silent source gets only probes, and late answers to them cause one retry', () => {
  const { requests, list, node, wait } = streaming(SIX);
  requests();
  for (let i = 0; i < 5; i++) wait();
  const probes = requests();
  expect(probes.map(({ stream }) => stream)).toEqual([0, 0, 0, 0, 0]);
  for (const answer of probes.flatMap(list)) node.streams.onKeys(2, answer);
  expect(requests()).toMatchObject([{ arcs: ALL }]);
});

test('keys are listed page by page, each after the previous page is stored', () => {
  const keys = Array.from({ length: 2_500 }, (_, i) => `${i}:k`);
  const { node, ends, requests, list, hear } = streaming(keys, ALL, 3983);
  const told: number[] = [];
  for (let asked = requests(); asked.length > 0; asked = requests()) {
    expect(asked).toHaveLength(1);
    const answer = list(asked[0]!);
    told.push(answer.flatMap(({ lists }) => lists.flatMap(({ entries }) => entries)).length);
    hear(...answer);
  }
  expect(ends).toEqual([true]);
  expect(node.keys.size).toBe(keys.length);
  expect(told.length).toBeGreaterThan(1);
  expect(Math.max(...told)).toBeLessThan(1_100);
});

test('a page that arrives twice does not make the source list the next one twice', () => {
  const keys = Array.from({ length: 2_500 }, (_, i) => `${i}:k`);
  const { requests, list, hear } = streaming(keys, ALL, 3983);
  const page = list(requests()[0]!);
  hear(...page);
  expect(requests()).toHaveLength(1);
  hear(...page);
  expect(requests()).toEqual([]);
});

test('keys that share a token are listed together', () => {
  const { ends, requests, list, hear } = streaming(['1:a', '2:b', '2:c', '3:d']);
  const told = list(requests()[0]!);
  expect(told.map(keysOf)).toEqual(['1:a', '2:b 2:c', '3:d']);
  hear(...told);
  expect(ends).toEqual([true]);
});

test('keys of one token may span several lists, which are not mixed with those of a changed set', () => {
  const { source, node, ends, requests, list, hear } = streaming(['7:a', '7:b', '7:c', '7:d']);
  const [request] = requests();
  const before = list(request!);
  expect(before.map(keysOf)).toEqual(['7:a 7:b', '7:c 7:d']);
  hear(before[0]!);
  source.drop('7:a');
  source.store('7:e');
  const after = list(request!);
  // The index moves its last key into the slot of a removed key.
  expect(after.map(keysOf)).toEqual(['7:d 7:b', '7:c 7:e']);
  hear(after[1]!);
  expect(ends).toEqual([]);
  hear(after[0]!);
  expect(ends).toEqual([true]);
  expect([...node.keys].sort()).toEqual(['7:a', '7:b', '7:c', '7:d', '7:e']);
});

test('empty ranges and ranges that wrap around are listed too', () => {
  const { ends, requests, list, hear } = streaming(
    [],
    rangesBetween(TOKEN_COUNT - 9, 4, TOKEN_COUNT),
  );
  const [request] = requests();
  expect(request!.arcs).toHaveLength(2);
  const told = list(request!);
  expect(told.map(keysOf)).toEqual([', ']);
  hear(...told);
  expect(ends).toEqual([true]);
});

test('a request with many ranges is split to fit the message limit', () => {
  const arcs = Array.from({ length: 30 }, (_, i) => ({ first: 2 * i, last: 2 * i }));
  const { node, ends, requests, list, hear } = streaming(['0:a', '7:b', '58:c'], arcs);
  const asked = requests();
  expect(asked.map((request) => request.arcs.length)).toEqual([9, 9, 9, 3]);
  for (const request of asked) hear(...list(request));
  expect(ends).toEqual([true]);
  expect([...node.keys]).toEqual(['0:a', '58:c']);
});

test('starting several streams sends one request per source and shares one timer', () => {
  const node = new Node(1, TWO_KEYS);
  for (const source of [2, 3, 4]) {
    node.streams.begin(
      { source, epoch: 1, partial: false, accepts: 'intact', onDone: () => undefined },
      ALL,
    );
  }
  expect(node.host.sent.map(({ to }) => to)).toEqual([2, 3, 4]);
  expect(node.host.timers).toHaveLength(1);
});

test('a listed key that the source has since dropped does not block completion', () => {
  const { source, ends, requests, list, hear, wait, answerProbe } = streaming(SIX);
  const told = list(requests()[0]!);
  source.drop('3:d');
  hear(...told);
  expect(ends).toEqual([]);
  wait();
  answerProbe();
  const [request] = requests();
  expect(request!.arcs).toEqual([{ first: 3, last: 3 }]);
  hear(...list(request!));
  expect(ends).toEqual([true]);
});

test('keys beyond the limit on requests are requested as copies arrive, without a retry', () => {
  const { node, ends, requests, list, hear } = streaming(SIX, ALL, 4_000);
  node.table = {};
  Object.assign(node.host, { knobs: { repairRequestedRecords: 2 } });
  hear(...list(requests()[0]!));
  expect(node.keys.size).toBe(2);
  for (let i = 0; i < 4; i++) hear();
  expect(ends).toEqual([true]);
});

test('a source counts as intact only if it was intact in every reply', () => {
  const { source, ends, requests, list, hear } = streaming(SIX);
  const [request] = requests();
  const whole = list(request!);
  source.isWhole = false;
  const partial = list(request!);
  hear(whole[0]!, partial[1]!, whole[2]!);
  expect(ends).toEqual([false]);
});

test('a stream of hundreds of lists completes despite 5% loss', () => {
  const keys = Array.from({ length: 2000 }, (_, i) => `${i * 1_000_003}:k`);
  const pair = streaming(keys, ALL, 400);
  const { inFlight, deliver } = exchanging(pair);
  const random = new RandomRoot('lossy').stream('network');
  let messages = 0;
  let rounds = 0;
  for (; pair.ends.length === 0 && rounds < 40; rounds++) {
    for (let mail = inFlight(); mail.length > 0; mail = inFlight()) {
      for (const message of mail.splice(0)) {
        if (message.kind === 'streamKeys') messages++;
        if (random.below(20) > 0) deliver(message);
      }
    }
    pair.wait();
  }
  expect(pair.ends).toEqual([true]);
  expect(pair.node.keys.size).toBe(2000);
  expect(rounds).toBeLessThanOrEqual(16);
  // Barely more lists than a stream without loss needs.
  expect(messages).toBeGreaterThan(180);
  expect(messages).toBeLessThan(300);
});

/** Few tokens, so that many keys share one. */
const point = fc.constantFrom(0, 1, 2, 40, 2 ** 31, TOKEN_COUNT - 2, TOKEN_COUNT - 1);
const someKeys = fc.uniqueArray(
  fc
    .tuple(point, fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f', 'g'))
    .map(([at, name]) => `${at}:${name}`),
  { maxLength: 40 },
);

test('a stream delivers every unchanged key despite loss, duplication, delay and concurrent changes', async () => {
  const arcs = fc.array(fc.tuple(point, point), { minLength: 1, maxLength: 3 }).map((ends) => {
    return mergeRanges(ends.flatMap(([after, upTo]) => rangesBetween(after, upTo, TOKEN_COUNT)));
  });
  const bytes = fc.integer({ min: 68, max: 200 });
  const steps = fc.integer({ min: 0, max: 300 });
  await fc.assert(
    fc.property(someKeys, someKeys, arcs, bytes, steps, fc.string(), (keys, others, ...setting) => {
      const [asked, most, troubled, seed] = setting;
      const pair = streaming(keys, asked, most);
      const { source, node, ends } = pair;
      const { inFlight, deliver } = exchanging(pair);
      const random = new RandomRoot(seed).stream('network');
      const had = new Set(keys);
      for (let i = 0; ends.length === 0; i++) {
        if (i === 3000) throw new Error('the stream did not complete');
        const mail = inFlight();
        const [message] = mail.splice(random.below(mail.length + 1), 1);
        const chance = i < troubled ? random.below(10) : 9;
        if (message === undefined || chance === 0) pair.wait();
        if (message !== undefined && chance > 2) deliver(message);
        if (message !== undefined && (chance === 3 || chance === 0)) mail.push(message);
        const changed = others[random.below(others.length + 1)];
        if (chance !== 4 || changed === undefined) continue;
        had.delete(changed);
        if (source.keys.has(changed)) source.drop(changed);
        else source.store(changed);
      }
      const missing = [...had].filter((key) => {
        return rangesContain(asked, SPACE.positionOf(key)) && !node.keys.has(key);
      });
      expect(missing).toEqual([]);
    }),
    { seed: 1, numRuns: scaledTrials(2000) },
  );
});

test('lists from a source with a newer ring are ignored and trigger a ring sync', () => {
  const { source, node, ends, requests, list, hear } = streaming(SIX);
  const [request] = requests();
  source.epoch = 2;
  hear(...list(request!));
  expect([ends, [...node.keys], node.compared]).toEqual([[], [], [2, 2, 2]]);
  node.epoch = 2;
  hear(...list(request!));
  expect(ends).toEqual([true]);
});

test('a source with an older ring defers its reply until it learns the new ring', () => {
  const { source, ends, requests, list, hear } = streaming(SIX);
  const [request] = requests();
  source.epoch = 0;
  expect(list(request!)).toEqual([]);
  source.epoch = 1;
  source.streams.onRing();
  hear(...(source.said() as StreamKeys[]));
  expect(ends).toEqual([true]);
  source.streams.onRing();
  expect(source.said()).toEqual([]);
});

test('a source also defers its reply until the writes from before the ring change are stored', () => {
  const { source, ends, requests, list, hear } = streaming(SIX);
  const [request] = requests();
  const first: (() => void)[] = [];
  const second: (() => void)[] = [];
  source.storing = first;
  source.streams.onRing();
  source.storing = second;
  source.streams.onRing();
  expect(list(request!)).toEqual([]);
  for (const then of second) then();
  expect([second.length, source.said()]).toEqual([1, []]);
  for (const then of first) then();
  hear(...(source.said() as StreamKeys[]));
  expect(ends).toEqual([true]);
});
