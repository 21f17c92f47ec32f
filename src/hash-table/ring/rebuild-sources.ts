export interface QuorumSizes {
  /** N, R and W. */
  readonly replicas: number;
  readonly readQuorum: number;
  readonly writeQuorum: number;
}

/**
 * How many other replicas a rebuild must copy, so that one of them has every acknowledged write.
 * If reads are majorities, it must also find a write that only a read quorum has stored, because a
 * read may have returned it.
 */
export function rebuildSourceCount({ replicas, readQuorum, writeQuorum }: QuorumSizes): number {
  const holders = 2 * readQuorum > replicas ? Math.min(readQuorum, writeQuorum) : writeQuorum;
  return replicas - holders + 1;
}
