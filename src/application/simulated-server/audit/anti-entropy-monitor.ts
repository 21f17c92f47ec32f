/** The invariants of anti-entropy, whose failures other repairs would usually hide. */

import { covers } from '../../../hash-table/data/record';
import type { KeyList } from '../../../hash-table/messages/store-messages';
import { SLOW_PERIODS_MAX } from '../../../hash-table/repair/backlog';
import type { ReplicatedStore } from '../../../hash-table/replicated-store';
import {
  countPositions,
  intersectRanges,
  mergeRanges,
  type TokenRange,
} from '../../../hash-table/ring/placement/token-range';
import type { RingVersion } from '../../../hash-table/ring/ring-version';
import type { Address } from '../../../host/base/address';
import type { Audit } from '../../../host/base/audit';
import type { Monitor } from './monitor';

/** A peer's turn can be skipped for a congestion or a lost connection that no audit sees. */
const CYCLES_MAX = 2;

export class AntiEntropyMonitor implements Monitor {
  private ring: RingVersion | undefined;
  private ringSince = 0;
  private partners: readonly Address[] | undefined;
  /** For each peer, an object that is replaced whenever its wait for an exchange starts over. */
  private readonly waits = new Map<Address, object>();
  /** The ranges with which exchanges have begun since the last audit, by peer. */
  private readonly compared = new Map<Address, TokenRange[]>();
  /** The peers for which those ranges have been verified under `ring`. */
  private readonly verified = new Set<Address>();
  /** The keys that differed from a peer's list, and that this node has yet to offer or request. */
  private readonly unoffered = new Set<string>();
  private readonly unrequested = new Set<string>();
  private readonly requests = new Map<string, { readonly of: Address; readonly at: number }>();
  /** When a copy from each peer last arrived or was stored. */
  private readonly lastCopyAt = new Map<Address, number>();

  constructor(
    private readonly audit: Audit,
    private readonly node: ReplicatedStore,
  ) {}

  readonly events: Monitor['events'] = {
    suspected: ({ member }) => this.waits.delete(member),
    removed: ({ member }) => this.waits.delete(member),
    copied: ({ from }) => this.lastCopyAt.set(from, this.node.context.host.monotonicNow()),
  };

  readonly received: Monitor['received'] = {
    syncKeys: ({ lists }, from) => {
      if (!this.isSyncing || this.node.context.ring().current.ownerOf(from) === undefined) return;
      for (const list of lists) this.findDifferences(from, list);
    },
    copy: (_, from) => this.lastCopyAt.set(from, this.node.context.host.monotonicNow()),
  };

  readonly sent: Monitor['sent'] = {
    offer: ({ entries }) => {
      for (const { key } of entries) this.unoffered.delete(key);
    },
    want: ({ keys }, to) => {
      for (const key of keys) {
        this.unrequested.delete(key);
        this.requests.set(key, { of: to, at: this.node.context.host.monotonicNow() });
      }
      // The first requests for the keys of a list can make the node busy for its other keys.
      if (!this.node.store.repairs.exchange.isBusy) return;
      for (const key of this.unrequested) if (this.requests.has(key)) this.unrequested.delete(key);
    },
    syncKeys: (_, to) => this.waits.delete(to),
    syncDigests: ({ ranges }, to) => {
      this.waits.delete(to);
      this.followRing();
      // Only the first messages of an exchange have undivided ranges.
      if (ranges[0]!.parts.length === 1 && !this.verified.has(to))
        this.compared.getOrInsert(to, []).push(...ranges);
    },
  };

  check(): void {
    const { audit, waits } = this;
    const { context, repairs } = this.node;
    repairs.antiEntropy?.audit(audit);
    for (const key of [...this.unoffered, ...this.unrequested])
      audit.require(false, 'syncRepairsEveryDifference', { key });
    this.followRing();
    this.verifyRanges();
    if (!this.isSyncing || context.peers.isCongested()) return;
    const { antiEntropy, offerRetryTicks, replicas } = context.options;
    const { current } = this.ring!;
    const cycleTicks = (current.owners.length - 1) * antiEntropy!.everyTicks;
    // Finding the partners is slow, and most rings do not last that long.
    if (context.host.monotonicNow() < this.ringSince + cycleTicks) return;
    this.partners ??= current.partnersOf(context.host.self, replicas).map(({ address }) => address);
    const ticks = CYCLES_MAX * cycleTicks + offerRetryTicks;
    for (const partner of this.partners.filter((each) => context.isUp(each))) {
      const wait = waits.getOrInsert(partner, {});
      audit.requireEnd(ticks, 'syncReachesEveryPeer', wait, { members: [partner] });
    }
  }

  private get isSyncing(): boolean {
    const { repairs, replica, recovery } = this.node.store;
    return repairs.antiEntropy !== undefined && !replica.recovering && !recovery.mayLackData;
  }

  private followRing(): void {
    const ring = this.node.context.ring();
    if (ring.name === this.ring?.name) return;
    this.verifyRanges();
    this.ring = ring;
    this.ringSince = this.node.context.host.monotonicNow();
    this.partners = undefined;
    this.waits.clear();
    this.verified.clear();
  }

  private verifyRanges(): void {
    const { context, store } = this.node;
    const rangesOf = (node: Address) => this.ring!.current.rangesOf(node, context.options.replicas);
    for (const [peer, ranges] of this.compared) {
      const shared = intersectRanges(rangesOf(context.host.self), rangesOf(peer)).map((range) =>
        store.index.toTokenRange(range),
      );
      const covered = intersectRanges(shared, mergeRanges(ranges));
      const isWhole = countPositions(covered) === countPositions(shared);
      this.audit.require(isWhole, 'syncCoversSharedRanges', { members: [peer] });
      this.verified.add(peer);
    }
    this.compared.clear();
  }

  private findDifferences(peer: Address, list: KeyList): void {
    const { context, store } = this.node;
    const { replica, index, guard } = store;
    const theirs = new Map(list.entries.map(({ key, version }) => [key, version]));
    for (const key of index.keysIn([list])) {
      const version = theirs.get(key);
      if (version === undefined || !covers(version, replica.get(key)!.version))
        this.unoffered.add(key);
    }
    if (store.repairs.exchange.isMemoryExhausted) return;
    for (const [key, version] of theirs) {
      const own = replica.get(key)?.version;
      if (own !== undefined && covers(own, version)) continue;
      const isShared = [peer, context.host.self].every((node) => guard.isCurrentReplica(node, key));
      if (isShared && !this.mayAwait(key, peer)) this.unrequested.add(key);
    }
  }

  /** Whether the node may wait for a record that it has requested, instead of asking `peer` for it. */
  private mayAwait(key: string, peer: Address): boolean {
    const request = this.requests.get(key);
    if (request === undefined) return false;
    const { exchange } = this.node.store.repairs;
    const { host, options } = this.node.context;
    const now = host.monotonicNow();
    // A busy node waits however long ago it has asked.
    if (exchange.isBusy || now - request.at < options.offerRetryTicks) return true;
    // Behind a throttle or a slow link, it waits for another peer as long as that one keeps delivering.
    const isSlow = options.streamThroughput !== undefined || exchange.backlog.isSlow;
    const heardAt = Math.max(request.at, this.lastCopyAt.get(request.of) ?? -Infinity);
    return (
      isSlow && request.of !== peer && now - heardAt < SLOW_PERIODS_MAX * options.offerRetryTicks
    );
  }
}
