/** Re-replication under `streamThroughput`, and on slow links without it. */

import type { StoreMessage } from '../../../src/hash-table/messages/store-messages';
import type { EventView } from '../../../src/host/base/events';
import { runToEnd } from '../../../src/run/run-to-end';
import { sweep } from '../../support/trials';
import { scenarioOf } from '../../support/yaml-files';

const KEYS = 150;
/** A value of 1 kB with its key and version. */
const RECORD_BYTES = 1_030;

/** Runs a scenario whose client reads preloaded keys. */
function measure(cluster: string, faults: string, keys = KEYS) {
  return measureScenario(`
duration: 40s
cluster: { ${cluster} }
workload: { clients: 1, ratePerClient: 2/s, keys: { count: ${keys}, preload: true }, valueSize: 1kB, mix: { read: 100% } }
faults: [${faults}]`);
}

/** Runs a scenario, and returns its copies, offered keys and removed members from a tick on. */
function measureScenario(text: string, from = 0) {
  const copies: { node: number; time: number; target: string }[] = [];
  const offers: number[] = [];
  const on = ({ node, to, time, data }: EventView<'sent'>) => {
    if (time < from) return;
    const message = data as StoreMessage;
    if (message.kind === 'copy') copies.push({ node, time, target: `${message.key} to ${to}` });
    if (message.kind === 'offer') offers.push(...message.entries.map(() => time));
  };
  let removals = 0;
  runToEnd(scenarioOf(text), '1', [
    { kinds: ['sent'], on },
    { kinds: ['removed'], on: ({ time }) => (removals += Number(time >= from)) },
  ]);
  return { copies, offers, removals, needed: new Set(copies.map(({ target }) => target)).size };
}

const RING = 'ring: { hash: murmur3, tokens: 8 }';
const UNSAFE_RING = 'ring: { hash: murmur3, tokens: 8, pending: none, epochCheck: off }';
const LOSE_N1 = '{ at: 5s, crash: n1 }, { at: 5s, removeOwner: n1 }';

test.each(sweep([10_000], [7_000, 100_000]))(
  'at %d bytes per second, a node hands its keys to three others in the calculated time',
  (rate) => {
    const { copies, needed } = measure(
      `nodes: 4, ${RING}, replication: { n: 1, r: 1, w: 1, streamThroughput: ${rate}B }`,
      '{ at: 5s, removeOwner: n1 }',
      400,
    );
    expect(needed).toBeGreaterThan(50);
    expect(copies.map(({ node }) => node)).toEqual(Array<number>(needed).fill(1));
    const ticks = copies.at(-1)!.time - copies[0]!.time;
    expect(ticks / ((1_000 * (needed - 1) * RECORD_BYTES) / rate)).toBeCloseTo(1, 1);
  },
);

test.each([
  ['a removal', `nodes: 5, ${RING}`, LOSE_N1],
  ['stabilization', `nodes: 5, ${UNSAFE_RING}`, LOSE_N1],
  [
    'a rebuild',
    `nodes: 3, preset: production, ${RING}`,
    '{ at: 5s, crash: { nodes: n1, wipe: true, restartAfter: 1s } }',
  ],
])(
  '%s sends each key once, and takes as long as the busiest sender needs',
  (_, cluster, faults) => {
    const rate = 10_000;
    const { copies, needed } = measure(
      `${cluster}, replication: { streamThroughput: ${rate}B }`,
      faults,
    );
    expect(needed).toBeGreaterThan(KEYS / 3);
    expect(copies).toHaveLength(needed);
    const counts = Map.groupBy(copies, ({ node }) => node)
      .values()
      .map(({ length }) => length);
    const ticks = copies.at(-1)!.time - copies[0]!.time;
    expect(ticks / ((1_000 * (Math.max(...counts) - 1) * RECORD_BYTES) / rate)).toBeCloseTo(1, 1);
  },
);

test('probes that overtake the records on a slow link do not cause them to be sent again', () => {
  const link = '{ at: 0s, link: { bandwidth: 10kB, messages: [copy] } }';
  const { copies, needed } = measure(`nodes: 5, ${RING}, replication: {}`, `${link}, ${LOSE_N1}`);
  expect(needed).toBeGreaterThan(KEYS / 3);
  expect(copies.length).toBeLessThan(1.5 * needed);
});

test('offers do not fill a slow link', () => {
  const link = '{ at: 0s, link: { bandwidth: 10kB } }';
  const cluster = `nodes: 6, ${UNSAFE_RING}, replication: {}`;
  const { copies, offers, needed } = measure(cluster, `${link}, ${LOSE_N1}`, 400);
  expect(offers.length).toBeLessThan(15 * needed);
  expect(offers.at(-1)).toBeLessThan(copies.at(-1)!.time + 15_000);
});

test('the first records on a slow link do not delay heartbeats until their sender is removed', () => {
  const { needed, removals } = measure(
    `nodes: 4, ${RING}, replication: { n: 1, r: 1, w: 1 }`,
    '{ at: 0s, link: { bandwidth: 10kB } }, { at: 5s, removeOwner: n1 }',
    1_200,
  );
  expect(needed).toBeGreaterThan(200);
  expect(removals).toBe(0);
});

/** Lets n4 miss about 500 kB of writes, and return on a link of 10 kB per second. */
function catchUp(replication: string) {
  const text = `
duration: 60s
cluster: { preset: production, nodes: 4, ${RING}, replication: { ${replication} } }
workload: { clients: 3, ratePerClient: 25/s, from: 2s, to: 8s, mix: { put: 100% }, keys: 100000, valueSize: 2kB }
faults:
  - { at: 2s, crash: { nodes: n4, restartAfter: 12s } }
  - { at: 13s, link: { bandwidth: 10kB } }`;
  return measureScenario(text, 14_000);
}

test('hints that wait for a slow link are not sent again', () => {
  const { copies, needed } = catchUp('');
  expect(needed).toBeGreaterThan(200);
  expect(copies.length).toBeLessThan(1.2 * needed);
});

test('throttled hints do not get live nodes removed', () => {
  const { needed, removals } = catchUp('streamThroughput: 3kB');
  expect(needed).toBeGreaterThan(100);
  expect(removals).toBe(0);
});
