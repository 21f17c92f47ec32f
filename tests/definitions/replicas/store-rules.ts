/**
 * The three rules for custom stores. They read what `tests/support/token-store.ts` records about
 * itself, and not the simulator's looks.
 */

import { allNodes } from '../../../src/host/base/address';
import type { EventView } from '../../../src/host/base/events';
import type { Change } from '../../support/ring-store';
import { placeOn } from '../../support/token-store';
import { eventsOf, type Log, lossChanges, memoized } from '../definition';
import { clocksAt, clockStepsOf } from '../model/clocks';
import { settleTimeOf } from '../model/deadlines';

type Start = EventView<'invoked'>;

const range = (from: number, to: number) => Array.from({ length: to - from }, (_, i) => from + i);
const isSameRequest = ({ data: a }: Start, { data: b }: EventView<'invoked' | 'completed'>) =>
  a.client === b.client && a.request === b.request;
const contentOf = ({ data }: Start) => (data.operation === 'delete' ? undefined : data.value);
const nodesOf = (log: Log) => allNodes(log.scenario.cluster.nodes);
const downsOf = (log: Log, node: number) =>
  eventsOf(log, 'crashed', 'stopped').filter((event) => event.node === node);

function isPaused(log: Log, node: number, tick: number): boolean {
  const all = eventsOf(log, 'paused', 'resumed', 'crashed', 'stopped');
  return all.findLast((each) => each.node === node && each.time <= tick)?.kind === 'paused';
}

const ringsOf = memoized((log: Log) =>
  eventsOf(log, 'storeEvent').filter(({ data }) => data.name === 'ring'),
);

function replicasOn(log: Log, ring: EventView<'storeEvent'>, key: string): number[] {
  return placeOn(ring.data.fields['ring'] as number[], key, log.scenario.cluster.store!.replicas);
}

/** The most that a clock has been ahead, plus the most that one has been behind. */
function skewAt(log: Log, tick: number): number {
  const ticks = clockStepsOf(log).flatMap(({ at }) => (at <= tick ? [at - 1, at] : []));
  const offsets = [...ticks, tick].flatMap((each) => clocksAt(log, each).map((c) => c.offset));
  return Math.ceil(Math.max(0, ...offsets)) - Math.floor(Math.min(0, ...offsets));
}

/** A period in which a node had a value or a tombstone. */
interface Copy {
  readonly node: number;
  readonly key: string;
  readonly content: string | undefined;
  readonly from: number;
  to: number;
  end?: 'replaced' | 'dropped' | 'destroyed';
}

const copiesOf = memoized((log: Log) => {
  const copies: Copy[] = [];
  for (const { kind, node, time, data } of eventsOf(log, 'storeEvent', 'crashed', 'stopped')) {
    const change = kind === 'storeEvent' ? (data.fields as Omit<Change, 'kind'>) : undefined;
    const isKept = kind === 'storeEvent' && data.name === 'kept';
    const end = change === undefined ? 'destroyed' : isKept ? 'replaced' : 'dropped';
    for (const copy of copies)
      if (copy.node === node && copy.to >= time && (!change || copy.key === change.key))
        if (copy.end === undefined || !change) Object.assign(copy, { to: time, end });
    if (!isKept) continue;
    const content = change!.state === 'value' ? change!.value : undefined;
    copies.push({ node, key: change!.key, content, from: time, to: Infinity });
  }
  return copies;
});

/** Whether an acknowledged write has enough holders at the end of a tick, or needs none. */
function isHeld(log: Log, ack: EventView<'completed'>, tick: number): boolean {
  const { key } = ack.data;
  const isOfKey = ({ data, time }: EventView<'invoked' | 'completed'>) =>
    data.key === key && data.operation !== 'read' && time <= tick;
  const writes = eventsOf(log, 'invoked').filter(isOfKey);
  const ends = eventsOf(log, 'completed').filter((e) => isOfKey(e) && e.data.outcome !== 'unknown');
  const attempts = writes.filter((each) => isSameRequest(each, ack));
  const skew = skewAt(log, tick);
  const from = attempts[0]!.time - skew;
  const canOutrank = (content: string | undefined) => {
    const begun = writes.filter((each) => contentOf(each) === content);
    const ended = ends.filter((end) => begun.some((each) => isSameRequest(each, end)));
    return ended.length < begun.length || ended.some(({ time }) => time >= from);
  };
  const mayHaveExpired = ({ time, data }: Start) => {
    const ttlTicks = data.options?.ttlTicks ?? 0;
    return ttlTicks > 0 && time + ttlTicks <= tick + skew;
  };
  if (writes.some((each) => mayHaveExpired(each) && canOutrank(contentOf(each)))) return true;

  const start = attempts.findLast(({ node, id }) => node === ack.node && id < ack.id)!;
  const rings = ringsOf(log).filter(({ node, id }) => node === ack.node && id < ack.id);
  const known = rings
    .slice(rings.findLastIndex(({ id }) => id < start.id))
    .map((ring) => replicasOn(log, ring, key));
  const fewest = Math.min(...known.map(({ length }) => length));
  const copies = copiesOf(log).filter((each) => each.key === key && each.from <= tick);
  const tombstones = copies.filter(({ content, to }) => content === undefined && to >= from);
  const purges = tombstones.filter(({ end, to }) => end === 'dropped' && to <= tick);
  const wasEverywhere = new Set(tombstones.map(({ node }) => node)).size >= fewest;
  if (canOutrank(undefined) && purges.length > 0 && wasEverywhere) return true;

  const holders = nodesOf(log).filter((node) => {
    const own = copies.filter((each) => each.node === node);
    const current = own.find(({ to }) => to > tick);
    const mayLack = known.flat().includes(node) || purges.some((each) => each.node === node);
    if ((current !== undefined || mayLack) && canOutrank(current?.content)) return true;
    const isRegained = (copy: Copy) =>
      own.slice(own.indexOf(copy) + 1).some(({ content }) => content === copy.content) &&
      writes.filter((each) => contentOf(each) === copy.content).length === 1;
    return own
      .filter((copy) => copy.end === 'destroyed' && copy.to <= tick && copy.to >= from)
      .some((copy) => canOutrank(copy.content) && !isRegained(copy));
  });
  const asked = start.data.options?.quorum ?? 0;
  const quorum = asked > 0 ? asked : log.scenario.cluster.store!.writeQuorum;
  return holders.length >= Math.min(quorum, fewest);
}

function losesHolders(log: Log): boolean {
  return eventsOf(log, 'completed')
    .filter(({ data }) => data.operation !== 'read' && data.outcome === 'ok')
    .some((ack) => {
      const copies = copiesOf(log).filter(({ key }) => key === ack.data.key);
      const ticks = new Set([ack.time, ...copies.flatMap(({ from, to }) => [from, to])]);
      return [...ticks].some(
        (tick) => tick >= ack.time && tick < log.end && !isHeld(log, ack, tick),
      );
    });
}

/** The share of a tick that counts toward a node's deadline. */
function rateOf(log: Log, node: number, tick: number): number {
  const steps = log.run.plan.faults.filter(
    (step) => 'slowSyncTicks' in step && 'nodes' in step.disk && step.disk.nodes.includes(node),
  ) as { at: number; slowSyncTicks: number }[];
  const isSlow = steps.some(({ at, slowSyncTicks: ticks }, i) => {
    return ticks > 0 && at <= tick && tick < (steps[i + 1]?.at ?? Infinity) + ticks;
  });
  if (isSlow || isPaused(log, node, tick)) return 0;
  return 1 + Math.min(0, clocksAt(log, tick)[node - 1]!.drift / 1e6);
}

function leavesUnanswered(log: Log): boolean {
  const limit = 10 * log.scenario.cluster.store!.operationTimeoutTicks;
  return eventsOf(log, 'invoked').some((start) => {
    const { node, id, time } = start;
    const downs = downsOf(log, node);
    const bootedAfter = downs.findLast((each) => each.id < id)?.id ?? 0;
    const others = eventsOf(log, 'invoked', 'completed').filter(
      (each) => each.node === node && each.id > bootedAfter && isSameRequest(start, each),
    );
    if (others.some((each) => each.kind === 'completed' && each.id < id)) return false;
    const ends = [...others, ...downs].filter((each) => each.id > id).map((each) => each.time);
    const ticks = range(time, Math.max(time, Math.min(...ends, log.end) - 1));
    return ticks.reduce((sum, tick) => sum + rateOf(log, node, tick), 0) >= limit;
  });
}

function misplacesKeys(log: Log): boolean {
  const settle = settleTimeOf(log);
  const views = eventsOf(log, 'joined', 'returned', 'removed', 'left');
  const faults = eventsOf(log, 'started', 'crashed', 'stopped', 'paused', 'resumed', 'changed');
  const changes = [...views, ...faults].map(({ time }) => time).sort((a, b) => a - b);
  const [lossFrom = Infinity, lossTo = Infinity] = lossChanges(log);
  const { faults: steps } = log.run.plan;
  const isFaulty = (tick: number) =>
    (tick >= lossFrom && tick < lossTo + settle) ||
    steps.some(
      (step) =>
        ('link' in step || 'partition' in step) &&
        step.at <= tick &&
        !steps.some((each) => 'heal' in each && each.heal === step.id && each.at <= tick),
    );
  const quiet = changes.flatMap((since, i) =>
    range(1, Math.ceil(log.end / settle))
      .map((count) => since + count * settle)
      .filter((tick) => tick < (changes[i + 1] ?? log.end) && !isFaulty(tick)),
  );
  return quiet.some((tick) => {
    const nodes = nodesOf(log).flatMap((node) => {
      const isOwn = (each: EventView) => each.node === node && each.time <= tick;
      const start = eventsOf(log, 'started', 'crashed', 'stopped').findLast(isOwn);
      if (start?.kind !== 'started' || isPaused(log, node, tick)) return [];
      const own = views.filter((each) => isOwn(each) && each.id > start.id);
      const view = nodesOf(log).filter((member) =>
        ['joined', 'returned'].includes(own.findLast((e) => e.data.member === member)?.kind ?? ''),
      );
      return { view: view.join(), ring: ringsOf(log).findLast(isOwn)! };
    });
    const keys = eventsOf(log, 'invoked').flatMap(({ time, data }) =>
      time <= tick ? data.key : [],
    );
    return keys.some((key) => {
      const placed = ({ ring }: (typeof nodes)[number]) => replicasOn(log, ring, key).sort().join();
      return nodes.some((a) => nodes.some((b) => a.view === b.view && placed(a) !== placed(b)));
    });
  });
}

/** Whether each check fails. */
export const STORE_RULES = {
  writesReachQuorum: losesHolders,
  coordinatorsAnswer: leavesUnanswered,
  placementsAgree: misplacesKeys,
};
