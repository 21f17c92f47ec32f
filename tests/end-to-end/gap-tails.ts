/**
 * Compares the measured distribution of heartbeat gaps with the tail bound from which the gossip
 * fan-out is derived.
 */

import { createApplication } from '../../src/application/create-application';
import { fanOutFor, spreadPeriods, reachExponent } from '../../src/membership/heartbeat/fan-out';
import { readConf } from '../../src/scenario/formats/conf/read';

interface MemberRow {
  readonly heartbeat: number;
  /** The observer's own heartbeat when it last saw this member's heartbeat increase. */
  readonly heardAt: number;
}

/** All nodes have joined by this tick, at any cluster size. */
const SETTLED_TICK = 60;

/** Returns a histogram of gap lengths over all (observer, member, tick) triples and all seeds. */
export function gapCounts(nodes: number, loss: number, seeds: number, ticks: number): number[] {
  const { scenario } = readConf('gaps.conf', Buffer.from(`MAX_NNB: ${nodes}\nSINGLE_FAILURE: 1\n`));
  const network = {
    ...scenario.network,
    loss: { probability: loss, firstTick: SETTLED_TICK, lastTick: Infinity },
  };
  const quiet = { ...scenario, network, faults: [], durationTicks: Infinity };
  const counts: number[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const { kernel } = createApplication(quiet, `gaps ${seed}`);
    for (let tick = SETTLED_TICK; tick < SETTLED_TICK + ticks; tick++) {
      kernel.advance(tick);
      for (let node = 1; node <= nodes; node++) {
        const { members } = kernel.inspect(node) as { members: readonly MemberRow[] };
        // The node increments its heartbeat after it processes the tick's messages.
        const now = members[0]!.heartbeat - 1;
        for (const { heardAt } of members.slice(1)) {
          const gap = now - heardAt;
          counts[gap] = (counts[gap] ?? 0) + 1;
        }
      }
    }
  }
  return Array.from(counts, (count: number | undefined) => count ?? 0);
}

/** The fraction of gaps that last at least `gap` ticks. */
export function tailShare(counts: readonly number[], gap: number): number {
  const sum = (from: number) => counts.slice(from).reduce((total, count) => total + count, 0);
  return sum(gap) / sum(0);
}

/** The upper bound on that fraction that the fan-out rule assumes at its design loss rate. */
export function tailBound(
  nodes: number,
  failTicks: number,
  removeTicks: number,
  gap: number,
): number {
  const fanOut = fanOutFor(nodes, failTicks, removeTicks);
  return Math.exp(-reachExponent(nodes, fanOut) * Math.max(0, gap - spreadPeriods(nodes, fanOut)));
}
