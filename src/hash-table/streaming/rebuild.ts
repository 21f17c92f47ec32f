/**
 * Rebuilds a replica that has lost its storage. Its empty replies could hide acknowledged writes
 * from a read quorum, so it ignores requests until it has streamed its ranges from enough other
 * replicas (`rebuildSourceCount`). If fewer than that have intact data, the node streams from all
 * of them as a best effort. It does not if its own or a source's files are damaged: they may hold
 * the only copy of a write, so the rebuild waits until the operator has salvaged them.
 *
 * The node may start with an outdated ring, so whenever it learns a new ring version, it also
 * rebuilds the additional ranges that it owns in that version. During a ring change, it streams
 * from enough replicas of both the current and the next ring. Otherwise it could miss that the
 * change has already finished, and help to form a quorum under the outdated ring version.
 *
 * A node that is not on its copy of the ring has nothing to stream, so it reports its rebuild as
 * finished once it has waited for twice the operation timeout. If it later learns that it owns a
 * range, it copies that range before it serves it.
 */

import type { Address } from '../../host/base/address';
import {
  type TokenRange,
  subtractRange,
  intersectRanges,
  mergeRanges,
} from '../ring/placement/token-range';
import { type QuorumSizes, rebuildSourceCount } from '../ring/rebuild-sources';
import type { RingVersion } from '../ring/ring-version';
import { splitRanges, type TokenRing } from '../ring/placement/token-ring';
import { groupBySource, type StreamGroup, startStreamGroup } from './stream-group';
import type { SourceStandard, StreamSession, StreamSessions } from './sessions';

export interface RebuildOptions extends QuorumSizes {
  /** Whether the cluster may have started with a single node and grown since. */
  readonly startsSmall?: boolean;
}

export interface RebuildListener {
  /** Called with the token ranges whose data is missing. Requests for them must be ignored. */
  onRangesMissing(ranges: readonly TokenRange[]): void;
  /** Called once the node has rebuilt all ranges that it owns in the named ring version. */
  onRebuilt(version: string): void;
}

/** A transfer that never completes. */
const NO_SOURCE = { sessions: [], needed: 1 };

export class Rebuild {
  /** The name of the last ring version that was checked for token ranges to rebuild. */
  private version: string | undefined;
  /** The sessions of each group of ranges, and how many intact sources the group needs. */
  private transfers: { readonly sessions: StreamSession[]; readonly needed: number }[] = [];
  private accepts: SourceStandard = 'damaged';
  /** The owned ranges that are fully rebuilt; undefined if this node has never lost its storage. */
  private rebuiltRanges: readonly TokenRange[] | undefined;

  constructor(
    private readonly self: Address,
    private readonly options: RebuildOptions,
    private readonly streams: StreamSessions,
    private readonly listener: RebuildListener,
  ) {}

  /** Whether some range has too few acceptable sources, even if all the silent ones are intact. */
  get lacksSources(): boolean {
    return this.transfers.some(
      ({ sessions, needed }) => sessions.filter((each) => !each.isSourceRejected).length < needed,
    );
  }

  /**
   * Starts a rebuild of all token ranges that this node owns.
   * @param isDamaged whether the lost data is in damaged files
   */
  begin(version: RingVersion, isDamaged: boolean): void {
    this.accepts = isDamaged ? 'intact' : 'rebuilding';
    this.rebuiltRanges = [];
    this.onRing(version);
  }

  /**
   * Restores the state of a rebuild that completed before a restart, and rebuilds any token ranges
   * that this node has gained since.
   * @param rebuiltFor the ring version that the completed rebuild covered
   */
  resume(rebuiltFor: RingVersion, version: RingVersion): void {
    this.version = rebuiltFor.name;
    this.rebuiltRanges = this.owned(rebuiltFor);
    this.onRing(version);
  }

  onRing(version: RingVersion): void {
    const { name } = version;
    if (this.rebuiltRanges === undefined || name === this.version) return;
    this.version = name;
    this.cancelTransfers();
    if (
      this.rebuiltRanges.length === 0 &&
      ringsOf(version).every((ring) => !this.isOwnershipKnown(version, ring))
    ) {
      // This node is not on the ring, or its ring may be outdated. Mark all token ranges as
      // missing, so that it serves no requests until it knows which ranges it owns.
      this.listener.onRangesMissing([{ first: 0, last: version.current.space.size - 1 }]);
      // A cluster that has, or started with, one node may have nobody who knows a later ring.
      if (version.owners.length === 1) this.transfers.push(NO_SOURCE);
      return;
    }
    const owned = this.owned(version);
    const lacking = this.rebuiltRanges.reduce<readonly TokenRange[]>(subtractRange, owned);
    this.rebuiltRanges = lacking.reduce<readonly TokenRange[]>(subtractRange, owned);
    if (lacking.length === 0) this.listener.onRebuilt(name);
    else this.rebuild(version, owned, lacking);
  }

  private rebuild(
    version: RingVersion,
    owned: readonly TokenRange[],
    lacking: readonly TokenRange[],
  ): void {
    this.listener.onRangesMissing(lacking);
    const groups = ringsOf(version).flatMap((ring) => this.groups(version, ring, lacking));
    let left = groups.length + 1;
    const onDone = () => {
      if (--left > 0) return;
      this.cancelTransfers();
      this.rebuiltRanges = owned;
      // For ranges that it gains later, this node must not wait for a damaged source, which may be
      // waiting for this node. The ring change itself waits for intact sources.
      this.accepts = 'damaged';
      this.listener.onRebuilt(version.name);
    };
    for (const group of groups) {
      const sessions = startStreamGroup(this.streams, group, version.epoch, onDone);
      this.transfers.push({ sessions, needed: Math.max(1, group.needed) });
    }
    // `left` includes one extra count for this call, so that the rebuild also completes when there
    // is nothing to stream.
    onDone();
  }

  private cancelTransfers(): void {
    for (const { sessions } of this.transfers) this.streams.cancel(sessions);
    this.transfers = [];
  }

  /**
   * Groups the missing token ranges by the other nodes that replicate them. Each group is streamed
   * from all of those nodes, and is complete once enough of them have finished.
   */
  private groups(
    version: RingVersion,
    ring: TokenRing,
    lacking: readonly TokenRange[],
  ): StreamGroup[] {
    const { replicas } = this.options;
    const ranges = intersectRanges(ring.rangesOf(this.self, replicas), lacking);
    const groups = groupBySource(splitRanges(ranges, [ring]), (position) => {
      const list = ring.preferenceListAt(position, replicas).map(({ address }) => address);
      const sources = list
        .filter((node) => node !== this.self && !version.isForceRemoved(node))
        .sort((a, b) => a - b);
      return { sources, needed: Math.min(sources.length, rebuildSourceCount(this.options)) };
    });
    const { accepts } = this;
    // A group without sources never completes, which is right only if the data is in damaged files.
    const asked = groups.filter(({ sources }) => sources.length > 0 || accepts === 'intact');
    return asked.map((group) => ({ ...group, partial: true, accepts }));
  }

  /** The ranges for which this node is a current or pending replica. */
  private owned(version: RingVersion): TokenRange[] {
    const { replicas } = this.options;
    return mergeRanges(ringsOf(version).flatMap((ring) => ring.rangesOf(this.self, replicas)));
  }

  /**
   * Whether this node can rely on `ring` to know which token ranges it owns. It cannot if it is not
   * on the ring, or if the ring may be the initial single-node ring of a cluster that has since
   * grown.
   */
  private isOwnershipKnown(version: RingVersion, ring: TokenRing): boolean {
    // A single-node ring may be the outdated initial ring, unless it resulted from a forced
    // removal.
    const mayBeInitial = this.options.startsSmall === true && version.forceRemoved === undefined;
    if (mayBeInitial && ring.owners.length === 1) return false;
    return ring.ownerOf(this.self) !== undefined;
  }
}

/** Returns the current ring and, during a ring change, the next one. */
function ringsOf({ current, next }: RingVersion): TokenRing[] {
  return next === undefined ? [current] : [current, next];
}
