/**
 * During a range movement, a pending replica streams the ranges it gains from current replicas,
 * then reports completion to the ring.
 *
 * Streaming from the replica being replaced transfers every write that it acknowledged, so the new
 * replica can take its place in any quorum (Cassandra's "consistent range movement"). Any other
 * source may lack some of those writes (scenario S13). If the replaced replica is down, the node
 * streams from enough others to cover them.
 *
 * A source responds only once it uses the movement's ring version and has stored all writes
 * accepted under the previous one. Coordinators send later writes to the pending replica directly.
 */

import type { Address } from '../base/address';
import { rangesContain } from '../ring/placement/token-range';
import type { StreamSource } from '../ring/placement/ring-settings';
import type { RingVersion } from '../ring/ring-version';
import { splitRanges } from '../ring/placement/token-ring';
import {
  type SourceSelection,
  groupBySource,
  type StreamGroup,
  startStreamGroup,
} from './stream-group';
import type { StreamSession, StreamSessions } from './sessions';

export interface StreamingOptions {
  /** The replication factor, N. */
  readonly replicas: number;
  /** The number of replies that a read needs, R. */
  readonly readQuorum: number;
  /** The number of acknowledgments that a write needs, W. */
  readonly writeQuorum: number;
  readonly streamFrom: StreamSource;
}

export interface StreamingView {
  readonly self: Address;
  /** Whether the failure detector considers the node up. */
  isUp(node: Address): boolean;
  /**
   * Called when this node has finished streaming all token ranges that it gains in a ring change.
   * The argument is the name of the ring version.
   */
  streamed(version: string): void;
}

export class RangeStreamer {
  private version: RingVersion | undefined;
  private sessions: StreamSession[] = [];

  constructor(
    private readonly options: StreamingOptions,
    private readonly streams: StreamSessions,
    private readonly view: StreamingView,
  ) {}

  onRing(version: RingVersion): void {
    if (version.name !== this.version?.name) this.restart(version);
    this.version = version;
  }

  /**
   * Called when a node goes down. If this node was streaming from it, restarts with new sources.
   */
  onDown(node: Address): void {
    const isSource = this.sessions.some(({ source }) => source === node);
    if (isSource && this.version !== undefined) this.restart(this.version);
  }

  private restart(version: RingVersion): void {
    this.streams.cancel(this.sessions);
    this.sessions = [];
    if (version.next !== undefined) this.begin(version);
  }

  /** Starts streaming all token ranges that this node gains in a ring change. */
  private begin(version: RingVersion): void {
    const { epoch, name } = version;
    const groups = version.isForcedMovement
      ? this.groupsToRestore(version)
      : this.groupsGained(version);
    let left = groups.length + 1;
    const onDone = () => {
      if (--left === 0) this.view.streamed(name);
    };
    for (const group of groups) {
      this.sessions.push(...startStreamGroup(this.streams, group, epoch, onDone));
    }
    // The counter includes one extra count for this call, so that completion is also reported when
    // there is nothing to stream.
    onDone();
  }

  /** Returns the token ranges that this node gains, grouped by the nodes to stream them from. */
  private groupsGained(version: RingVersion): StreamGroup[] {
    const { current, next } = version;
    const { replicas } = this.options;
    const had = current.rangesOf(this.view.self, replicas);
    const pieces = splitRanges(next!.rangesOf(this.view.self, replicas), [current, next!]);
    const gained = pieces.filter(({ last }) => !rangesContain(had, last));
    const groups = groupBySource(gained, (position) => this.sourcesOf(version, position));
    const asked = groups.filter(({ sources }) => sources.length > 0);
    return asked.map((group) => ({ ...group, partial: false }));
  }

  /**
   * Returns the ranges to stream after a forced removal, grouped by source. Any surviving node may
   * hold the last copy of a write. So for each range whose replicas change, every future replica
   * streams from all surviving replicas, including pending ones.
   */
  private groupsToRestore(version: RingVersion): StreamGroup[] {
    const { self } = this.view;
    const { replicas } = this.options;
    const rings = [version.current, version.next!];
    const pieces = splitRanges(version.next!.rangesOf(self, replicas), rings);
    const groups = groupBySource(pieces, (position) => {
      const lists = rings.map((ring) => ring.preferenceListAt(position, replicas));
      const holders = new Set(lists.flat().map(({ address }) => address));
      if (lists.every(({ length }) => length === holders.size)) return { sources: [], needed: 0 };
      const sources = [...holders].filter((node) => node !== self && !version.isForceRemoved(node));
      return { sources: sources.sort((a, b) => a - b), needed: sources.length };
    });
    const asked = groups.filter(({ sources }) => sources.length > 0);
    return asked.map((group) => ({ ...group, partial: false }));
  }

  /** Selects the nodes from which to stream the keys at a ring position. */
  private sourcesOf(version: RingVersion, position: number): SourceSelection {
    const { replicas, writeQuorum, streamFrom } = this.options;
    const list = version.current.preferenceListAt(position, replicas).map(({ address }) => address);
    const present = list.filter((node) => node !== this.view.self);
    const up = present.filter((node) => this.view.isUp(node));
    const own = version.replacedAt(position, replicas).find(({ pending }) => {
      return pending.address === this.view.self;
    });
    const replaced = own?.replaced?.address;
    if (streamFrom === 'replaced' && replaced === undefined && present.length <= writeQuorum) {
      // The ring is still growing, so stream from all replicas. A write made when there were fewer
      // than W owners may be on only one of them.
      return { sources: present, needed: present.length };
    }
    if (streamFrom === 'any' || replaced === undefined) {
      return { sources: (up.length > 0 ? up : present).slice(0, 1), needed: 1 };
    }
    const others = present.filter((node) => node !== replaced);
    const needed = this.fallbackSourceCount();
    const isNeeded = needed > others.length;
    if (this.view.isUp(replaced) || isNeeded) return { sources: [replaced], needed: 1 };
    return { sources: others, needed };
  }

  /**
   * Returns how many other replicas to stream from when the replica being replaced is down. The
   * number is high enough to guarantee that:
   *
   * - every write that the replaced replica acknowledged is on at least one source;
   * - the replicas that are not sources, and may still use the old ring, cannot form a read quorum;
   * - a source that later loses its disk cannot rebuild only from replicas that use the old ring.
   *
   * If R + W <= N there is no consistency guarantee, so one source is enough.
   */
  private fallbackSourceCount(): number {
    const { replicas, readQuorum, writeQuorum } = this.options;
    if (readQuorum + writeQuorum <= replicas) return 1;
    return Math.max(replicas - Math.min(readQuorum, writeQuorum) + 1, writeQuorum);
  }
}
