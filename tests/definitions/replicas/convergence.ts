/** `replicated` and `replicasAgree`, from "Checks of replicas" in docs/reference/results.md. */

import { covers, isSameVersion, NO_VERSION } from '../../../src/hash-table/data/record';
import { allOf, type Definition, eventsOf, type Log, memoized } from '../definition';
import { hadClockFault } from '../model/clocks';
import { holds, replicasOf, type State, stateAt } from '../model/cluster';
import { converges, lastFaultOf } from '../model/deadlines';
import { acknowledgedOf, isPurged, requiredAt, type Write } from '../model/writes';

export function liveReplicas(log: Log, state: State, key: string): number[] {
  return replicasOf(log, state.ring, key).filter((node) => state.live.includes(node));
}

/** Whether a write is on `copies` live nodes or, by default, on all live replicas and at least one. */
function isReplicated(log: Log, write: Write, tick: number, copies?: number): boolean {
  const state = stateAt(log, tick);
  const holders = state.live.filter((node) => holds(state, node, write));
  if (copies !== undefined) return holders.length >= copies;
  const replicas = liveReplicas(log, state, write.key);
  return replicas.length > 0 && replicas.every((node) => holders.includes(node));
}

export const replicated: Definition<'replicated'> = (log, { copies, withinTicks }) =>
  allOf(
    acknowledgedOf(log).map((write, _, all) => {
      const due = requiredAt(log, write.key, write.time);
      const stillDue = (tick: number) =>
        requiredAt(log, write.key, tick).filter((each) => due.includes(each));
      // A later value that prolongs these has a deadline of its own.
      const soFar = all.filter(({ key, time }) => key === write.key && time <= write.time);
      const isRequired = (tick: number) =>
        [stillDue(tick), soFar].every((writes) => writes.some(({ goneAt }) => tick < goneAt));
      const holdsAt = (tick: number) =>
        due.every(
          (each) => isReplicated(log, each, tick, copies) || !stillDue(tick).includes(each),
        ) || !isRequired(tick);
      const answer = converges(log, withinTicks, holdsAt, Math.max(lastFaultOf(log), write.time));
      if (answer === 'pass') return isRequired(log.end) ? 'pass' : 'excused';
      const hasTtl = requiredAt(log, write.key, log.end).every(({ goneAt }) => goneAt < Infinity);
      return withinTicks === undefined && hasTtl && hadClockFault(log, log.end)
        ? 'unknown'
        : answer;
    }),
  );

/** The first event that shows each version of each key. */
const versionsOf = memoized((log: Log) =>
  eventsOf(log, 'served', 'copied', 'recalled').filter(
    (event, _, all) =>
      !covers(NO_VERSION, event.data.version) &&
      event ===
        all.find(
          ({ data }) =>
            data.key === event.data.key && isSameVersion(data.version, event.data.version),
        ),
  ),
);

/** Each version that a live node stores must reach all live replicas, and leave the other nodes. */
export const replicasAgree: Definition<'replicasAgree'> = (log, { withinTicks }) =>
  allOf(
    versionsOf(log).map(({ time, data }) => {
      const storesOf = ({ copies, live }: State) =>
        copies.filter(
          ({ node, key, version }) =>
            live.includes(node) && key === data.key && covers(version, data.version),
        );
      const agrees = (tick: number) => {
        const state = stateAt(log, tick);
        const stores = storesOf(state);
        const before = stateAt(log, Math.max(time, tick - (withinTicks ?? 0)));
        const hadIt = (node: number) => holds(before, node, data);
        // Every copy may have been lost, and a newer write has its own deadline.
        if (stores.length === 0 || !before.copies.some(({ node }) => hadIt(node))) return true;
        const replicas = liveReplicas(log, state, data.key);
        const hasPurged = (node: number) =>
          isPurged(log, data, tick) &&
          !state.copies.some((each) => each.node === node && each.key === data.key);
        return (
          stores.every(
            ({ node, version }) =>
              replicas.includes(node) || !(hadIt(node) || isSameVersion(version, data.version)),
          ) && replicas.every((node) => holds(state, node, data) || hasPurged(node))
        );
      };
      const answer = converges(log, withinTicks, agrees, Math.max(lastFaultOf(log), time));
      const last = stateAt(log, log.end);
      const isDeleted =
        isPurged(log, data, log.end) ||
        acknowledgedOf(log).findLast(({ key }) => key === data.key)?.goneAt === 0;
      const isLost =
        storesOf(last).length === 0 && !(isDeleted && liveReplicas(log, last, data.key).length > 0);
      return answer === 'pass' && isLost ? 'excused' : answer;
    }),
  );
