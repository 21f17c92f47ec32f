/**
 * Tracks which nodes have each member in their views, and which suspect it. Nodes that start with
 * full views take no memory until their opinions change, so this scales to the largest clusters.
 */

import type { Address } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import { NodeSet } from './node-set';

/** What detecting a failure means. */
export type Detection = 'suspicion' | 'removal';

/** The nodes that have each opinion of one member. A node is in at most one of the sets. */
type Opinions = Record<'alive' | 'suspected' | 'removed', NodeSet>;

export class MemberStanding implements EventSink {
  readonly kinds = [
    'started',
    'crashed',
    'stopped',
    'knewAll',
    'joined',
    'returned',
    'suspected',
    'aliveAgain',
    'removed',
    'left',
  ] as const;
  /** The nodes that started with full views, which are also the members of those views. */
  private readonly founders = new NodeSet();
  /** The founders that have not gone down since. */
  private readonly firstBoots = new NodeSet();
  private readonly opinions = new Map<Address, Opinions>();
  /** For each member that has restarted, when it last did, and the nodes that have added it since. */
  private readonly restarts = new Map<Address, { time: number; knownTo: NodeSet }>();
  readonly booted = new NodeSet();

  on({ kind, node, time, data }: ViewFor<MemberStanding>): void {
    if (kind === 'started') {
      if (this.booted.has(node)) this.restarts.set(node, { time, knownTo: new NodeSet() });
      this.booted.add(node);
    } else if (kind === 'crashed' || kind === 'stopped') {
      this.firstBoots.delete(node);
      for (const opinions of this.opinions.values()) forget(opinions, node);
    } else if (kind === 'knewAll') {
      this.founders.add(node);
      this.firstBoots.add(node);
    } else if (kind === 'joined' || kind === 'returned') {
      this.restarts.get(data.member)?.knownTo.add(node);
      this.set(node, data.member, 'alive');
    } else if (kind === 'aliveAgain') this.set(node, data.member, 'alive');
    else this.set(node, data.member, kind === 'suspected' ? kind : 'removed');
  }

  /** Whether the observer has detected the member's absence. Undefined if it never knew the member. */
  hasDetected(observer: Address, member: Address, what: Detection): boolean | undefined {
    const opinions = this.opinions.get(member);
    if (opinions?.removed.has(observer)) return true;
    if (opinions?.suspected.has(observer)) return what === 'suspicion';
    const isInitial = this.firstBoots.has(observer) && this.founders.has(member);
    return isInitial || opinions?.alive.has(observer) ? false : undefined;
  }

  /** Whether the member restarted at or after a tick, and the observer has not learned of it. */
  hasMissedRestart(observer: Address, member: Address, since: number): boolean {
    return this.hasRestarted(member, since) && !this.restarts.get(member)!.knownTo.has(observer);
  }

  hasRestarted(member: Address, since: number): boolean {
    const restart = this.restarts.get(member);
    return restart !== undefined && restart.time >= since;
  }

  private set(observer: Address, member: Address, opinion: keyof Opinions): void {
    const opinions = this.opinions.getOrInsertComputed(member, () => ({
      alive: new NodeSet(),
      suspected: new NodeSet(),
      removed: new NodeSet(),
    }));
    forget(opinions, observer);
    opinions[opinion].add(observer);
  }
}

function forget({ alive, suspected, removed }: Opinions, observer: Address): void {
  if (!alive.delete(observer) && !suspected.delete(observer)) removed.delete(observer);
}
