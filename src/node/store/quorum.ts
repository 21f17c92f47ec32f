/**
 * Whom a coordinator asks to carry out an operation, and when enough of them have. While a range
 * moves, the replicas that are to be are asked as well, so that a quorum is one of the present ring and of
 * the one that comes: it meets those of both, whoever goes by which. Cassandra does so for writes alone, where
 * `blockFor` grows by the pending replicas; that one of these and the one it replaces count as one is proposed
 * for it (CASSANDRA-21200). Here it holds for reads, too, as both majorities decide in joint consensus (Ongaro
 * and Ousterhout, 2014, section 6).
 */

import type { Address } from '../address';
import type { PendingRule } from '../ring/ring-settings';
import type { Owner, Replacement, RingVersion } from '../ring/ring-version';

/** How many replicas a key has, and how many of them have to answer. */
export interface QuorumOptions {
  /** Replicas of a key: N. */
  readonly replicas: number;
  /** Replies that end a read: R. */
  readonly readQuorum: number;
  /** Acknowledgements that end a write: W. */
  readonly writeQuorum: number;
  /** Ticks until an operation without its quorum is given up. */
  readonly operationTimeoutTicks: number;
  /**
   * `strict`: the replicas of the key alone, and R + W > N; `sloppy`: in the place of one that is
   * believed to be down, the next node on the ring that is up (Dynamo, 2007, section 4.6). Unless
   * given, the replicas alone, with any R and W.
   */
  readonly quorum?: 'strict' | 'sloppy';
  /**
   * Whether a ring that has fewer owners than R or W is served by all that it has, as while a cluster grows from one
   * node; else it is not served.
   */
  readonly startsSmall?: boolean;
}

/** A node that is asked: a replica or, where `home` is given, one that stands in for that replica. */
export interface Target extends Owner {
  readonly home?: Owner;
}

export interface Quorum {
  readonly targets: readonly Target[];
  /** How many have to acknowledge, or to answer, of those that count. */
  readonly required: number;
  /** Whether enough of the targets are among these. */
  isMetBy(answered: readonly Address[]): boolean;
}

/** What quorums go by beside the numbers. */
export interface QuorumRules {
  readonly pending: PendingRule;
  /** Whether whoever stands in for a replica counts. */
  readonly countHints: boolean;
}

/**
 * Of a key: those who are asked for its present replicas, and the pending ones.
 * @param required R or W
 */
export function quorumOf(
  ring: RingVersion,
  key: string,
  replicas: number,
  asked: readonly Target[],
  required: number,
  rules: QuorumRules,
): Quorum {
  const replacements = ring.replacedBy(key, replicas);
  if (replacements.length > 0) return quorumOfBoth(replacements, asked, required, rules);
  return new AnyOf(asked, countedOf(asked, rules), required);
}

/** One of the present ring and of the one that comes. */
function quorumOfBoth(
  replacements: readonly Replacement[],
  asked: readonly Target[],
  required: number,
  rules: QuorumRules,
): Quorum {
  const pending: Target[] = replacements.map((each) => each.pending);
  // A pending replica has the write anyway: it stands in for nobody.
  const present = asked.filter(({ address, home }) => {
    return home === undefined || !pending.some((each) => each.address === address);
  });
  const targets = [...present, ...pending];
  const counted = countedOf(present, rules);
  if (rules.pending === 'inflate') {
    return new AnyOf(targets, [...counted, ...pending], required + pending.length);
  }
  const partner = new Map(replacements.map((each) => [each.replaced?.address, each.pending]));
  const isMetBy = (acked: readonly Address[]) => {
    const slots = counted.filter(({ address, home }) => {
      const other = partner.get(home?.address ?? address);
      return acked.includes(address) && (other === undefined || acked.includes(other.address));
    });
    return slots.length >= required;
  };
  return { targets, required, isMetBy };
}

function countedOf(targets: readonly Target[], { countHints }: QuorumRules): readonly Target[] {
  return countHints || targets.every(isReplica) ? targets : targets.filter(isReplica);
}

/** Whether it is asked for itself, and stands in for nobody. */
export function isReplica({ home }: Target): boolean {
  return home === undefined;
}

/** Any so many of those who count. */
class AnyOf implements Quorum {
  constructor(
    readonly targets: readonly Target[],
    private readonly counted: readonly Target[],
    readonly required: number,
  ) {}

  isMetBy(answered: readonly Address[]): boolean {
    return answered.length >= this.required && countOf(this.counted, answered) >= this.required;
  }
}

/** The replicas of a key or, with a sloppy quorum, who stands in for those that are down. */
export function targetsOf(
  ring: RingVersion,
  key: string,
  { replicas, quorum }: QuorumOptions,
  isUp: (node: Address) => boolean,
): readonly Target[] {
  const homes = ring.preferenceList(key, replicas);
  if (quorum !== 'sloppy') return homes;
  const down = homes.filter(({ address }) => !isUp(address));
  if (down.length === 0) return homes;
  const others = ring.preferenceList(key, ring.owners.length).slice(homes.length);
  const fallbacks = others.filter(({ address }) => isUp(address));
  return homes.map((home) => {
    const fallback = down.includes(home) ? fallbacks.shift() : undefined;
    return fallback === undefined ? home : { ...fallback, home };
  });
}

function countOf(targets: readonly Target[], answered: readonly Address[]): number {
  let count = 0;
  for (const { address } of targets) if (answered.includes(address)) count++;
  return count;
}
