/** `replicated` and `replicasAgree`, from "Checks of replicas" in docs/reference/results.md. */

import { isSameVersion } from '../../../src/hash-table/data/record';
import { allOf, type Definition, eventsOf, type Log, memoized } from '../definition';
import { hadClockFault } from '../model/clocks';
import { holds, replicasOf, type State, stateAt } from '../model/cluster';
import { converges, lastFaultOf } from '../model/deadlines';
import { isPurged, valuesOf } from '../model/writes';

function liveReplicas(log: Log, state: State, key: string): number[] {
  return replicasOf(log, state.ring, key).filter((node) => state.live.includes(node));
}

export const replicated: Definition<'replicated'> = (log, { copies, withinTicks }) =>
  allOf(
    valuesOf(log).map((write) => {
      const isReplicated = (tick: number) => {
        if (tick >= write.until) return true;
        const state = stateAt(log, tick);
        const holders = state.live.filter((node) => holds(state, node, write));
        if (copies !== undefined) return holders.length >= copies;
        const replicas = liveReplicas(log, state, write.key);
        return replicas.length > 0 && replicas.every((node) => holders.includes(node));
      };
      const answer = converges(
        log,
        withinTicks,
        isReplicated,
        Math.max(lastFaultOf(log), write.time),
      );
      if (answer === 'pass') return write.until < log.end ? 'excused' : 'pass';
      return withinTicks === undefined && write.goneAt < Infinity && hadClockFault(log, log.end)
        ? 'unknown'
        : answer;
    }),
  );

/** The first event that shows each version of each key. */
const versionsOf = memoized((log: Log) =>
  eventsOf(log, 'served', 'copied', 'recalled').filter(
    (event, _, all) =>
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
            live.includes(node) && key === data.key && isSameVersion(version, data.version),
        );
      const agrees = (tick: number) => {
        const state = stateAt(log, tick);
        const stores = storesOf(state);
        if (stores.length === 0) return true;
        const replicas = liveReplicas(log, state, data.key);
        const hasPurged = (node: number) =>
          isPurged(log, data, tick) &&
          !state.copies.some((each) => each.node === node && each.key === data.key);
        return (
          stores.every(({ node }) => replicas.includes(node)) &&
          replicas.every((node) => holds(state, node, data) || hasPurged(node))
        );
      };
      const answer = converges(log, withinTicks, agrees, Math.max(lastFaultOf(log), time));
      const isLost = storesOf(stateAt(log, log.end)).length === 0 && !isPurged(log, data, log.end);
      return answer === 'pass' && isLost ? 'excused' : answer;
    }),
  );
