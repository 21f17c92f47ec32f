/**
 * Computes each node's share of a token ring, the shares that theory predicts, and how much data a
 * ring change moves.
 */

import { type Address, nodeName } from '../../host/base/address';
import { type TokenRange, countPositions } from '../../hash-table/ring/placement/token-range';
import {
  changedRanges,
  newOwner,
  splitRanges,
  type TokenRing,
} from '../../hash-table/ring/placement/token-ring';
import {
  copiedByJoin,
  meanPeakOfOneToken,
  movedByJoin,
  peakBand,
  shareDeviation,
  shareQuantile,
} from '../predictions/ring-load';

/** One node's share of the ring, as fractions from 0 to 1. */
export interface NodeLoad {
  readonly node: string;
  readonly zone?: string;
  /** The fraction of the ring for which the node is the primary replica. */
  readonly primary: number;
  /** The fraction of the ring that the node stores, as the primary or as another replica. */
  readonly copies: number;
}

/** A token range whose positions all have the same replicas. */
export interface TokenRangeShare extends TokenRange {
  readonly share: number;
}

/** Expected values for randomly placed tokens. Shares are relative to the mean share. */
export interface LoadTheory {
  /** Coefficient of variation of the primary shares. */
  readonly deviation: number;
  /** The 5th and 95th percentiles of a node's share. */
  readonly ofNode: readonly [low: number, high: number];
  /** The 5th and 95th percentiles of the largest node's share. */
  readonly ofLargest: readonly [low: number, high: number];
  /**
   * The expected share of the most loaded node. Computed only for one token per node, and null
   * otherwise.
   */
  readonly meanOfLargest: number | null;
}

export interface RingLoad {
  readonly loads: readonly NodeLoad[];
  /** Peak-to-mean ratio of the fraction of the ring for which each node is the primary replica. */
  readonly peakToMean: number;
  /** Coefficient of variation of the primary shares. */
  readonly deviation: number;
  /**
   * Peak-to-mean ratio of the fraction of the ring that each node stores, counting all replicas.
   */
  readonly copiesPeakToMean: number;
  readonly theory: LoadTheory;
}

/** The data moved when a node joins or leaves. */
export interface RingMove {
  readonly node: string;
  readonly change: 'joins' | 'leaves';
  /** The zone that a joining node is assumed to have, if any. */
  readonly zone?: string;
  /** The fraction of the ring whose primary changes. */
  readonly moved: number;
  /** The fraction of the ring that must be copied to a new replica. */
  readonly copied: number;
  /** The theoretical means of `moved` and `copied`. */
  readonly expected: { readonly moved: number; readonly copied: number };
  /**
   * Results for a sample of keys: how many keys were sampled, how many got a new primary, and how
   * many copies had to be sent to new replicas.
   */
  readonly keys: { readonly all: number; readonly moved: number; readonly copied: number };
  /**
   * Number of sampled keys whose primary changed although neither the old nor the new primary is
   * the node that joined or left.
   */
  readonly movedElsewhere: number;
  /** Replicas per key after the change, limited by the number of nodes. */
  readonly copies: number;
}

export function ringLoad(ring: TokenRing, tokens: number, replicas: number): RingLoad {
  const loads = ring.owners.map(({ address, zone }) => ({
    node: nodeName(address),
    ...(zone !== undefined && { zone }),
    primary: shareOf(ring, ring.rangesOf(address, 1)),
    copies: shareOf(ring, ring.rangesOf(address, replicas)),
  }));
  const nodes = loads.length;
  const offs = loads.map(({ primary }) => nodes * primary - 1);
  const squares = offs.reduce((sum, off) => sum + off * off, 0);
  const held = Math.min(replicas, nodes) / nodes;
  return {
    loads,
    peakToMean: nodes * Math.max(...loads.map(({ primary }) => primary)),
    deviation: Math.sqrt(squares / nodes),
    copiesPeakToMean: Math.max(...loads.map(({ copies }) => copies)) / held,
    theory: {
      deviation: shareDeviation(nodes, tokens),
      ofNode: [0.05, 0.95].map((low) => nodes * shareQuantile(nodes, tokens, low)) as [
        number,
        number,
      ],
      ofLargest: peakBand(nodes, tokens),
      meanOfLargest: tokens === 1 ? meanPeakOfOneToken(nodes) : null,
    },
  };
}

/** The ring's token ranges, starting at position 0. */
export function tokenRangeShares(ring: TokenRing): TokenRangeShare[] {
  const { size } = ring.space;
  return splitRanges([{ first: 0, last: size - 1 }], [ring]).map(({ first, last }) => {
    return { first, last, share: (last - first + 1) / size };
  });
}

/** The replicas of a token range, primary first. */
export function ownersOf(ring: TokenRing, { last }: TokenRangeShare, replicas: number): string[] {
  return ring.preferenceListAt(last, replicas).map(({ address }) => nodeName(address));
}

export type RingChange =
  { readonly joins: Address; readonly zone?: string | undefined } | { readonly leaves: Address };

export function ringAfter(before: TokenRing, change: RingChange): TokenRing {
  return before.withChanges(
    'joins' in change
      ? { joined: [newOwner(change.joins, 0, change.zone)] }
      : { left: [change.leaves] },
  );
}

/**
 * Computes how much data moves when a node joins or leaves the ring.
 * @param keys number of sample keys to place
 */
export function ringMove(
  before: TokenRing,
  change: RingChange,
  replicas: number,
  keys: number,
): RingMove {
  const joins = 'joins' in change;
  const address = joins ? change.joins : change.leaves;
  const after = ringAfter(before, change);
  // Count the nodes other than the one that joins or leaves. A leave moves as much data as the
  // corresponding join, so both use the formulas for a join.
  const others = Math.min(before.owners.length, after.owners.length);
  // If every remaining node already stores every key, no data moves when a node leaves.
  const needsCopies = joins || others >= replicas;
  return {
    node: nodeName(address),
    change: joins ? 'joins' : 'leaves',
    ...(joins && change.zone !== undefined && { zone: change.zone }),
    moved: shareOf(before, changedRanges(before, after, 1)),
    copied: needsCopies ? shareOf(before, changedRanges(before, after, replicas)) : 0,
    expected: {
      moved: movedByJoin(others),
      copied: needsCopies ? expectedCopies(joins ? after : before, address, replicas) : 0,
    },
    ...movedKeys(before, after, { address, replicas, keys }),
    copies: Math.min(replicas, after.owners.length),
  };
}

/** With one zone for each replica, the nodes of a zone share one copy of the ring. */
function expectedCopies({ owners }: TokenRing, node: Address, replicas: number): number {
  const zones = owners.map(({ address, zone }) => zone ?? address);
  if (new Set(zones).size !== replicas) return copiedByJoin(owners.length - 1, replicas);
  const own = zones[owners.findIndex(({ address }) => address === node)];
  return 1 / zones.filter((zone) => zone === own).length;
}

function movedKeys(
  before: TokenRing,
  after: TokenRing,
  {
    address,
    replicas,
    keys,
  }: { readonly address: number; readonly replicas: number; readonly keys: number },
): Pick<RingMove, 'keys' | 'movedElsewhere'> {
  let moved = 0;
  let copied = 0;
  let movedElsewhere = 0;
  for (let i = 1; i <= keys; i++) {
    const key = `k${i}`;
    const old = before.preferenceList(key, replicas);
    const now = after.preferenceList(key, replicas);
    const was = old[0]?.address;
    const is = now[0]?.address;
    if (was !== is) moved++;
    if (was !== is && was !== address && is !== address) movedElsewhere++;
    copied += now.filter((owner) => !old.some((each) => each.address === owner.address)).length;
  }
  return { keys: { all: keys, moved, copied }, movedElsewhere };
}

function shareOf({ space }: TokenRing, arcs: readonly TokenRange[]): number {
  return countPositions(arcs) / space.size;
}
