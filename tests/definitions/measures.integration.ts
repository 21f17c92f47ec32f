/** Compares the measures of the store with plain calculations over the logs of wild scenarios. */

import { runAsWritten } from '../../src/api/simulation/create-simulation';
import { isPreload } from '../../src/hash-table/messages/request-numbers';
import { isClient } from '../../src/host/base/address';
import { eventKey } from '../../src/host/base/events';

import type { Document } from '../support/random-scenarios';
import { scaledTrials } from '../support/trials';
import { isStale } from './clients/reads';
import { requestsOf, timeoutOf } from './clients/service';
import { requireSeen, seedsUpTo } from './compare';
import { eventsOf, type Log } from './definition';
import { faultImpactOf } from './fault-impact';
import { logOf } from './logs';
import { holds, replicasOf, stateAt, stateBefore, wipesOf } from './model/cluster';
import { ticksFrom } from './model/deadlines';
import { operationsOf, readsOf } from './model/operations';
import { acknowledgedOf, requiredAt } from './model/writes';
import { liveReplicas } from './replicas/convergence';
import { wildScenario } from './wild-scenarios';

function latencyOf(log: Log, ofReads: boolean) {
  const times = requestsOf(log)
    .filter(({ operation }) => (operation === 'read') === ofReads)
    .filter(
      ({ client, at, endedAt }) => endedAt !== undefined || at + timeoutOf(log, client) < log.end,
    )
    .map(({ at, endedAt = log.end }) => endedAt - at)
    .sort((a, b) => a - b);
  const [p50, p95, p99] = [50, 95, 99].map((p) => times[Math.ceil((p * times.length) / 100) - 1]);
  return times.length === 0 ? undefined : { count: times.length, p50, p95, p99 };
}

function staleReadsOf(log: Log) {
  const writes = operationsOf(log).flatMap((each) =>
    each.outcome === 'ok' && each.operation !== 'read' && !isPreload(each) ? each.end! : [],
  );
  const bounds = [0.1, 1, 10, 100, 1000, 10_000].flatMap((ms) => [ms, 2 * ms, 5 * ms]);
  const bucketed = readsOf(log).map((read) => {
    const { id, time } = read.start;
    const times = writes
      .filter((end) => end.data.key === read.key && end.id < id)
      .map((end) => end.time);
    const ms = ((time - Math.max(...times)) * log.scenario.tickMicros!) / 1000;
    return { bound: bounds.find((bound) => ms < bound), isStale: isStale(log, read) };
  });
  const count = (some: typeof bucketed) => ({
    reads: some.length,
    stale: some.filter((read) => read.isStale).length,
  });
  const byAge = bounds.map((belowMs) => ({
    belowMs,
    ...count(bucketed.filter(({ bound }) => bound === belowMs)),
  }));
  return { ...count(bucketed), byAge: byAge.filter(({ reads }) => reads > 0) };
}

function keysWithValues(log: Log, tick: number): string[] {
  const keys = new Set(acknowledgedOf(log).map(({ key }) => key));
  return [...keys].filter((key) => requiredAt(log, key, tick).length > 0);
}

/** The copies that gave a node a key for which it had not been responsible, or which it had lost. */
function streamedIn(log: Log) {
  const stores = eventsOf(log, 'served', 'copied', 'recalled').filter(
    (each) =>
      each.kind !== 'served' || (each.data.operation !== 'read' && each.data.outcome === 'ok'),
  );
  const losses = [...wipesOf(log), ...eventsOf(log, 'storageDamaged', 'handedOff')];
  return eventsOf(log, 'copied').filter(({ id, node, data: { key, from } }) => {
    const ofKey = stores.filter((each) => each.id <= id && each.data.key === key);
    const first = ofKey[0]!;
    const isFirstReplica = replicasOf(log, stateBefore(log, first).ring, key).includes(node);
    const since =
      ofKey.findLast((each) => each.id < id && each.node === node) ?? (isFirstReplica && first);
    const isKept =
      since &&
      !losses.some(
        (loss) =>
          loss.node === node &&
          (eventKey(loss) ?? key) === key &&
          loss.id > since.id &&
          loss.id < id,
      );
    return from !== node && !isKept;
  });
}

function replicationOf(log: Log) {
  const { store, nodes } = log.scenario.cluster;
  const shortAt = (tick: number) =>
    keysWithValues(log, tick).filter((key) => {
      const state = stateAt(log, tick);
      const writes = requiredAt(log, key, tick);
      const holders = liveReplicas(log, state, key).filter((node) =>
        writes.every((write) => holds(state, node, write)),
      );
      return holders.length < Math.min(store!.replicas, nodes);
    });
  const changes = new Map(ticksFrom(log, 0).map((tick) => [tick, shortAt(tick)]));
  let short: string[] = [];
  const keysAt = Array.from({ length: log.end }, (_, tick) => (short = changes.get(tick) ?? short));
  const disturbances = eventsOf(log, 'started', 'crashed', 'stopped', 'recovered', 'ringChanged');
  const counts = keysAt.map(() => 0);
  for (const key of new Set(keysAt.flat())) {
    const marks = keysAt.map((keys) => (keys.includes(key) ? 'x' : ' ')).join('');
    for (const { index: since, 0: shortage } of marks.matchAll(/x+/g)) {
      const disturbedAt = disturbances.find(({ time }) => time >= since)?.time ?? Infinity;
      const from = shortage.length > store!.operationTimeoutTicks ? since : disturbedAt;
      for (let tick = from; tick < since + shortage.length; tick++) counts[tick]!++;
    }
  }
  const rings = eventsOf(log, 'ringChanged').toSorted((a, b) => b.data.epoch - a.data.epoch);
  const isChanging = (tick: number) =>
    (rings.find(({ time }) => time <= tick)?.data.moving.length ?? 0) > 0;
  const copies = eventsOf(log, 'sent').filter(({ data }) => data?.kind === 'copy');
  return {
    underReplicatedTicks: counts.filter((count) => count > 0).length,
    peakKeys: Math.max(...new Set(counts)),
    keysAtEnd: counts.at(-1)!,
    ringChangeTicks: [...counts.keys()].filter(isChanging).length,
    keysStreamed: streamedIn(log).length,
    keysMoved: copies.length,
    bytesMoved: copies.reduce((sum, { bytes }) => sum + bytes, 0),
  };
}

function balanceOf(log: Log) {
  const last = stateAt(log, log.end);
  const keys = new Set(keysWithValues(log, log.end));
  const sent = eventsOf(log, 'sent').filter(({ node }) => !isClient(node));
  const shares = (nodes: readonly number[], items: readonly { node: number }[], all: number) =>
    Object.fromEntries(
      nodes.map((node) => [`n${node}`, items.filter((item) => item.node === node).length / all]),
    );
  const nodes = Array.from({ length: log.scenario.cluster.nodes }, (_, i) => i + 1);
  const copies = last.copies.filter(({ key }) => keys.has(key));
  return {
    keys: keys.size,
    keyShares: keys.size === 0 ? {} : shares(last.live, copies, keys.size),
    messageShares: shares(nodes, sent, sent.length),
  };
}

/** Every third scenario gets one-replica quorums and more requests, or stale reads would be rare. */
function scenarioOf(seed: string): Document {
  if (Number(seed) % 3 !== 0)
    return wildScenario(seed, ['production', 'quorums', 'vectors', 'quorums', 'atomic']);
  const wild = wildScenario(seed, ['quorums', 'vectors']) as Record<
    'cluster' | 'workload',
    Document
  >;
  const replication = { ...(wild.cluster['replication'] as Document), n: 3, r: 1, w: 1 };
  return {
    ...wild,
    cluster: { ...wild.cluster, replication },
    network: { latency: { distribution: 'uniform', min: '10ms', max: '200ms' }, loss: '10%' },
    workload: { ...wild.workload, clients: 4, keys: { count: 3, preload: Number(seed) % 4 < 2 } },
  };
}

const seen = new Set<string>();

/** Few seeds have a stale read under vector clocks. */
const STALE_SIBLINGS_SEED = 87;
/** A replica has a value, but lacks a concurrent delete. */
const CONCURRENT_DELETE_SEED = 20_013;
/** An outage lasts over a second, and no other fault follows its end. */
const LONG_OUTAGE_SEED = 16;
const PINNED = [STALE_SIBLINGS_SEED, CONCURRENT_DELETE_SEED, LONG_OUTAGE_SEED];

test.each(seedsUpTo(scaledTrials(96), PINNED))('seed %s', (seed) => {
  const log = logOf(scenarioOf(seed), seed);
  const { staleReads, ...others } = runAsWritten(log.scenario, { seed }).measures.keyValue!;
  const replication = replicationOf(log);
  expect(others).toEqual({
    readLatency: latencyOf(log, true),
    writeLatency: latencyOf(log, false),
    faultImpact: faultImpactOf(log),
    replication,
    balance: balanceOf(log),
  });
  if (/increment|transaction|lock: \d/.test(log.text)) expect(staleReads).toBeUndefined();
  else expect(staleReads).toMatchObject(staleReadsOf(log));
  const stale = log.scenario.cluster.store!.clock === 'vector' ? 'stale siblings' : 'stale values';
  for (const [name, value] of Object.entries({ ...replication, [stale]: staleReads?.stale ?? 0 }))
    if (value > 0) seen.add(name);
  for (const [name, value] of Object.entries(others.faultImpact ?? {})) if (value) seen.add(name);
});

requireSeen(seen, [
  'stale values',
  'stale siblings',
  'keysAtEnd',
  'ringChangeTicks',
  'keysStreamed',
  'keysMoved',
  'before',
  'during',
  'between',
  'after',
]);
