/**
 * `stabilizes`: if all replicas of a key have held a write, then whenever the cluster has been quiet,
 * each live replica holds that write or one that can outrank it.
 */

import { covers, isSameVersion } from '../../../src/hash-table/data/record';
import type { EventView } from '../../../src/host/base/events';
import type { Version } from '../../../src/host/stored-record';
import { allOf, type Definition, eventsOf, type Log, lossChanges, memoized } from '../definition';
import {
  holds,
  pausesOf,
  replicasOf,
  type State,
  stateAt,
  stateBefore,
  statesOf,
  versionOn,
} from '../model/cluster';
import { mergeTimeOf, settleTimeOf } from '../model/deadlines';
import { liveReplicas } from './convergence';

interface Obligation {
  readonly key: string;
  readonly version: Version;
  readonly from: number;
  /** The number of replicas that held it then. */
  readonly copies: number;
  /** The tick of the purge, fault or excused drop that ended it. */
  until: number;
}

/**
 * The nodes that went down with a key while a user's store ran on the node that drops it, and of which
 * that node had no news an operation timeout before the drop.
 */
function unknownLosses(log: Log, drop: EventView<'handedOff'>): Set<number> {
  const decidedAt = drop.time - log.scenario.cluster.store!.operationTimeoutTicks;
  const isOwn = ({ node, id }: EventView) => node === drop.node && id < drop.id;
  const start = eventsOf(log, 'started').findLast(isOwn)!;
  const news = eventsOf(log, 'joined', 'returned', 'removed', 'left').filter(isOwn);
  const losses = eventsOf(log, 'crashed', 'stopped').filter(
    (loss) =>
      loss.time >= start.time &&
      loss.id < drop.id &&
      loss.node !== drop.node &&
      versionOn(stateBefore(log, loss), loss.node, drop.data.key) !== undefined &&
      !news.some(
        ({ id, time, data }) => data.member === loss.node && id > loss.id && time < decidedAt,
      ),
  );
  return new Set(losses.map(({ node }) => node));
}

const obligationsOf = memoized((log: Log): Obligation[] => {
  const faults = new Map(
    eventsOf(log, 'started', 'crashed', 'stopped', 'recovered').map(({ id, node }) => [id, node]),
  );
  const purges = new Map(eventsOf(log, 'purged').map(({ id, data }) => [id, data]));
  const handOffs = log.scenario.cluster.customStore ? eventsOf(log, 'handedOff') : [];
  const drops = new Map(handOffs.map((event) => [event.id, event]));
  const isHeld = (state: State, write: Obligation) =>
    state.live.some((node) => holds(state, node, write));
  const removals = eventsOf(log, 'removing', 'handedOff', 'purged', 'crashed', 'stopped');
  const isRemoving = (state: State, node: number, key: string) =>
    removals.findLast(
      (event) =>
        event.id <= state.id &&
        event.node === node &&
        (event.kind === 'crashed' || event.kind === 'stopped' || event.data.key === key),
    )?.kind === 'removing';
  const keeps = (state: State, node: number, write: Pick<Obligation, 'key' | 'version'>) =>
    state.live.includes(node) && holds(state, node, write) && !isRemoving(state, node, write.key);
  const isKept = (state: State, write: Obligation) =>
    state.live.some((node) => keeps(state, node, write));
  const all: Obligation[] = [];
  const open = () => all.filter(({ until }) => until === Infinity);
  /** The obligations of the older writes end too. */
  const end = ({ key, version }: Pick<Obligation, 'key' | 'version'>, { time }: State) => {
    for (const write of open())
      if (write.key === key && covers(version, write.version)) write.until = time;
  };
  for (const state of statesOf(log).slice(1)) {
    const purge = purges.get(state.id);
    if (purge !== undefined) end(purge, state);
    const drop = drops.get(state.id);
    for (const write of open()) {
      const isLastCopy = drop?.data.key === write.key && !isKept(state, write);
      if (isLastCopy && unknownLosses(log, drop).size >= write.copies) end(write, state);
      const node = faults.get(state.id);
      if (node === undefined) continue;
      const before = stateBefore(log, state);
      const hadCopy = versionOn(before, node, write.key) !== undefined;
      if (hadCopy && isHeld(before, write) && !isKept(state, write)) end(write, state);
    }
    for (const { node, key, version } of state.copies) {
      const replicas = [state.ring, state.next ?? state.ring].flatMap((ring) =>
        replicasOf(log, ring, key),
      );
      const isEverywhere =
        replicas.includes(node) && replicas.every((each) => keeps(state, each, { key, version }));
      const isKnown = (each: Obligation) =>
        each.key === key && isSameVersion(each.version, version);
      const isPurged = [...purges].some(
        ([id, each]) => id <= state.id && each.key === key && covers(each.version, version),
      );
      if (isEverywhere && !isPurged && !open().some(isKnown))
        all.push({
          key,
          version,
          from: state.time,
          copies: new Set(replicas).size,
          until: Infinity,
        });
    }
  }
  return all;
});

/** A user's store may apply a delete by dropping the key. The built-in store must copy its tombstones. */
function mayBeMissing(log: Log, { key, version }: Obligation, tick: number): boolean {
  return (
    log.scenario.cluster.customStore !== undefined &&
    eventsOf(log, 'tombstoned').some(
      ({ time, data }) => time <= tick && data.key === key && covers(data.version, version),
    )
  );
}

/** The first tick at which any value of the key may have expired, on the fastest clock. */
function expiryOf(log: Log, key: string): number {
  const steps = log.run.plan.faults.filter((step) => 'clock' in step);
  const skew = steps.reduce((sum, { stepTicks = 0 }) => sum + Math.abs(stepTicks), 0);
  const writes = eventsOf(log, 'invoked').filter(({ data }) => data.key === key);
  const expiries = writes.flatMap(({ time, data: { options } }) =>
    options?.ttlTicks ? time + options.ttlTicks : [],
  );
  return Math.min(...expiries) - skew;
}

/** The extra time in which an operator-managed ring agrees on a change, and repairs its replicas. */
function ringTimeOf({ scenario: { cluster, faults } }: Log): number {
  const { offerRetryTicks, antiEntropy, operationTimeoutTicks } = cluster.store!;
  const repair = cluster.preset && antiEntropy ? (cluster.nodes - 1) * antiEntropy.everyTicks : 0;
  const losesData = faults.some(
    (step) =>
      ['rot', 'restore', 'forceRemove'].some((key) => key in step) || ('wipe' in step && step.wipe),
  );
  const rebuild = losesData ? 2 * operationTimeoutTicks : 0;
  return cluster.ring.policy === 'auto' ? 0 : Math.max(2 ** 8 * offerRetryTicks + repair, rebuild);
}

/** The periods in which the cluster is not quiet, each from its first tick to the first quiet one. */
const unrestOf = memoized((log: Log): (readonly [from: number, to: number])[] => {
  const { faults } = log.run.plan;
  const settle = settleTimeOf(log);
  const afterChange = settle + ringTimeOf(log);
  const changes = eventsOf(
    log,
    ...(['started', 'crashed', 'stopped', 'paused', 'resumed', 'changed'] as const),
    ...(['recovered', 'ringChanged'] as const),
  );
  const split = eventsOf(log, 'removed').find(
    (event) =>
      log.scenario.cluster.ring.policy === 'auto' &&
      stateBefore(log, event).live.includes(event.data.member),
  );
  const links = faults.filter((step) => 'link' in step || 'partition' in step);
  const healOf = (id: string) => faults.find((step) => 'heal' in step && step.heal === id)?.at;
  const [lossFrom, lossTo = Infinity] = lossChanges(log);
  return [
    ...changes.map(({ time }) => [time, time + afterChange] as const),
    ...changes.flatMap(({ time }) =>
      split ? [[Math.max(time, split.time), time + afterChange + mergeTimeOf(log)] as const] : [],
    ),
    ...eventsOf(log, 'joined', 'returned', 'removed', 'left').map(
      ({ time }) => [time, time + Math.ceil(settle / 2) + ringTimeOf(log)] as const,
    ),
    ...links.map(({ id, at }) => [at, healOf(id) ?? Infinity] as const),
    ...pausesOf(log).map(({ from, to }) => [from, to] as const),
    ...(lossFrom === undefined ? [] : [[lossFrom, lossTo + settle] as const]),
  ];
});

/** The quiet ticks at which a quiet period begins, or the state changes. */
const quietTicksOf = memoized((log: Log): number[] => {
  const unrest = unrestOf(log);
  const ticks = new Set([...unrest.map(([, to]) => to), ...statesOf(log).map(({ time }) => time)]);
  return [...ticks].filter(
    (tick) => tick < log.end && !unrest.some(([from, to]) => from <= tick && tick < to),
  );
});

export const stabilizes: Definition<'stabilizes'> = (log) =>
  allOf(
    obligationsOf(log).map((write) => {
      const until = Math.min(write.until, expiryOf(log, write.key));
      const isBrokenAt = (tick: number) => {
        const state = stateAt(log, tick);
        const waitsForOwner =
          state.next !== undefined ||
          state.ring.owners.some(({ address }) => !state.live.includes(address));
        if (tick < write.from || tick >= until || waitsForOwner) return false;
        return liveReplicas(log, state, write.key).some((node) =>
          versionOn(state, node, write.key) === undefined
            ? !mayBeMissing(log, write, tick)
            : !holds(state, node, write),
        );
      };
      if (quietTicksOf(log).some(isBrokenAt)) return 'fail';
      if (isBrokenAt(log.end - 1)) return 'unknown';
      return write.until === Infinity ? 'pass' : 'excused';
    }),
  );
