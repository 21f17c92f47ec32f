/** Scenarios and edits that make the checks of clients fail in one place at a time. */

import type { EventView } from '../../../src/host/base/events';
import type { Document } from '../../support/random-scenarios';
import type { Choices } from '../choices';
import { eventsOf, type Log } from '../definition';
import { edited } from '../logs';

const NODES = ['n1', 'n2', 'n3'];

/** A few operations on one key, often overlapping, on a store with weak quorums. */
export function scriptedScenario(random: Choices): Document {
  const clock = random.pick(['wall', 'hybrid', 'vector']);
  const reads: string[] = [];
  let ticks = 100;
  const operations = Array.from({ length: random.between(4, 14) }, (_, i) => {
    const operation = random.pick(['put', 'put', 'update', 'read', 'read', 'read', 'delete']);
    const id = `op${i}`;
    ticks += random.pick([0, 1, 2, 8, 30, 80]);
    const step = {
      id,
      at: `${10 * ticks}ms`,
      operation,
      key: 'k',
      coordinator: random.pick(NODES),
      quorum: random.pick([1, 1, 2, 3]),
    };
    if (operation === 'read') reads.push(id);
    if (operation === 'read') return step;
    const basis =
      reads.length > 0 &&
      operation !== 'update' &&
      random.maybe(40, { basedOn: random.pick(reads) });
    return {
      ...step,
      ...basis,
      ...(operation !== 'delete' && { value: `v${i}`, ...random.maybe(15, { ttl: '300ms' }) }),
    };
  });
  const time = (min: number) => `${10 * random.between(min, ticks)}ms`;
  const faults = [
    { partition: { groups: [['n1', 'n2'], ['n3']], for: time(1) } },
    { crash: { nodes: random.pick([['n1'], NODES]), wipe: true, restartAfter: '100ms' } },
    { pause: { nodes: 'n2', for: time(1) } },
  ];
  return {
    tick: '10ms',
    duration: `${10 * (ticks + random.pick([1, 100]))}ms`,
    cluster: { nodes: 3, replication: { clock, ...random.maybe(30, { tombstoneGrace: '1s' }) } },
    workload: { operations },
    faults: faults.filter(() => random.chance(50)).map((fault) => ({ at: time(100), ...fault })),
  };
}

/** One fault of each kind that the manual's section on health defines, as one or two steps. */
export function healthFaults(random: Choices, all: readonly string[]): Document[][] {
  const nodes = [...new Set([random.pick(all), ...(random.chance(25) ? [random.pick(all)] : [])])];
  const from = random.between(2000, 5000);
  const ticks = random.between(100, 1500);
  const at = `${from}ms`;
  const end = `${from + ticks}ms`;
  const length = `${ticks}ms`;
  const ending = random.maybe(60, { for: length });
  const restart = random.maybe(75, { restartAfter: length });
  const undone = (fault: Document, undo: Document) => [
    { at, ...fault },
    ...(random.chance(60) ? [{ at: end, ...undo }] : []),
  ];
  const delay = random.pick(['50ms', '250ms', '400ms', '900ms']);
  const link = random.pick([
    { loss: '50%' },
    { cut: true },
    { latency: delay },
    { bandwidth: random.pick(['4MiB', '4MB']) },
  ]);
  const step = random.pick([300, 2500, 2501, 20_000]) * random.pick([1, -1]);
  const slow = random.pick(['slow', 'slowSync']);
  return [
    [{ at, crash: { nodes, ...restart, wipe: random.chance(40) } }],
    [{ at, stop: { nodes, ...restart } }],
    [{ at, pause: { nodes, ...ending } }],
    [
      {
        at,
        partition: { groups: [nodes, all.filter((node) => !nodes.includes(node))], ...ending },
      },
    ],
    [{ at, link: { [random.pick(['from', 'to'])]: nodes, ...link, ...ending } }],
    undone({ clock: { nodes, step: `${step}ms` } }, { clock: { nodes, step: `${-step}ms` } }),
    undone(
      { clock: { nodes, drift: random.pick(['-200000ppm', '200000ppm']) } },
      { clock: { nodes, drift: '0ppm' } },
    ),
    undone({ disk: { nodes, [slow]: delay } }, { disk: { nodes, [slow]: '0s' } }),
    undone({ disk: { nodes, full: true } }, { disk: { nodes, full: false } }),
  ];
}

/** Production nodes with any faults, and every kind of client. */
export function productionScenario(random: Choices, workload: Document): Document {
  const time = () => `${random.between(2000, 6000)}ms`;
  const nodes = [...NODES, ...random.pick([[], [], ['n4'], ['n4', 'n5']])];
  const burst = random.pick([{ scan: true }, { valueSize: random.pick(['16KiB', '17KiB']) }]);
  const faults = [
    ...Array.from({ length: random.between(0, 2) }, () =>
      random.pick(healthFaults(random, nodes)),
    ).flat(),
    ...(nodes.length > 3 && random.chance(25) ? [{ at: time(), removeOwner: 'n4' }] : []),
    ...(random.chance(30)
      ? [{ at: time(), burst: { clients: ['c1'], operations: ['put'], ...burst } }]
      : []),
  ];
  return {
    duration: '8s',
    cluster: {
      nodes: nodes.length,
      ...random.maybe(25, { zones: 3 }),
      preset: 'production',
      ring: { tokens: 4 },
    },
    network: {
      latency: { distribution: 'uniform', min: '1ms', max: '30ms' },
      ...random.maybe(10, { loss: { probability: '5%', from: '2s', to: '3s' } }),
    },
    workload: {
      clients: 4,
      libraryClients: 2,
      grpcClients: 1,
      thinkTime: '150ms',
      keys: 1,
      from: '2s',
      to: '6s',
      retries: 0,
      operations: NODES.map((coordinator) => ({
        id: coordinator,
        at: time(),
        operation: 'read',
        key: 'k1',
        coordinator,
      })),
      ...workload,
    },
    faults,
  };
}

/** Each node has a client, which keeps writing long after the faults have begun. */
export function sickNodeScenario(random: Choices): Document {
  const nodes = [...NODES, ...random.pick([[], ['n4', 'n5']])];
  return {
    duration: '16s',
    cluster: { nodes: nodes.length, preset: 'production', ring: { tokens: 4 } },
    network: { latency: random.pick(['1ms', '1ms..10ms']) },
    workload: {
      clients: nodes.length,
      thinkTime: '600ms',
      keys: 30,
      mix: { read: '30%', put: '30%', increment: '40%' },
      from: '2s',
      timeout: '10s',
    },
    faults: Array.from({ length: random.between(1, 2) }, () =>
      random.pick(healthFaults(random, nodes)),
    ).flat(),
  };
}

/** Makes a few requests to one node slow, by sending them earlier. */
export function withLateAnswers(log: Log, random: Choices): Log {
  const node = random.between(1, 3);
  const requests = eventsOf(log, 'sent').filter(
    ({ to, time, data }) => to === node && time > 7000 && data?.kind === 'operation',
  );
  if (requests.length === 0) return log;
  const chosen = new Set<EventView>(
    Array.from({ length: random.between(1, 4) }, () => random.pick(requests)),
  );
  const ticks = random.pick([90, 150, 400]);
  const events = log.events
    .map((event) => (chosen.has(event) ? edited(event, { time: event.time - ticks }) : event))
    .sort((a, b) => a.time - b.time);
  const ids = [...chosen].map(({ id }) => id).join(', ');
  return { ...log, events, text: `${log.text}# The events ${ids} are ${ticks} ticks earlier` };
}

function editOne<E extends EventView>(
  log: Log,
  random: Choices,
  candidates: readonly E[],
  change: (event: E) => object,
): Log {
  if (candidates.length === 0) return log;
  const chosen = random.pick(candidates);
  const fields = change(chosen);
  const copy = edited(chosen, { data: { ...(chosen.data as object), ...fields } });
  const text = `${log.text}# Event ${chosen.id} has ${JSON.stringify(fields)}`;
  return { ...log, text, events: log.events.map((event) => (event === chosen ? copy : event)) };
}

function responsesOf(log: Log) {
  return eventsOf(log, 'answered', 'completed').filter(
    ({ kind, data }) => kind === 'answered' || data.client === 0,
  );
}

/** Makes one of the last reads return a recent value, an invented one or none. */
export function withWrongRead(log: Log, random: Choices, last = Infinity): Log {
  const responses = responsesOf(log);
  const reads = responses.filter(({ data }) => data.operation === 'read').slice(-last);
  return editOne(log, random, reads, ({ id, data: { key } }) => {
    const earlier = responses.filter((each) => each.id < id && each.data.key === key).slice(-8);
    const value = random.pick(['', 'invented', ...earlier.map(({ data }) => data.value)]);
    const result =
      value === '' ? { outcome: 'fail', reason: 'no such key' } : { outcome: 'ok', reason: '' };
    return { ...result, value, siblings: undefined };
  });
}

/** Grants one request for the lock, with a token near that of a recent holder. */
export function withWrongGrant(log: Log, random: Choices): Log {
  const requests = eventsOf(log, 'answered').filter(({ data }) => data.command?.name === 'lock');
  return editOne(log, random, requests, ({ id }) => {
    const last = requests.findLast((each) => each.id < id && each.data.outcome === 'ok');
    const number = `${BigInt(last?.data.result!.number ?? 2) + BigInt(random.between(-1, 1))}`;
    return { outcome: 'ok', reason: '', result: { status: 'applied', number } };
  });
}

/** Makes one request fail: a scripted one, a call of the library, a scan, or one that a node answers. */
export function withError(log: Log, random: Choices): Log {
  const responses = random.pick<readonly EventView[]>([
    responsesOf(log).filter(({ data }) => data.client === 0),
    responsesOf(log).filter(({ data }) => data.client === 1),
    eventsOf(log, 'scanned'),
    eventsOf(log, 'sent').filter(({ data }) => data?.kind === 'answer'),
  ]);
  const reason = random.chance(80) ? 'no quorum' : random.pick(['overloaded', 'out of memory']);
  return editOne(log, random, responses, ({ kind }) =>
    kind === 'scanned' ? { error: 'no quorum' } : { outcome: 'unknown', reason },
  );
}
