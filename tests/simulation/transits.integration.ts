/** Compares the record of why messages waited or were lost with the events, and with reruns. */

import { messageTypeOf } from '../../src/history/event';
import { EVENT_LEVELS } from '../../src/history/history';
import type { DropReason, EventView } from '../../src/host/base/events';
import type { Transit, Wait } from '../../src/host/base/transit';
import { RandomRoot } from '../../src/simulation/random';
import { runWith } from '../support/random-plans';
import { trialSeeds } from '../support/trials';
import { scenarioOf } from '../support/yaml-files';

interface Message {
  readonly name: string;
  readonly sentAt: number;
  readonly transit: Transit;
  end?: { fate: 'arrived' | 'lost' | DropReason; time: number; atHostTicks?: number | undefined };
}

function simulate(seed: string, faults: readonly string[], cluster: string, network = '') {
  const scenario = scenarioOf(`duration: 3s
cluster: { nodes: 3, membership: swim, start: converged, replication: { n: 3, r: 2, w: 2 }, ${cluster} }
network: { ${network} }
workload: { clients: 2, ratePerClient: 10/s, keys: 3, from: 100ms, mix: { put: 100% } }
faults: [${faults.join(', ')}]`);
  const messages = new Map<number, Message>();
  const times = [0];
  const writes: { node: number; from: number; until: number }[] = [];
  const toNode = new Map<number, Transit>();
  const on = (event: EventView) => {
    const { kind, id, node, time, cause } = event;
    times[id] = time;
    const message = messages.get(cause);
    if (kind === 'sent') {
      const name = `${time} ${node} ${event.to} ${messageTypeOf(event)}`;
      messages.set(id, { name, sentAt: time, transit: event.transit! });
      toNode.set(event.to, event.transit!);
    } else if (kind === 'stored') writes.push({ node, from: times[cause]!, until: time });
    else if (message === undefined || message.end?.fate === 'arrived') return;
    else if (kind === 'delivered') {
      const atHostTicks = event.data && event.data.waitTicks + event.data.serviceTicks;
      message.end = { fate: 'arrived', time, atHostTicks };
    } else if (kind === 'dropped') message.end = { fate: event.reason, time };
    else if (kind === 'lost') message.end = { fate: 'lost', time };
  };
  const sink = { kinds: EVENT_LEVELS.messages, needsTransits: true, on };
  const { fingerprint } = runWith(scenario, seed, [sink]);
  return { scenario, fingerprint, messages: [...messages.values()], writes, toNode };
}

/** Each fault, with the place at which it makes messages wait or the fate that it gives them. */
const FAULTS = [
  ['latency', 'link: { from: NODE, latency: 90ms, for: TIME }'],
  ['hold', 'link: { to: NODE, hold: true, for: TIME }'],
  ['bandwidth', 'link: { from: NODE, bandwidth: 2000B, for: TIME }'],
  ['pause', 'pause: { nodes: NODE, for: TIME }'],
  ['cpu', 'slow: { nodes: NODE, by: 60, for: TIME }'],
  ['cut', 'link: { to: NODE, cut: true, for: TIME }'],
  ['lost', 'link: { from: NODE, loss: 50%, for: TIME }'],
  ['nobody there', 'crash: { nodes: NODE, restartAfter: TIME }'],
  ['disk', 'disk: { nodes: NODE, slow: TIME }'],
] as const;
const CPU = 'cpu: { perMessage: 500us }';

function randomFaults(seed: string): string[] {
  const random = new RandomRoot(seed).stream('faults');
  return [...FAULTS, ...FAULTS].flatMap(([place, fault], i) => {
    const step = fault
      .replace('NODE', `n${random.integer(1, 3)}`)
      .replace('TIME', `${random.integer(20, 600)}ms`);
    const at = random.integer(300, 2500);
    return random.integer(0, 1) === 0 ? [] : `{ id: ${place} ${i}, at: ${at}ms, ${step} }`;
  });
}

const ticksOf = (waits: readonly Wait[]) =>
  waits.reduce((sum, { from, until }) => sum + until - from, 0);

test.each(trialSeeds(48))('the waits add up to the time that the events show: seed %s', (seed) => {
  const hasCpu = Number(seed) % 2 === 0;
  const cluster = hasCpu ? CPU : 'storage: { kind: log }';
  const faults = randomFaults(seed).filter((fault) => hasCpu || !fault.includes('id: cpu'));
  const network =
    'latency: { distribution: uniform, min: 1ms, max: 9ms }, reorder: 20%, duplicate: 20%';
  const { scenario, fingerprint, messages } = simulate(seed, faults, cluster, network);
  expect(fingerprint).toBe(runWith(scenario, seed, []).fingerprint);
  const wrong = messages.filter(({ sentAt, transit, end }) => {
    if (end === undefined) return false;
    if (end.fate !== 'arrived')
      return !transit.stepsBehind(end.fate, end.time)[0]?.startsWith(end.fate);
    const waits = transit.waitsUntil(end.time);
    const atHost = ticksOf(waits.filter(({ place }) => place === 'cpu' || place === 'pause'));
    return (
      ticksOf(waits) !== end.time - sentAt ||
      atHost !== Math.floor(end.atHostTicks ?? atHost) ||
      waits.some(({ place }) => place === 'schedule') ||
      waits.some(({ place, steps }) => steps.some((step) => !step.startsWith(place)))
    );
  });
  expect(wrong.map(({ name }) => name)).toEqual([]);
  expect(messages.length).toBeGreaterThan(100);
});

test.each(FAULTS.slice(0, -1))(
  'the first message that names a step differs without it: %s',
  (place, fault) => {
    const others = ['{ id: other, at: 500ms, link: { latency: 2ms } }'];
    const step = `{ id: it, at: 1s, ${fault.replace('NODE', 'n2').replace('TIME', '500ms')} }`;
    const { messages } = simulate('1', [...others, step], CPU);
    const without = simulate('1', others, CPU).messages;
    const isNamed = ({ transit, end }: Message) =>
      end?.fate === 'arrived'
        ? transit
            .waitsUntil(end.time)
            .some((wait) => wait.place === place && wait.steps[0] === 'it')
        : end?.fate === place && transit.stepsBehind(end.fate, end.time)[0] === 'it';
    const firstChanged = messages.findIndex(
      ({ end }, i) => end?.fate !== without[i]!.end?.fate || end?.time !== without[i]!.end?.time,
    );
    expect(firstChanged).toBeGreaterThan(0);
    expect(messages.findIndex(isNamed)).toBe(firstChanged);
  },
);

test.each(['memory', 'log'])('a write to %s storage waits as long as the record says', (kind) => {
  const faults = [
    '{ id: slow, at: 1s, disk: { nodes: n2, slow: 400ms } }',
    '{ id: less, at: 2s, disk: { nodes: n2, slow: 30ms } }',
  ];
  const { writes, toNode } = simulate('1', faults, `storage: { kind: ${kind} }`);
  const steps = writes.flatMap(({ node, from, until }) => {
    const waits = toNode.get(node)!.diskWaits(from, until);
    expect(ticksOf(waits)).toBe(until - from);
    const named = waits.flatMap((wait) => wait.steps);
    expect(named.length > 0).toBe(until - from >= 30);
    if (until - from > 100) expect(named).toContain('slow');
    return named;
  });
  expect(new Set(steps)).toEqual(new Set(['slow', 'less']));
});

test('names every step that cuts a link, and none that has been healed', () => {
  const cut = (id: string, rest: string) => `{ id: ${id}, at: 1s, link: { cut: true, ${rest} } }`;
  const faults = [cut('a', 'to: n2'), cut('b', 'to: n2'), cut('c', 'from: n1, for: 1s')];
  const { messages } = simulate('1', faults, CPU);
  const named = messages
    .filter(({ name, end }) => name.includes(' 1 2 ') && end?.fate === 'cut')
    .map(({ transit, sentAt }) => transit.stepsBehind('cut', sentAt).join());
  expect([...new Set(named)]).toEqual(['c,b,a', 'b,a']);
});

test('a run records nothing unless a sink asks', () => {
  const transits = new Set<unknown>();
  const on = ({ transit }: EventView<'sent'>) => void transits.add(transit);
  runWith(simulate('1', [], CPU).scenario, '1', [{ kinds: ['sent'], on }]);
  expect([...transits]).toEqual([undefined]);
});
