/**
 * During a range movement, a pending replica streams the ranges it gains from current replicas,
 * then reports completion to the ring.
 *
 * Streaming from the replica being replaced transfers every write that it acknowledged, so the new
 * replica can take its place in any quorum (Cassandra's "consistent range movement"). Any other
 * source may lack some of those writes (scenario S13). If the replaced replica is down, the node
 * streams from enough others to cover them. Either choice can fail later, so when a source goes down
 * or stalls, the node uses both and takes whichever finishes first.
 *
 * A source responds only once it uses the movement's ring version and has stored all writes
 * accepted under the previous one. Coordinators send later writes to the pending replica directly.
 */

import type { Address } from '../../host/base/address';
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
import { STALL_PERIODS, type StreamSession, type StreamSessions } from './sessions';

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

/** The streaming of some token ranges. It is complete once either choice of sources has finished. */
interface Transfer {
  readonly sessions: StreamSession[];
  /** Also starts streaming from the other choice of sources, unless that has been done. */
  widen(): void;
}

export class RangeStreamer {
  private version: RingVersion | undefined;
  private readonly transfers = new Set<Transfer>();

  constructor(
    private readonly options: StreamingOptions,
    private readonly streams: StreamSessions,
    private readonly view: StreamingView,
  ) {}

  onRing(version: RingVersion): void {
    if (version.name !== this.version?.name) {
      for (const { sessions } of this.transfers) this.streams.cancel(sessions);
      this.transfers.clear();
      if (version.next !== undefined) this.begin(version);
    }
    this.version = version;
  }

  onDown(node: Address): void {
    for (const transfer of this.transfers)
      if (transfer.sessions.some(({ source }) => source === node)) transfer.widen();
  }

  /** The sources that a transfer has waited for in vain, if none of its others makes progress. */
  stalledSources(): Address[] {
    const stalled = [...this.transfers].flatMap(({ sessions }) => {
      const open = sessions.filter(({ remaining, missing }) => remaining.length + missing.size > 0);
      return open.every(({ idlePeriods }) => idlePeriods >= STALL_PERIODS) ? open : [];
    });
    return [...new Set(stalled.map(({ source }) => source))].sort((a, b) => a - b);
  }

  /** Starts streaming all token ranges that this node gains in a ring change. */
  private begin(version: RingVersion): void {
    const groups = version.isForcedMovement
      ? this.groupsToRestore(version)
      : this.groupsGained(version);
    let left = groups.length;
    if (left === 0) this.view.streamed(version.name);
    for (const group of groups) {
      this.beginTransfer(version, group, () => {
        if (--left === 0) this.view.streamed(version.name);
      });
    }
  }

  private beginTransfer(version: RingVersion, group: StreamGroup, onDone: () => void): void {
    const { streams, transfers } = this;
    const sessions: StreamSession[] = [];
    const finish = () => {
      streams.cancel(sessions);
      transfers.delete(transfer);
      onDone();
    };
    let mayWiden = !version.isForcedMovement;
    const widen = () => {
      const others = mayWiden ? this.otherGroups(version, group) : [];
      mayWiden = false;
      let left = others.length;
      const onGroupDone = () => {
        if (--left === 0) finish();
      };
      for (const other of others)
        sessions.push(...startStreamGroup(streams, other, version.epoch, onGroupDone));
    };
    const transfer = { sessions, widen };
    transfers.add(transfer);
    sessions.push(...startStreamGroup(streams, group, version.epoch, finish, widen));
  }

  /** Regroups a group's ranges by their other sources. Returns nothing if some range has none. */
  private otherGroups(version: RingVersion, { ranges, sources }: StreamGroup): StreamGroup[] {
    const groups = groupBySource(
      splitRanges(ranges, [version.current, version.next!]),
      (position) => {
        const other = this.choicesAt(version, position).find(
          (each) => each.sources.join() !== sources.join(),
        );
        return other ?? { sources: [], needed: 0 };
      },
    );
    if (groups.some((group) => group.sources.length === 0)) return [];
    return groups.map((group) => ({ ...group, partial: false }));
  }

  /** Returns the token ranges that this node gains, grouped by the nodes to stream them from. */
  private groupsGained(version: RingVersion): StreamGroup[] {
    const { current, next } = version;
    const { replicas } = this.options;
    const had = current.rangesOf(this.view.self, replicas);
    const pieces = splitRanges(next!.rangesOf(this.view.self, replicas), [current, next!]);
    const gained = pieces.filter(({ last }) => !rangesContain(had, last));
    const groups = groupBySource(gained, (position) => this.choicesAt(version, position)[0]!);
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

  /** Returns the sets of nodes that can each supply the keys at a ring position, best first. */
  private choicesAt(version: RingVersion, position: number): SourceSelection[] {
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
      return [{ sources: present, needed: present.length }];
    }
    if (streamFrom === 'any' || replaced === undefined) {
      const first = (up.length > 0 ? up : present).slice(0, 1);
      return [
        { sources: first, needed: 1 },
        { sources: present, needed: 1 },
      ];
    }
    const others = present.filter((node) => node !== replaced);
    const needed = this.fallbackSourceCount();
    const direct = { sources: [replaced], needed: 1 };
    if (needed > others.length) return [direct];
    const fallback = { sources: others, needed };
    return this.view.isUp(replaced) ? [direct, fallback] : [fallback, direct];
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
