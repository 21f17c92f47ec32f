/**
 * Selects the nodes that an operation is sent to, and decides when enough have responded.
 *
 * During a range movement, pending replicas are included. A quorum is then a quorum of both the
 * current and the next ring, so it intersects the quorums of coordinators that use either.
 * Cassandra does this only for writes, by adding the pending replicas to `blockFor`;
 * CASSANDRA-21200 proposes counting a pending replica and the one it replaces as one. Here it also
 * applies to reads, as in joint consensus (Ongaro and Ousterhout, 2014, section 6).
 */

import type { Address } from '../../host/base/address';
import type { PendingRule } from '../ring/placement/ring-settings';
import type { Owner, Replacement, RingVersion } from '../ring/ring-version';
import type { QuorumOptions } from '../store/store-options';

/** A recipient of a request: a replica or, if `home` is set, a fallback node for that replica. */
export interface QuorumTarget extends Owner {
  readonly home?: Owner;
}

export interface Quorum {
  /** The nodes that may be sent the request. No address appears twice. */
  readonly targets: readonly QuorumTarget[];
  /**
   * The minimum number of responses in a quorum. During a ring change, `isMetBy` may require more.
   */
  readonly required: number;
  /** Whether the nodes that have responded form a quorum. */
  isMetBy(answered: readonly Address[]): boolean;
}

/** Determines which responses count toward a quorum. */
export interface QuorumRules {
  readonly pending: PendingRule;
  /** Whether responses from a sloppy quorum's fallback nodes count toward the quorum. */
  readonly countHints: boolean;
}

/**
 * Builds the quorum for a key from its current replicas (or their fallback nodes) and any pending
 * replicas.
 * @param required R or W
 */
export function quorumOf(
  ring: RingVersion,
  key: string,
  replicas: number,
  asked: readonly QuorumTarget[],
  required: number,
  rules: QuorumRules,
): Quorum {
  const replacements = ring.replacedBy(key, replicas);
  if (replacements.length > 0) return jointQuorum(replacements, asked, required, rules);
  return new ThresholdQuorum(asked, countedOf(asked, rules), required);
}

/**
 * Builds the quorum to use during a ring change. It is met only when the responses form a quorum in
 * both the current and the next ring.
 */
function jointQuorum(
  replacements: readonly Replacement[],
  asked: readonly QuorumTarget[],
  required: number,
  rules: QuorumRules,
): Quorum {
  const pending: QuorumTarget[] = replacements.map((each) => each.pending);
  // Exclude fallback nodes that are also pending replicas, so that no node is counted twice.
  const present = asked.filter(({ address, home }) => {
    return home === undefined || !pending.some((each) => each.address === address);
  });
  const targets = [...present, ...pending];
  const counted = countedOf(present, rules);
  if (rules.pending === 'inflate') {
    return new ThresholdQuorum(targets, [...counted, ...pending], required + pending.length);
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

function countedOf(
  targets: readonly QuorumTarget[],
  { countHints }: QuorumRules,
): readonly QuorumTarget[] {
  return countHints || targets.every(isReplica) ? targets : targets.filter(isReplica);
}

/** Whether a request's recipient is one of the key's replicas, as opposed to a fallback node. */
export function isReplica({ home }: QuorumTarget): boolean {
  return home === undefined;
}

/** A quorum that is met once `required` of the eligible nodes have responded. */
class ThresholdQuorum implements Quorum {
  constructor(
    readonly targets: readonly QuorumTarget[],
    private readonly counted: readonly QuorumTarget[],
    readonly required: number,
  ) {}

  isMetBy(answered: readonly Address[]): boolean {
    return answered.length >= this.required && countOf(this.counted, answered) >= this.required;
  }
}

/** The replicas of a key. With a sloppy quorum, fallback nodes replace those that are down. */
export function targetsOf(
  ring: RingVersion,
  key: string,
  { replicas, quorum }: QuorumOptions,
  isUp: (node: Address) => boolean,
): readonly QuorumTarget[] {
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

function countOf(targets: readonly QuorumTarget[], answered: readonly Address[]): number {
  let count = 0;
  for (const { address } of targets) if (answered.includes(address)) count++;
  return count;
}
