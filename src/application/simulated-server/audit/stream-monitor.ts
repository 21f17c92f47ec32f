/** The invariants of streaming, for ring changes and rebuilds. */

import { covers } from '../../../hash-table/data/record';
import { PROBE_STREAM } from '../../../hash-table/repair/backlog';
import type { ReplicatedStore } from '../../../hash-table/replicated-store';
import type { RingSettings } from '../../../hash-table/ring/placement/ring-settings';
import {
  mergeRanges,
  rangesContain,
  type TokenRange,
} from '../../../hash-table/ring/placement/token-range';
import { splitRanges } from '../../../hash-table/ring/placement/token-ring';
import type { StreamSession } from '../../../hash-table/streaming/sessions';
import { type Address, nodeName } from '../../../host/base/address';
import type { Audit } from '../../../host/base/audit';
import type { Version } from '../../../host/stored-record';
import type { Monitor } from './monitor';

/** A session, as its receiver has requested it. */
interface Session {
  readonly source: Address;
  readonly epoch: number;
  ranges: readonly TokenRange[];
  /** What the source held in those ranges when it first answered. */
  held?: {
    readonly by: StreamMonitor;
    /** The number of removals in the logs of the source and the receiver at that time. */
    readonly removals: readonly [number, number];
    readonly records: readonly (readonly [string, Version])[];
    readonly promises: readonly (readonly [string, Version])[];
  };
}

/** A stream may repeat a request once, when enough sources have confirmed its ring. */
const UNANSWERED_MAX = 2;

export class StreamMonitor implements Monitor {
  private readonly open = new Map<number, Session>();
  private readonly finished: Session[] = [];
  /** The keys that this node has dropped or purged, in order. */
  private readonly removals: string[] = [];
  /** For each source and session, the times of the requests since that source's last answer. */
  private readonly unanswered = new Map<Address, Map<number, Set<number>>>();
  private reportedEpoch = -1;

  /** @param all the monitor of the latest boot of each node, to which this one adds itself */
  constructor(
    private readonly audit: Audit,
    private readonly node: ReplicatedStore,
    private readonly settings: RingSettings,
    private readonly all: Map<Address, StreamMonitor>,
  ) {
    all.set(node.context.host.self, this);
    node.repairs.streams.onFinished = this.onFinished.bind(this);
  }

  readonly events: Monitor['events'] = {
    removing: ({ key }) => this.removals.push(key),
    rebuilt: this.onRebuilt.bind(this),
  };

  readonly received: Monitor['received'] = {
    streamKeys: (_, source) => this.unanswered.delete(source),
  };

  readonly sent: Monitor['sent'] = {
    streamRequest: ({ stream, epoch, arcs }, source) => {
      if (stream === PROBE_STREAM) return;
      this.onRequested(source, stream);
      const session = this.open.getOrInsert(stream, { source, epoch, ranges: [] });
      session.ranges = mergeRanges([...session.ranges, ...arcs]);
    },
    streamKeys: ({ stream, lists }, to) => {
      if (lists.length > 0) this.onListed(this.all.get(to)!, stream);
    },
    ringStreamed: this.onMoved.bind(this),
  };

  check(): void {
    this.node.repairs.streams.audit(this.audit);
  }

  /** A request with many ranges consists of several messages, which are sent at the same time. */
  private onRequested(source: Address, number: number): void {
    const times = this.unanswered.getOrInsert(source, new Map()).getOrInsert(number, new Set());
    times.add(this.node.context.host.monotonicNow());
    this.audit.require(times.size <= UNANSWERED_MAX, 'streamAwaitsItsSource', {
      members: [source],
    });
  }

  private onListed(receiver: StreamMonitor, number: number): void {
    const session = receiver.open.get(number);
    if (session === undefined || session.held !== undefined) return;
    const { index, replica, promises } = this.node.store;
    const keys = index.keysIn(session.ranges);
    session.held = {
      by: this,
      removals: [this.removals.length, receiver.removals.length],
      records: keys.map((key) => [key, replica.get(key)!.version]),
      promises: keys.flatMap((key) => {
        const ballot = promises?.openOf(key);
        return ballot !== undefined && promises!.isStored(key, ballot) ? [[key, ballot]] : [];
      }),
    };
  }

  private onFinished(number: number, { source }: StreamSession): void {
    const session = this.open.get(number);
    if (session === undefined) return;
    const { held, ...rest } = session;
    this.open.delete(number);
    this.finished.push(rest);
    // A source that has restarted may have lost records before it listed them.
    if (held === undefined || held.by !== this.all.get(source)) return;
    const removed = new Set(
      [held.by, this].flatMap(({ removals }, i) => removals.slice(held.removals[i])),
    );
    const { replica, promises } = this.node.store;
    const require = (holds: boolean, key: string) => {
      const detail = `${key} from ${nodeName(source)}`;
      this.audit.require(holds || removed.has(key), 'streamCopiesItsSource', {
        key,
        members: [source],
        detail,
      });
    };
    for (const [key, version] of held.records) {
      const stored = replica.get(key);
      require(stored !== undefined && covers(stored.version, version), key);
    }
    // A node gives up the promises of keys that it does not own.
    for (const [key, ballot] of held.promises) {
      const isOwned = [held.by, this].every((each) => each.isReplicaOf(key));
      require(!isOwned || promises!.isStored(key, ballot), key);
    }
  }

  /** A pending replica needs every write that the replica which it replaces has acknowledged. */
  private onMoved(): void {
    const { host, options } = this.node.context;
    const ring = this.node.context.ring();
    if (ring.epoch === this.reportedEpoch || ring.isForcedMovement) return;
    this.reportedEpoch = ring.epoch;
    const { current, next } = ring;
    const { replicas } = options;
    const isConsistent = this.settings.streamFrom === 'replaced';
    const had = current.rangesOf(host.self, replicas);
    for (const { last } of splitRanges(next!.rangesOf(host.self, replicas), [current, next!])) {
      if (rangesContain(had, last)) continue;
      const own = ring
        .replacedAt(last, replicas)
        .find((each) => each.pending.address === host.self);
      if (own === undefined) continue;
      const sources = this.sourcesAt(last);
      const replaced = isConsistent ? own.replaced?.address : undefined;
      const needed = replaced === undefined || sources.has(replaced) ? 1 : this.overlap;
      this.audit.require(sources.size >= needed, 'streamsHaveEnoughSources');
    }
  }

  private onRebuilt(): void {
    const { context, store } = this.node;
    const { current, epoch, forceRemoved } = context.ring();
    // Ranges that were rebuilt under another ring had other replicas.
    const isOneRing = this.finished.every((session) => session.epoch === epoch);
    if (!isOneRing || forceRemoved !== undefined || store.recovery.mayLackData) return;
    const { replicas } = context.options;
    const needed = Math.min(this.overlap, replicas - 1, current.owners.length - 1);
    for (const { last } of splitRanges(current.rangesOf(context.host.self, replicas), [current]))
      this.audit.require(this.sourcesAt(last).size >= needed, 'streamsHaveEnoughSources');
  }

  /** The number of replicas that includes one of every write quorum, if reads need that. */
  private get overlap(): number {
    const { replicas, readQuorum, writeQuorum } = this.node.context.options;
    return readQuorum + writeQuorum > replicas ? replicas - writeQuorum + 1 : 1;
  }

  /** The nodes from which this one has finished streaming a ring position. */
  private sourcesAt(position: number): Set<Address> {
    const { last } = this.node.store.index.toTokenRange({ first: position, last: position });
    const sessions = this.finished.filter(({ ranges }) => rangesContain(ranges, last));
    return new Set(sessions.map(({ source }) => source));
  }

  private isReplicaOf(key: string): boolean {
    return this.node.store.guard.replicasOf(key).includes(this.node.context.host.self);
  }
}
