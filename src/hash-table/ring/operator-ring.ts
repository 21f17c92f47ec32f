/**
 * The `operator` ring policy: ownership changes only on an operator's command, and a node that is
 * down keeps its tokens (Dynamo, 2007, section 4.8: an outage rarely means permanent departure).
 * All quorums of a key are therefore drawn from the same replicas, regardless of each node's view.
 * A restarted node keeps its tokens but counts as a new owner, because it may have lost its data.
 *
 * Owners are added and removed one at a time, in two epochs that the owners decide by Paxos. The
 * first epoch starts the ring change, during which both the current and the next ring are in use.
 * Once all new replicas have streamed their ranges, the second epoch switches to the next ring and
 * starts the next queued change, if any. With `pending: none`, the first epoch is skipped.
 *
 * The node that receives a command proposes it. The leader, which is the first live owner, collects
 * streaming reports and proposes to complete the change. Two nodes may both act as leader; this is
 * safe because Paxos decides only one state per epoch.
 *
 * A join is canceled if the joining node stays down for too long. This loses no writes, because
 * every write also reached a quorum of the current owners. A join cannot be both canceled and
 * completed, because the two proposals compete for the same epoch.
 *
 * After the first change, each node gossips its newest state to one member per retry period, so
 * that nodes that were down or partitioned catch up. A node uses a state only after persisting it.
 * It therefore never returns to an older ring, even after a restart, which streaming relies on.
 */

import { type Address, nodeName } from '../../host/base/address';
import type { Host } from '../../host/host';
import { Timer } from '../../host/timer';
import { invariant } from '../../host/base/invariant';
import type { Message } from '../../host/base/message';
import type { RingFacts } from './diagnosis';
import { HealthReports } from './health-reports';
import { ForceRequests } from './consensus/force-requests';
import { Movement } from './movement';
import {
  ChangeQueue,
  type ChangeQueueResult,
  type QueuedCommand,
  type RejectedChange,
} from './consensus/change-queue';
import { RingConsensus } from './consensus/ring-consensus';
import {
  type RingCondition,
  type ForceCommand,
  type RingCommand,
  type RingMessage,
  ringMessages,
} from './consensus/ring-messages';
import type { RingPolicy } from './ring-policy';
import type { PendingRule } from './placement/ring-settings';
import {
  addressesIn,
  differenceFrom,
  firstState,
  forcedLeavers,
  isForceRemoved,
  isMoving,
  isSameRing,
  joiningNode,
  ringOfOwners,
  type RingState,
  stateAfterMovement,
  votersOf,
  withoutUnusedZones,
} from './consensus/ring-state';
import { changesIn, type RingStatus } from './ring-status';
import {
  type PersistedRing,
  encodeVersionName,
  decodeVersionName,
} from './consensus/persisted-ring';
import { RingVersion } from './ring-version';
import type { Owner, TokenRing } from './placement/token-ring';
import type { ZoneLookup } from './placement/zones';
import { recordEvent } from '../../host/base/events';
import { knob } from '../../host/knob';

export interface OperatorOptions {
  /** The cluster's initial ring. */
  readonly initial: TokenRing;
  /** See `RingOptions.zoneOf`. */
  readonly zoneOf?: ZoneLookup | undefined;
  readonly pending: PendingRule;
  /** The replication factor, N. */
  readonly replicas: number;
  /** Interval between retransmissions, and between gossip messages about the ring state. */
  readonly retryTicks: number;
  /** The members in this node's view. */
  readonly members: () => Iterable<Address>;
  /** Whether this node considers a peer to be up. */
  readonly isUp: (node: Address) => boolean;
  /**
   * The state of this node's key-value store. If set, the node sends health reports to its peers
   * and can diagnose ring problems.
   */
  readonly store?: DiagnosedStore | undefined;
  /**
   * Writes the ring state to disk, then calls `then` with whether the write succeeded. Writes must
   * complete in order.
   */
  persist(ring: PersistedRing, then: (isDurable: boolean) => void): void;
}

/**
 * The settings and state of this node's key-value store that are needed to diagnose ring problems.
 */
interface DiagnosedStore extends Pick<RingFacts, 'readQuorum' | 'writeQuorum'> {
  status(): {
    readonly isRebuilding: boolean;
    readonly memory: { readonly usedBytes: number; readonly maxBytes: number | undefined };
  };
}

/**
 * Retry periods that a joining node may be down before its join is canceled. At 200 ms per period
 * this is 30 s, as in Cassandra.
 */
const JOINER_DOWN_PERIODS_MAX = 150;
/** The number of streaming reports that go only to the leader. */
const LEADER_REPORTS = knob('ringLeaderReports', 4, 0);
/** Upper bound on the bytes that a Paxos message adds to the state it carries. */
const HEADER_BYTES = 100;
/**
 * The maximum encoded size of a ring state. One WAL record must hold two ring states, the last
 * decided and the last accepted, and the storage encoding can double their size.
 */
const STATE_BYTES_MAX = 15_000;

/** A ring state that this node proposes for the next epoch. */
interface PlannedState extends ChangeQueueResult {
  /** Whether this proposal executes the operator command at the head of the command queue. */
  readonly isCommand: boolean;
}

export class OperatorRing implements RingPolicy {
  private version: RingVersion;
  /**
   * The newest ring state that is stored on disk. Its epoch never decreases. `version` is rebuilt
   * from it at the end of the tick.
   */
  private state: RingState;
  /** The ring state that `version` was built from. Never newer than `state`. */
  private published: RingState;
  private readonly consensus: RingConsensus;
  private readonly changeQueue: ChangeQueue;
  private readonly force: ForceRequests;
  private readonly health: HealthReports | undefined;
  /** The newest known incarnation of each member that has restarted. */
  private readonly incarnations = new Map<Address, number>();
  private hasChanged = false;
  /** Operator commands, oldest first. Each stays queued until it is decided or rejected. */
  private commands: QueuedCommand[] = [];
  /**
   * This node's proposal for epoch `consensus.newest.epoch + 1`. Cleared when any state is decided.
   */
  private proposed: PlannedState | undefined;
  private movement: Movement | undefined;
  /**
   * Identifies the latest ring change for which this node has finished streaming, by the epoch in
   * which that change began.
   */
  private streamedSince = 0;
  /** How often this node has reported that. */
  private reports = 0;
  /**
   * A member that has just restarted. The next gossip message goes to it instead of a random
   * member.
   */
  private restarted: Address | undefined;
  private isRetryTimerSet = false;
  /** Consecutive retry periods in which the joining node was down. */
  private joinerDownPeriods = 0;
  private isRecovered = false;

  constructor(
    private readonly host: Host,
    private readonly options: OperatorOptions,
    private readonly onVersion: (version: RingVersion) => void,
  ) {
    const first = firstState(options.initial);
    this.state = first;
    this.published = first;
    this.version = this.versionOf(first);
    this.changeQueue = new ChangeQueue(options.replicas, (state) => this.fits(state));
    this.consensus = new RingConsensus(host, first, {
      persist: (ring, then) => {
        options.persist(ring, (isDurable) => {
          // The timer retries the write. An acceptor cannot respond until its vote is durable.
          if (!isDurable) this.startRetryTimer();
          then(isDurable);
        });
      },
      decided: (state, hasSkipped) => {
        this.onDecided(state, hasSkipped);
      },
      stored: (state) => {
        this.state = state;
        this.schedulePublish();
      },
    });
    this.force = new ForceRequests(host, this.consensus, options);
    this.health =
      options.store && new HealthReports(host, options.members, () => this.conditions());
  }

  get hasRequests(): boolean {
    return this.commands.length > 0 || this.force.isPending;
  }

  get current(): RingVersion {
    return this.version;
  }

  status(): RingStatus {
    const { newest } = this.consensus;
    const [schedulePublish, ...next] = changesIn(newest);
    const { movement } = this;
    return {
      epoch: newest.epoch,
      owners: [...addressesIn(newest.owners)].map(nodeName),
      movement: schedulePublish && {
        ...schedulePublish,
        ready: (movement?.ready ?? []).map(nodeName),
        awaited: (movement?.awaited ?? []).map(nodeName),
      },
      next,
    };
  }

  facts(): RingFacts | undefined {
    const { initial, replicas, pending, isUp, store, zoneOf } = this.options;
    const { newest: state } = this.consensus;
    return (
      store && {
        state,
        ring: state === this.published ? this.version.current : ringOfOwners(initial, state),
        initial,
        zoneOf,
        replicas,
        pending,
        readQuorum: store.readQuorum,
        writeQuorum: store.writeQuorum,
        awaited: this.movement?.awaited ?? [],
        isUp,
        conditionsOf: (node) => this.health!.conditionsOf(node),
      }
    );
  }

  get isOutdated(): boolean {
    return this.consensus.newest.epoch > this.state.epoch;
  }

  get hasVotes(): boolean {
    return this.consensus.hasVote;
  }

  versionNamed(name: string): RingVersion | undefined {
    const state = decodeVersionName(name);
    return state && this.versionOf(state);
  }

  joined(member: Address, incarnation: number): void {
    const known = this.incarnations.get(member) ?? 0;
    const isNewer = incarnation > known;
    if (isNewer) this.incarnations.set(member, incarnation);
    if (member !== this.host.self && isNewer) {
      this.movement?.onReturn(member);
      this.restarted = member;
    }
    // If a force-removed node comes back, send it the new ring. Otherwise several such nodes could
    // keep forming quorums under the old ring.
    if (isForceRemoved(this.consensus.newest, member)) this.consensus.sendState(member);
    this.health?.broadcast();
    if (member === this.host.self || (isNewer && this.version.hasOwner(member)))
      this.schedulePublish();
  }

  /** Does nothing, because a node keeps its tokens when the failure detector removes it. */
  removed(): void {
    return;
  }

  recovered(persisted: PersistedRing | undefined, hasLostState: boolean): void {
    this.isRecovered = true;
    this.consensus.recover(persisted, hasLostState);
    if (persisted !== undefined) {
      this.state = persisted.state;
      this.trackMovement(persisted.state);
      this.publishVersion();
    }
    if (persisted !== undefined || hasLostState || this.health !== undefined)
      this.startRetryTimer();
    this.proposeNext();
  }

  /** Fires at the end of a tick, to publish all of its changes as one version. */
  private readonly publishDue = new Timer('ringChange', () => {
    this.hasChanged = false;
    this.publishVersion();
  });

  onStreamingDone(name: string): void {
    if (name !== this.version.name || this.version.next === undefined) return;
    this.streamedSince = this.published.since;
    this.reports = 0;
    this.reportStreamed();
  }

  syncWith(node: Address): void {
    this.consensus.sendState(node);
  }

  onMessage(from: Address, received: Message): boolean {
    const message = received as RingMessage;
    switch (message.kind) {
      case 'ringStreamed':
        this.onStreamed(from, message.epoch);
        return true;
      case 'ringHealth':
        this.health?.onReport(from, message);
        return true;
      case 'ringForceVeto':
        this.force.onSeenUp(message.member);
        return true;
      case 'ringForcePrepare':
        if (this.isRecovered) this.force.onPrepare(from, message);
        return true;
      case 'ringState':
      case 'ringPrepare':
      case 'ringPromise':
      case 'ringAccept':
      case 'ringAccepted':
      case 'ringRejected':
      case 'ringForgotten':
        this.force.onSeenUp(from);
        // Drop messages that arrive before recovery has finished; the sender retries.
        if (this.isRecovered) this.consensus.onMessage(from, message);
        return true;
      default:
        return false;
    }
  }

  /** Periodic timer for retransmissions and gossip. */
  private readonly retryDue = new Timer('ringRetry', () => {
    this.host.setTimer(this.options.retryTicks, this.retryDue);
    this.force.onRetry();
    this.health?.onRetry();
    this.consensus.onRetry();
    this.reportStreamed();
    this.checkJoiningNode();
    this.proposeNext();
    this.gossipState();
  });

  onCommand(received: Message): boolean {
    const command = received as RingCommand | ForceCommand;
    switch (command.kind) {
      case 'forceRemove':
        this.force.begin(command.members);
        this.startRetryTimer();
        this.proposeNext();
        return true;
      case 'addOwner':
      case 'removeOwner':
      case 'replaceOwner':
        this.commands.push(this.withZone(command));
        this.startRetryTimer();
        this.proposeNext();
        return true;
      default:
        return false;
    }
  }

  /** Adds the member's zone to a command, unless all nodes know it from the start. */
  private withZone(command: RingCommand): QueuedCommand {
    const { initial, zoneOf = initial.space.zoneOf } = this.options;
    const zone = zoneOf(command.member);
    return zone === initial.space.zoneOf(command.member)
      ? command
      : { ...command, zone: zone ?? '' };
  }

  /** Builds a ring version from the newest durable state and publishes it. */
  private publishVersion(): void {
    const { published, state } = this;
    this.version = published === state ? this.refreshIncarnations() : this.versionOf(state);
    this.published = state;
    if (!isSameRing(published, state)) this.recordState();
    this.onVersion(this.version);
    this.health?.broadcast();
  }

  private conditions(): RingCondition[] {
    const { isRebuilding, memory } = this.options.store!.status();
    const conditions: RingCondition[] = [];
    if (this.consensus.hasLostVotes) conditions.push('noVote');
    if (isRebuilding) conditions.push('rebuilding');
    if (this.consensus.hasWriteFailed) conditions.push('diskFull');
    if (memory.usedBytes >= (memory.maxBytes ?? Infinity)) conditions.push('memoryFull');
    return conditions;
  }

  /**
   * Starts tracking which nodes have finished streaming for the ring change in progress. Does
   * nothing if that change is already tracked.
   */
  private trackMovement(state: RingState): void {
    if (this.movement?.since === state.since) return;
    this.joinerDownPeriods = 0;
    const { initial, replicas } = this.options;
    this.movement = isMoving(state) ? new Movement(state, initial, replicas) : undefined;
  }

  private onDecided(state: RingState, hasSkipped: boolean): void {
    const { proposed } = this;
    this.proposed = undefined;
    this.trackMovement(state);
    this.startRetryTimer();
    const { epoch, coordinator, boot } = proposed?.state ?? {};
    if (epoch === state.epoch && coordinator === state.coordinator && boot === state.boot) {
      this.recordRejections(proposed!.refused);
      if (proposed!.isCommand) {
        invariant(this.commands.length > 0, 'a command stays queued until it is decided');
        this.commands.shift();
      }
    }
    // A node's request must not outlast its join, or it would undo a cancellation.
    this.commands = this.commands.filter(
      ({ isOwnRequest, member }) =>
        isOwnRequest !== true || !(hasSkipped || state.moving.includes(member)),
    );
    this.proposeNext();
  }

  private proposeNext(): void {
    if (!this.isRecovered) return;
    this.force.propose();
    if (this.consensus.isProposing) return;
    if (this.proposed !== undefined) {
      // A forced removal interrupted this node's earlier proposal and was then abandoned. Propose
      // the same state again, because a node may propose only one state per epoch and boot.
      this.consensus.propose(this.proposed.state);
      return;
    }
    const planned = this.planNextState();
    if (planned === undefined) return;
    const state = this.successor(planned.state);
    this.proposed = { ...planned, state };
    this.consensus.propose(state);
  }

  /** Returns the ring state that this node should propose next, if any. */
  private planNextState(): PlannedState | undefined {
    const { newest, hasLostVotes } = this.consensus;
    const unchanged = { state: newest, refused: [], isCommand: false };
    if (hasLostVotes) return unchanged;
    const applied = this.applyNextCommand();
    if (applied !== undefined) return { ...applied, isCommand: true };
    const { movement } = this;
    if (movement === undefined) return undefined;
    if (movement.isDone) return { ...unchanged, state: stateAfterMovement(newest) };
    if (this.joinerDownPeriods < JOINER_DOWN_PERIODS_MAX) return undefined;
    const member = newest.moving[0]!;
    const { state, refused } = this.changeQueue.cancelChange(newest, member);
    const reason = 'it was down for too long';
    return { state, refused: [{ member, reason }, ...refused], isCommand: false };
  }

  /**
   * Returns the ring state that the next queued operator command would produce. Commands that are
   * rejected or have no effect are dropped from the queue.
   */
  private applyNextCommand(): ChangeQueueResult | undefined {
    const { newest } = this.consensus;
    for (let [command] = this.commands; command !== undefined; [command] = this.commands) {
      const { state, refused } = this.changeQueue.applyCommand(newest, command);
      if (state !== newest) {
        return {
          state: this.options.pending === 'none' ? stateAfterMovement(state) : state,
          refused,
        };
      }
      this.recordRejections(refused);
      this.commands.shift();
    }
    return undefined;
  }

  private successor(state: RingState): RingState {
    const { newest } = this.consensus;
    const epoch = newest.epoch + 1;
    const isSame = state.owners === newest.owners && state.moving[0] === newest.moving[0];
    const { self: coordinator, boot } = this.host;
    const since = isSame ? newest.since : epoch;
    return { ...withoutUnusedZones(state), epoch, coordinator, boot, since };
  }

  private fits(state: RingState): boolean {
    const bytes = ringMessages.size({ kind: 'ringState', ...state }) + HEADER_BYTES;
    return bytes <= Math.min(this.host.maxMessageBytes, STATE_BYTES_MAX);
  }

  private recordRejections(refused: readonly RejectedChange[]): void {
    for (const { member, reason } of refused)
      recordEvent(this.host, { kind: 'moveRefused', member, reason });
  }

  private onStreamed(from: Address, since: number): void {
    if (since === this.movement?.since) {
      this.movement.onStreamed(from);
      this.proposeNext();
    } else {
      // The two nodes disagree about which ring change is active. Exchanging ring states updates
      // the one that is behind.
      this.consensus.sendState(from);
    }
  }

  /**
   * Notifies the leader if this node has finished streaming for the active ring change. A leader
   * that is up may still be unable to act, so later reports also go to each other owner in turn.
   */
  private reportStreamed(): void {
    const { since } = this.published;
    if (!isMoving(this.published) || this.streamedSince !== since) return;
    const turn = this.reports++ - LEADER_REPORTS.on(this.host);
    const owners = turn < 0 ? [] : votersOf(this.consensus.newest);
    const report: RingMessage = { kind: 'ringStreamed', epoch: since };
    for (const owner of new Set([this.leader(), owners[turn % owners.length]])) {
      if (owner === this.host.self) this.onStreamed(owner, since);
      else if (owner !== undefined) this.host.send(owner, report);
    }
  }

  /** Returns the leader for ring changes: the first owner that this node considers up. */
  private leader(): Address | undefined {
    const { newest } = this.consensus;
    for (const owner of addressesIn(newest.owners)) {
      if (this.options.isUp(owner) && !isForceRemoved(newest, owner)) return owner;
    }
    return undefined;
  }

  /**
   * Tracks how long the joining node has been down, so that its join can be canceled. Only the
   * leader does this, and only while it sees a majority of the owners up.
   */
  private checkJoiningNode(): void {
    const { newest } = this.consensus;
    const { isUp } = this.options;
    const member = joiningNode(newest);
    const isMissing = member !== undefined && !isUp(member);
    const isLeader = isMissing && this.leader() === this.host.self;
    const voters = isLeader ? votersOf(newest) : [];
    this.joinerDownPeriods =
      2 * voters.filter(isUp).length > voters.length ? this.joinerDownPeriods + 1 : 0;
  }

  /** Sends the newest ring state to a recently restarted member, or else to a random one. */
  private gossipState(): void {
    if (this.consensus.newest.epoch === 1) return;
    const { self } = this.host;
    const others = Array.from(this.options.members()).filter((member) => member !== self);
    if (others.length === 0) return;
    this.consensus.sendState(this.restarted ?? others[this.host.random.below(others.length)]!);
    this.restarted = undefined;
  }

  private startRetryTimer(): void {
    if (!this.isRetryTimerSet) this.host.setTimer(this.options.retryTicks, this.retryDue);
    this.isRetryTimerSet = true;
  }

  private recordState(): void {
    const { epoch, coordinator, boot, moving, replacing } = this.published;
    const { added, taken, places, zones } = differenceFrom(this.options.initial, this.published);
    recordEvent(this.host, {
      kind: 'ringChanged',
      epoch,
      checksum: this.version.checksum,
      coordinator,
      boot,
      added,
      taken,
      places,
      moving: [...forcedLeavers(this.published), ...moving],
      replacing,
      ...(zones && { zones }),
    });
  }

  private schedulePublish(): void {
    if (!this.hasChanged) this.host.setTimer(0, this.publishDue);
    this.hasChanged = true;
  }

  private versionOf(state: RingState): RingVersion {
    const next = isMoving(state) ? this.ringOf(stateAfterMovement(state)) : undefined;
    return new RingVersion(
      state.epoch,
      this.ringOf(state),
      next,
      encodeVersionName(state),
      state.forced?.removed,
    );
  }

  private ringOf(state: RingState): TokenRing {
    return this.withIncarnations(ringOfOwners(this.options.initial, state));
  }

  /** Returns the current ring version, updated with the latest known incarnation of each owner. */
  private refreshIncarnations(): RingVersion {
    const { epoch, current, next, name, forceRemoved } = this.version;
    const refreshed = this.withIncarnations(current);
    return new RingVersion(
      epoch,
      refreshed,
      next && this.withIncarnations(next),
      name,
      forceRemoved,
    );
  }

  private withIncarnations(ring: TokenRing): TokenRing {
    const joined: Owner[] = [];
    for (const [address, incarnation] of this.incarnations) {
      const owner = ring.ownerOf(address);
      if (owner !== undefined) joined.push({ ...owner, incarnation });
    }
    return ring.withChanges({ joined });
  }
}
