/** Defines the checks that must hold once the faults have stopped. */

import { covers, NO_VERSION } from '../../../src/hash-table/data/record';
import { isClient } from '../../../src/host/base/address';
import { type Answer, type Definition, eventsOf, type Log, lossChanges } from '../definition';
import {
  type Copy,
  holds,
  isPurged,
  latestValues,
  liveReplicas,
  memoized,
  type State,
  statesOf,
  tickStatesOf,
  versionOn,
  type Write,
} from './states';

export const lastFaultOf = memoized((log: Log): number => {
  const faults = eventsOf(log, 'started', 'crashed', 'stopped', 'paused', 'resumed', 'changed');
  const requests = log.run.plan.faults.filter(
    (step) => 'addOwner' in step || 'removeOwner' in step || 'forceRemove' in step,
  );
  return Math.max(
    ...faults.filter(({ node }) => !isClient(node)).map(({ time }) => time),
    ...requests.map(({ at }) => at),
    ...lossChanges(log),
  );
});

/** Whether the cluster at a tick lags behind the writes of an earlier state. */
type Lags = (state: State, earlier: State, tick: number) => boolean;

/** Without `within`, this assumes that the run has outlasted the default deadline. */
function converges(log: Log, within: number | undefined, lags: Lags, hasKeys: boolean): Answer {
  const states = tickStatesOf(log);
  const last = states.at(-1)!;
  if (within !== undefined) {
    const deadline = lastFaultOf(log) + within;
    const stateAt = (tick: number) => states.findLast(({ time }) => time <= tick)!;
    // A lag can begin only when one of the two states changes.
    const ticks = [deadline, ...states.flatMap(({ time }) => [time, time + within])];
    const isLate = (tick: number) => lags(stateAt(tick), stateAt(tick - within), tick);
    if (ticks.filter((tick) => tick >= deadline && tick < log.end).some(isLate)) return 'fail';
  }
  if (lags(last, last, log.end)) return within === undefined ? 'fail' : 'unknown';
  return hasKeys ? 'pass' : 'unknown';
}

/** Every acknowledged value is on all its live replicas and at least one, or on `copies` live nodes. */
export const replicated: Definition<'replicated'> = (log, { copies, withinTicks }) => {
  const valuesAt = (state: State, tick: number) =>
    latestValues(state).filter(({ expiresAt }) => tick < expiresAt);
  function isShort(state: State, key: string, values: readonly Write[]): boolean {
    const own = values.filter((value) => value.key === key && !isPurged(state, value));
    const holders = state.live.filter((node) => own.every((value) => holds(state, node, value)));
    const replicas = liveReplicas(state, key);
    if (own.length === 0) return false;
    if (copies !== undefined) return holders.length < copies;
    return replicas.length === 0 || replicas.some((node) => !holders.includes(node));
  }
  const lags: Lags = (state, earlier, tick) =>
    valuesAt(state, tick).some(({ key }) => isShort(state, key, valuesAt(earlier, tick)));
  return converges(log, withinTicks, lags, valuesAt(statesOf(log).at(-1)!, log.end).length > 0);
};

/** The live replicas of a key hold the same version, and no other live node holds the key. */
export const replicasAgree: Definition<'replicasAgree'> = (log, { withinTicks }) => {
  const isStray = (state: State, { node, key }: Copy) =>
    state.live.includes(node) &&
    !state.replicasOf(key).includes(node) &&
    versionOn(state, node, key) !== NO_VERSION;
  function isDisputed(state: State, copy: Copy): boolean {
    const { key, version } = copy;
    const all = liveReplicas(state, key).map((node) => versionOn(state, node, key));
    const stored = all.filter((each) => each !== NO_VERSION);
    // Replicas purge at different times, but none may keep what the tombstone has deleted.
    const keepsDeleted = state.purged.some(
      (tombstone) =>
        tombstone.key === key && stored.some((each) => !covers(each, tombstone.version)),
    );
    const compared = isPurged(state, copy) && !keepsDeleted ? stored : all;
    return new Set(compared.map((each) => covers(each, version))).size > 1;
  }
  const lags: Lags = (state, { copies }) =>
    copies.some((copy) => isStray(state, copy) || isDisputed(state, copy));
  const last = statesOf(log).at(-1)!;
  const isAbsent = ({ key }: Copy) =>
    liveReplicas(last, key).length > 0 && latestValues(last).every((value) => value.key !== key);
  const hasKeys =
    last.copies.some(({ node }) => last.live.includes(node)) ||
    statesOf(log).some(({ copies }) => copies.some(isAbsent));
  return converges(log, withinTicks, lags, hasKeys);
};
