/**
 * Rebuilds a replica that has lost its storage. Its empty replies could hide acknowledged writes
 * from a read quorum, so it ignores requests until it has streamed its ranges from enough other
 * replicas. Each write was acknowledged by W replicas, so any N - W + 1 of the others include one
 * that has it. If fewer than that have intact data, the node streams from all of them as a best
 * effort.
 *
 * The node may start with an outdated ring, so on each new ring version it also rebuilds any ranges
 * that it owns there and lacks. During a range movement it streams from enough replicas of both
 * rings. Otherwise, having forgotten that the version was superseded, it could complete a joint
 * quorum for that version.
 */

import type { Address } from '../address';
import { type Arc, arcsWithout, commonArcs, mergeArcs } from '../ring/arcs';
import type { RingVersion } from '../ring/ring-version';
import { cutArcs, type TokenRing } from '../ring/token-ring';
import { groupedBySource, type StreamGroup, streamGroup } from './stream-group';
import type { Stream, Streams } from './streams';

export interface RebuildOptions {
  /** The replication factor, N. */
  readonly replicas: number;
  /** The number of acknowledgments that a write needs, W. */
  readonly writeQuorum: number;
  /** Whether the cluster has grown from one node. */
  readonly startsSmall?: boolean;
}

export interface RebuildListener {
  /** Data in these ranges of ring positions is missing, so requests for them must be ignored. */
  lacking(arcs: readonly Arc[]): void;
  /** The node now has all ranges that it owns in the named ring version. */
  whole(version: string): void;
}

export class Rebuild {
  /** The name of the last ring version processed. */
  private version: string | undefined;
  private begun: Stream[] = [];
  /** The owned ranges that are fully rebuilt; undefined if this node has never lost its storage. */
  private has: readonly Arc[] | undefined;

  constructor(
    private readonly self: Address,
    private readonly options: RebuildOptions,
    private readonly streams: Streams,
    private readonly listener: RebuildListener,
  ) {}

  /** Starts rebuilding with no data. */
  begin(version: RingVersion): void {
    this.has = [];
    this.onRing(version);
  }

  /**
   * Continues from a rebuild that finished in an earlier boot.
   * @param rebuiltFor the ring version for which that rebuild finished
   */
  resume(whole: RingVersion, version: RingVersion): void {
    this.version = whole.name;
    this.has = this.owned(whole);
    this.onRing(version);
  }

  onRing(version: RingVersion): void {
    const { name } = version;
    if (this.has === undefined || name === this.version) return;
    this.version = name;
    this.streams.end(this.begun);
    this.begun = [];
    if (this.has.length === 0 && ringsOf(version).every((ring) => !this.isKnown(version, ring))) {
      // The node owns nothing, or does not yet know what it owns.
      this.listener.lacking([{ first: 0, last: version.current.space.size - 1 }]);
      return;
    }
    const owned = this.owned(version);
    const lacking = this.has.reduce<readonly Arc[]>(arcsWithout, owned);
    this.has = lacking.reduce<readonly Arc[]>(arcsWithout, owned);
    if (lacking.length === 0) this.listener.whole(name);
    else this.rebuild(version, owned, lacking);
  }

  private rebuild(version: RingVersion, owned: readonly Arc[], lacking: readonly Arc[]): void {
    this.listener.lacking(lacking);
    const groups = ringsOf(version).flatMap((ring) => this.groups(version, ring, lacking));
    let left = groups.length + 1;
    const onDone = () => {
      if (--left > 0) return;
      this.streams.end(this.begun);
      this.begun = [];
      this.has = owned;
      this.listener.whole(version.name);
    };
    for (const group of groups) {
      this.begun.push(...streamGroup(this.streams, group, version.epoch, onDone));
    }
    // The count starts one too high, so the rebuild completes immediately if there are no sources.
    onDone();
  }

  /**
   * Groups the missing ranges by their other replicas. All are asked, and N - W + 1 must finish.
   */
  private groups(version: RingVersion, ring: TokenRing, lacking: readonly Arc[]): StreamGroup[] {
    const { replicas, writeQuorum } = this.options;
    const arcs = commonArcs(ring.arcsOf(this.self, replicas), lacking);
    const groups = groupedBySource(cutArcs(arcs, [ring]), (position) => {
      const list = ring.listAt(position, replicas).map(({ address }) => address);
      const sources = list
        .filter((node) => node !== this.self && !version.isForceRemoved(node))
        .sort((a, b) => a - b);
      return { sources, needed: Math.min(sources.length, replicas - writeQuorum + 1) };
    });
    const asked = groups.filter(({ sources }) => sources.length > 0);
    return asked.map((group) => ({ ...group, partial: true }));
  }

  /** The ranges for which this node is a current or pending replica. */
  private owned(version: RingVersion): Arc[] {
    const { replicas } = this.options;
    return mergeArcs(ringsOf(version).flatMap((ring) => ring.arcsOf(this.self, replicas)));
  }

  /**
   * Whether a ring reliably shows which ranges this node owns. If a cluster grew from one node,
   * that node knows only the initial single-owner ring after losing its storage, although other
   * nodes may now own most ranges.
   */
  private isKnown(version: RingVersion, ring: TokenRing): boolean {
    // A forced removal can leave a single owner too.
    const mayBeInitial = this.options.startsSmall === true && version.forceRemoved === undefined;
    if (mayBeInitial && ring.owners.length === 1) return false;
    return ring.ownerOf(this.self) !== undefined;
  }
}

/** The current ring and, during a range movement, the next one. */
function ringsOf({ current, next }: RingVersion): TokenRing[] {
  return next === undefined ? [current] : [current, next];
}
