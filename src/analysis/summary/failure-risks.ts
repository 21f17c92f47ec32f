/** Computes exactly how likely a few simultaneous failures are to hit the replicas of one key. */

import { ringOf } from '../../hash-table/ring/placement/initial-ring';
import { type Address, allNodes } from '../../host/base/address';
import { ringPlan, type Scenario } from '../../scenario/model/scenario';
import { defaultReplicas } from '../../scenario/sections/ring-options';
import { tokenRangeShares } from './ring-load';

/** What happens if owners that are chosen at random fail at once. Chances are from 0 to 1. */
export interface FailureRisk {
  /** The number of owners that fail. */
  readonly failures: number;
  /** The chance that some token range has fewer live replicas than the larger of R and W. */
  readonly quorumLost: number;
  /** The chance that some token range has no live replica. */
  readonly allCopiesLost: number;
}

/** Limits the tokens times the cube of the replication factor, with which the work grows. */
const WORK_MAX = 10_000_000;

/**
 * Returns the risks of two and of three failures on a scenario's initial ring, if it has that many
 * owners. Returns undefined if its tokens, times the cube of its replicas, exceed ten million.
 */
export function failureRisks({ cluster }: Scenario): FailureRisk[] | undefined {
  const { space, owners = allNodes(cluster.nodes) } = ringPlan(cluster);
  const ring = ringOf(space, owners);
  const {
    replicas = defaultReplicas(cluster.ring.preset),
    readQuorum = 1,
    writeQuorum = 2,
  } = cluster.store ?? {};
  const copies = Math.min(replicas, owners.length);
  if (ring.tokenCount * copies * copies * copies > WORK_MAX) return undefined;
  const sets = tokenRangeShares(ring).map(({ last }) =>
    ring
      .preferenceListAt(last, copies)
      .map(({ address }) => address)
      .sort((a, b) => a - b),
  );
  const spare = Math.max(0, copies - Math.max(readQuorum, writeQuorum));
  return [2, 3]
    .filter((failures) => failures <= owners.length)
    .map((failures) => {
      const chanceOf = (hits: number) =>
        countFatal(sets, owners.length, failures, hits) / choose(owners.length, failures);
      return { failures, quorumLost: chanceOf(spare + 1), allCopiesLost: chanceOf(copies) };
    });
}

/** Counts the ways to choose `failures` nodes, of which at least `hits` are in one sorted set. */
function countFatal(
  sets: readonly Address[][],
  nodes: number,
  failures: number,
  hits: number,
): number {
  if (hits > failures) return 0;
  const groups = new Map<string, Address[]>();
  for (const set of sets) for (const group of subsets(set, hits)) groups.set(group.join(), group);
  if (hits === failures) return groups.size;
  if (hits === 1) return choose(nodes, failures) - choose(nodes - groups.size, failures);
  // Count the triples that contain a fatal pair, by inclusion and exclusion.
  const partners = new Map(Array.from(new Set(sets.flat()), (node) => [node, new Set<Address>()]));
  let count = 0;
  for (const [a, b] of groups.values()) {
    const ofA = partners.get(a!)!;
    const ofB = partners.get(b!)!;
    // A third node makes a new triple unless it already forms a pair with one of the two.
    count += nodes - 2 - ofA.size - ofB.size;
    for (const node of ofA) if (ofB.has(node)) count++;
    ofA.add(b!);
    ofB.add(a!);
  }
  return count;
}

function subsets(items: readonly Address[], size: number): Address[][] {
  if (size === 0) return [[]];
  return items.flatMap((first, i) =>
    subsets(items.slice(i + 1), size - 1).map((rest) => [first, ...rest]),
  );
}

function choose(n: number, k: number): number {
  return k === 0 ? 1 : (n * choose(n - 1, k - 1)) / k;
}
