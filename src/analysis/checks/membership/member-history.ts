/** Records each start and failure of one node (the subject), and when its peers saw them. */

import type { Address } from '../../../host/base/address';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { InitialViews } from '../../state/initial-views';

/** A period for which the subject was up, or down. */
export interface Episode {
  readonly startedAt: number;
  /** Infinity while the episode lasts. */
  endedAt: number;
  readonly watches: Watch[];
}

/** A change that one boot of an observer should make to its view. */
export interface Watch {
  readonly observer: Readonly<Pick<Boot, 'node' | 'stoppedAt'>>;
  /** The tick from which a deadline counts. */
  readonly since: number;
  seenAt: number | undefined;
  /** The observer had removed the subject before its failure, so it had nothing to detect. */
  readonly isEarly: boolean;
}

interface Boot {
  readonly node: Address;
  /** Infinity while the node is up. */
  stoppedAt: number;
  /** When it removed the subject, unless it has added it back. */
  removedAt?: number | undefined;
  /** Its latest watches in the subject's `starts` and `failures`. */
  join?: Watch;
  detection?: Watch;
  /** Its entry in `removals`, once it has had the subject in its view. */
  removal?: Watch;
}

export class MemberHistory implements EventSink {
  readonly kinds = [
    'started',
    'crashed',
    'stopped',
    'knewAll',
    'joined',
    'returned',
    'removed',
    'left',
  ] as const;
  /** The subject also observes its own starts. */
  readonly starts: Episode[] = [];
  readonly failures: Episode[] = [];
  /** Each observer's first removal of the subject, whether or not the subject had failed. */
  readonly removals: Watch[] = [];
  /** Whether any other node has started. */
  hasPeers = false;
  private readonly live = new Map<Address, Boot>();
  private readonly initialViews = new InitialViews();

  constructor(private readonly subject: Address) {}

  on({ kind, node, time, data }: ViewFor<MemberHistory>): void {
    if (kind === 'started') this.onStart(node, time);
    else if (kind === 'crashed' || kind === 'stopped') this.onStop(node, time);
    else if (kind === 'knewAll')
      for (const observer of this.initialViews.addTo(this.subject, node))
        this.onAdded(observer, time);
    else if (data.member !== this.subject) return;
    else if (kind === 'joined' || kind === 'returned') this.onAdded(node, time);
    else this.onRemoved(node, time);
  }

  private onStart(node: Address, time: number): void {
    const boot: Boot = { node, stoppedAt: Infinity };
    this.live.set(node, boot);
    this.hasPeers ||= node !== this.subject;
    if (node === this.subject) beginEpisode(this.starts, this.failures, time);
    if (!this.live.has(this.subject)) return;
    for (const observer of node === this.subject ? this.live.values() : [boot]) {
      observer.join = addWatch(this.starts.at(-1)!.watches, observer, time);
      // A protocol may list the subject before it has ever run.
      if (this.starts.length === 1 && hasInView(observer)) observer.join.seenAt = time;
    }
  }

  private onStop(node: Address, time: number): void {
    const stopped = this.live.get(node);
    if (stopped === undefined) return;
    stopped.stoppedAt = time;
    this.live.delete(node);
    if (node !== this.subject) return;
    beginEpisode(this.failures, this.starts, time);
    for (const boot of this.live.values())
      if (boot.removal !== undefined) this.awaitDetection(boot);
  }

  private onAdded(node: Address, time: number): void {
    const boot = this.live.get(node);
    if (boot?.join !== undefined) boot.join.seenAt ??= time;
    if (boot !== undefined && node !== this.subject) this.putInView(boot, time);
  }

  private putInView(boot: Boot, time: number): void {
    const wasInView = hasInView(boot);
    boot.removal ??= addWatch(this.removals, boot, time);
    boot.removedAt = undefined;
    // Stale gossip can add a failed node, which must then be removed again.
    if (!wasInView && this.failures.at(-1)?.endedAt === Infinity) this.awaitDetection(boot);
  }

  private onRemoved(node: Address, time: number): void {
    const boot = this.live.get(node);
    if (boot === undefined || node === this.subject) return;
    // A recording may begin after the observer added the subject.
    if (boot.removal === undefined) this.putInView(boot, time);
    boot.removedAt = time;
    boot.removal!.seenAt ??= time;
    if (boot.detection !== undefined) boot.detection.seenAt ??= time;
  }

  private awaitDetection(boot: Boot): void {
    const { watches, startedAt } = this.failures.at(-1)!;
    boot.detection = addWatch(watches, boot, startedAt, boot.removedAt);
  }
}

function hasInView({ removal, removedAt }: Boot): boolean {
  return removal !== undefined && removedAt === undefined;
}

function beginEpisode(episodes: Episode[], opposite: readonly Episode[], time: number): void {
  const previous = opposite.at(-1);
  if (previous !== undefined) previous.endedAt = time;
  episodes.push({ startedAt: time, endedAt: Infinity, watches: [] });
}

function addWatch(watches: Watch[], observer: Boot, since: number, seenAt?: number): Watch {
  const watch = { observer, since, seenAt, isEarly: seenAt !== undefined };
  watches.push(watch);
  return watch;
}
