/** A node: a membership protocol and, optionally, the ring and key-value store on top of it. */

import { type Address, type NodeName, nodeName } from '../host/base/address';
import { ClockGuard, type ClockStatus } from '../hash-table/clock/clock-guard';
import { clockEvents, clockMessages } from '../hash-table/clock/clock-messages';
import type { DiskResult, DiskToken, Host, Reactor, TimerKind } from '../host/host';
import { fireTimer } from '../host/timer';
import { heartbeatMessages } from '../membership/heartbeat/heartbeat-messages';
import type { Membership, MembershipListener, View } from '../membership/core/membership';
import { membershipEvents } from '../membership/core/membership-events';
import type { ViewStore } from '../membership/core/membership-protocol';
import type { MembershipOptions } from '../membership/core/parameters';
import { phiMessages } from '../membership/phi/phi-messages';
import { protocolOf } from '../membership/protocols';
import { swimMessages } from '../membership/swim/swim-messages';
import { Catalog, type Message } from '../host/base/message';
import type { RingFacts } from '../hash-table/ring/diagnosis';
import { AutoRing } from '../hash-table/ring/auto-ring';
import { type OperatorOptions, OperatorRing } from '../hash-table/ring/operator-ring';
import { ringEvents } from '../hash-table/ring/consensus/ring-events';
import { ringMessages } from '../hash-table/ring/consensus/ring-messages';
import type { RingOptions, RingPolicy } from '../hash-table/ring/ring-policy';
import type { RingStatus } from '../hash-table/ring/ring-status';
import type { RingVersion } from '../hash-table/ring/ring-version';
import { storageEvents } from '../hash-table/storage/storage-events';
import type { StorageOptions } from '../hash-table/storage/storage-options';
import type { StoreStatus } from '../hash-table/store/store';
import { IDEAL_PEERS, type Peers } from '../hash-table/ring/peers';
import type { StoreDependencies } from '../hash-table/store/store-dependencies';
import type { StoreOptions } from '../hash-table/store/store-options';
import type { StoredRecord, Version } from '../host/stored-record';
import type { ReplicaRuntimeOptions } from '../hash-table/replica/replica-options';
import { atomicEvents, atomicMessages } from '../hash-table/requests/linearizable/messages';
import { storeEvents } from '../hash-table/messages/store-events';
import { type Operation, storeMessages } from '../hash-table/messages/store-messages';
import { ReplicatedStore } from '../hash-table/replicated-store';
import type { Repairs } from '../hash-table/store/repairs';

/** A node's status, as shown to operators. */
export interface NodeStatus {
  /** The members in the node's view. */
  readonly members: readonly NodeName[];
  readonly ring?: RingStatus | undefined;
  readonly store?: StoreStatus | undefined;
  /**
   * The result of comparing this node's clock with its peers'; undefined if that check is disabled.
   */
  readonly clock?: ClockStatus | undefined;
}

export interface NodeOptions extends Pick<StoreDependencies, 'markUsed' | 'expectsData'> {
  readonly membership: MembershipOptions;
  /**
   * The key-value store's settings; undefined for a node that runs only the membership protocol.
   */
  readonly store: (StoreOptions & ReplicaRuntimeOptions) | undefined;
  /** The storage engine. By default, records are kept in memory. */
  readonly storage?: StorageOptions | undefined;
  readonly ring: RingOptions;
  /** Default: `IDEAL_PEERS`. */
  readonly peers?: Peers | undefined;
  /** The clients that cache this node's keys, which are notified of changes. */
  readonly readers?:
    { onChanged(key: string, version: Version | undefined): void; clear(): void } | undefined;
}

export const membershipMessages = Catalog.union(heartbeatMessages, swimMessages, phiMessages);
export const nodeMessages = Catalog.union(
  ...[membershipMessages, ringMessages, storeMessages, clockMessages, atomicMessages],
);
export const nodeEvents = Catalog.union(
  membershipEvents,
  ringEvents,
  storeEvents,
  storageEvents,
  clockEvents,
  atomicEvents,
);

export function memberNames(view: View): NodeName[] {
  return [...view.members()].sort((a, b) => a - b).map(nodeName);
}

const NO_OP_LISTENER: MembershipListener = {
  joined: () => undefined,
  returned: () => undefined,
  suspected: () => undefined,
  aliveAgain: () => undefined,
  removed: () => undefined,
  left: () => undefined,
};

export class Node implements Reactor {
  readonly membership: Membership;
  readonly ring: RingPolicy | undefined;
  /** Undefined if the node runs only the membership protocol. */
  readonly store: ReplicatedStore | undefined;
  private readonly clockGuard: ClockGuard | undefined;
  /**
   * Members that are neither suspected nor removed. This set affects request routing, but not token
   * ownership.
   */
  private readonly believedUp: Set<Address> | undefined;

  /** @param views the view storage shared by the nodes of a simulated cluster */
  constructor(
    private readonly host: Host,
    options: NodeOptions,
    views?: ViewStore,
  ) {
    let listener = NO_OP_LISTENER;
    if (options.store !== undefined) {
      const onVersion = (version: RingVersion) => {
        this.store?.onRing(version);
        options.readers?.clear();
        this.clockGuard?.onPeersChanged();
      };
      const { settings, initial, zoneOf, reportsHealth = false } = options.ring;
      const { pending } = settings;
      const { peers = IDEAL_PEERS } = options;
      const { replicas, readQuorum, writeQuorum, offerRetryTicks: retryTicks } = options.store;
      const isUp = (node: Address) => this.isUp(node);
      const status = () => this.store!.status();
      const operatorOptions: OperatorOptions = {
        initial,
        zoneOf,
        pending,
        replicas,
        retryTicks,
        members: () => this.membership.view.members(),
        isUp,
        store: reportsHealth ? { readQuorum, writeQuorum, status } : undefined,
        persist: (kept, then) => this.store?.store.persistRing(kept, then),
      };
      const ring =
        settings.policy === 'auto'
          ? new AutoRing(host, initial, onVersion)
          : new OperatorRing(host, operatorOptions, onVersion);
      this.ring = ring;
      this.believedUp = new Set();
      this.clockGuard = this.makeClockGuard(options.store);
      const dependencies: StoreDependencies = {
        ring: () => ring.current,
        ringNamed: (name) => ring.versionNamed(name),
        isUp,
        peers,
        markUsed: options.markUsed,
        expectsData: options.expectsData,
        clock: this.clockGuard,
        isCheckingClock: () => this.clockGuard?.currentState() === 'unchecked',
        storage: options.storage,
        rules: settings,
        recovered: (kept, hasForgotten) => {
          ring.recovered(kept, hasForgotten);
        },
        serving: () => this.clockGuard?.start(),
        changed: options.readers?.onChanged.bind(options.readers),
        hasVotes: () => ring.hasVotes,
        isRingOutdated: () => ring.isOutdated,
        streamed: (version) => {
          ring.onStreamingDone(version);
        },
        onRingMismatch: (node) => {
          ring.syncWith(node);
        },
      };
      const store = new ReplicatedStore(host, options.store, dependencies, ring, this.clockGuard);
      this.store = store;
      listener = createMembershipListener(ring, this.believedUp, store.repairs, this.clockGuard);
    }
    const { membership } = options;
    this.membership = protocolOf(membership).create(host, membership, listener, views);
  }

  start(): void {
    this.store?.start();
    if (this.ring !== undefined) this.reportInitialView(this.ring);
    this.membership.start();
  }

  leave(): void {
    this.membership.leave();
  }

  onMessage(from: Address, message: Message): boolean {
    return (
      this.membership.onMessage(from, message) || this.store?.onMessage(from, message) === true
    );
  }

  onTimer(kind: TimerKind, data: number): void {
    if (kind.layer === 'membership') this.membership.onTimer(kind, data);
    else fireTimer(kind, data);
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    if (this.membership.onDisk?.(token, result) !== true) this.store?.onDisk(token, result);
  }

  onCommand(command: Message): void {
    if (command.kind === 'operation') this.store?.dispatcher.onOperation(command as Operation);
    else this.ring?.onCommand(command);
  }

  prefetch(): number {
    return this.membership.prefetch?.() ?? 0;
  }

  /** Returns the node's status. The cost does not depend on the amount of stored data. */
  status(): NodeStatus {
    return {
      members: memberNames(this.membership.view),
      ring: this.ring?.status(),
      store: this.store?.status(),
      clock: this.clockGuard?.status(),
    };
  }

  /**
   * Returns the information needed to diagnose ring problems, or undefined if `reportsHealth` is
   * off.
   */
  ringFacts(): RingFacts | undefined {
    return this.ring?.facts?.();
  }

  /** Returns the ring version that this node currently uses. */
  ringVersion(): RingVersion {
    return this.ring!.current;
  }

  /** Returns a key's record on this node, which may be a tombstone or an expired value. */
  recordOf(key: string): StoredRecord | undefined {
    return this.store!.replica.get(key);
  }

  /** Returns the first `count` replicas of a key in the current ring. */
  replicasOf(key: string, count: number): Address[] {
    return this.ring!.current.preferenceList(key, count).map(({ address }) => address);
  }

  /** Whether the failure detector considers a node up. */
  isUp(node: Address): boolean {
    return node === this.host.self || this.believedUp?.has(node) === true;
  }

  inspect(): unknown {
    return {
      members: this.membership.inspect(),
      ring: this.ring?.current.inspect(),
      store: this.store?.inspect(),
    };
  }

  private makeClockGuard({
    clockGuard,
    maxClockOffsetTicks,
    writeQuorum,
  }: StoreOptions): ClockGuard | undefined {
    if (clockGuard !== true) return undefined;
    const options = { maxOffsetTicks: maxClockOffsetTicks!, writeQuorum };
    return new ClockGuard(this.host, options, {
      peers: () => this.otherOwners(),
      isUp: (peer) => this.isUp(peer),
      zoneOf: (peer) => this.ring!.current.owners.find(({ address }) => address === peer)?.zone,
      trusted: () => this.store?.replica.onClockTrusted(),
    });
  }

  /**
   * Returns the other ring owners. Returns undefined if the list may be incomplete because this
   * node is still recovering or rebuilding its data.
   */
  private otherOwners(): Address[] | undefined {
    const { isRecovered, isRebuilding } = this.store!.status();
    const owners = this.ring!.current.owners.map(({ address }) => address);
    const others = owners.filter((owner) => owner !== this.host.self);
    return !isRecovered || (isRebuilding && others.length === 0) ? undefined : others;
  }

  /**
   * Notifies the ring policy of the members that are already in the view at startup. All of them
   * are on their first boot, so their incarnation is 0.
   */
  private reportInitialView(ring: RingPolicy): void {
    const { view } = this.membership;
    if (view.size <= 1) return;
    for (const member of view.members()) {
      ring.joined(member, 0);
      this.believedUp!.add(member);
    }
  }
}

/**
 * Creates the listener that forwards view changes to the ring, and liveness changes to the store.
 */
function createMembershipListener(
  ring: RingPolicy,
  up: Set<Address>,
  repairs: Repairs,
  clockGuard: ClockGuard | undefined,
): MembershipListener {
  const onUp = (member: Address) => {
    up.add(member);
    repairs.onUp(member);
    clockGuard?.onPeersChanged();
  };
  const onDown = (member: Address) => {
    up.delete(member);
    repairs.onDown(member);
  };
  const onJoined = (member: Address, incarnation: number) => {
    ring.joined(member, incarnation);
    onUp(member);
  };
  const onRemoved = (member: Address) => {
    ring.removed(member);
    onDown(member);
  };
  return {
    joined: onJoined,
    returned: onJoined,
    removed: onRemoved,
    left: onRemoved,
    suspected: onDown,
    aliveAgain: onUp,
  };
}
