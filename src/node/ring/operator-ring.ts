/**
 * The operator's ring policy: who owns what was decided when the cluster was set up, and whoever is
 * down keeps its place (Dynamo, 2007, section 4.8: an administrator changes membership, since an outage
 * rarely means that a node is gone for good). Any two quorums of a key are then of the same replicas, whatever a
 * node's view is. One that returns under a newer incarnation may have lost what it stored: it is
 * another owner in the same place.
 *
 * Owners come and go by command, one at a time. The owners decide on each epoch by majority
 * (`ring-consensus.ts`): first on one of the present ring and that to be and, when all who gain by it have what
 * they gain, on that of the new ring and, where others wait for their turn (`moves.ts`), the next movement.
 * Where nothing is pending there is only the latter. Whoever is commanded proposes; what ends a movement is
 * seen to by the first owner that is up, to whom the others say what they have. Of two who take themselves for
 * that each may propose: one state is decided.
 *
 * Whoever is to come, and has been down for long, is taken back: what was written meanwhile is with enough of
 * the present owners, for an end of the movement would be the state that is decided in the place of this.
 *
 * From the first epoch that was decided on nodes tell each other, one a period, the newest that they know: so
 * whoever was down or cut off hears of it. A node goes by a state once that is stored. So whoever has left one
 * never answers by it again, and what streams rest upon holds over restarts, too.
 */

import { type Address, nodeName } from '../address';
import type { Host, TimerKind } from '../host';
import { invariant } from '../invariant';
import type { Message } from '../message';
import type { RingFacts } from './diagnosis';
import { HealthReports } from './health-reports';
import { ForceRequests } from './force-requests';
import { Movement } from './movement';
import { Moves, type Outcome, type Refused } from './moves';
import { RingConsensus } from './ring-consensus';
import type { RingEvent } from './ring-events';
import {
  type Condition,
  type ForceCommand,
  type RingCommand,
  type RingMessage,
  ringMessages,
} from './ring-messages';
import { RING_CHANGE, type RingPolicy } from './ring-policy';
import type { PendingRule } from './ring-settings';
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
  stateAfter,
  votersOf,
} from './ring-state';
import { changesIn, type RingStatus } from './ring-status';
import { type KeptRing, nameOf, namedState } from './ring-text';
import { RingVersion } from './ring-version';
import type { Owner, TokenRing } from './token-ring';

export interface OperatorOptions {
  /** The ring as it was set up. */
  readonly initial: TokenRing;
  readonly pending: PendingRule;
  /** Replicas of a key: N. */
  readonly replicas: number;
  /** Ticks after which what was not answered is said again, and one more node is told. */
  readonly retryTicks: number;
  /** The members in this node's view. */
  readonly members: () => Iterable<Address>;
  /** Whether this node believes that another is there. */
  readonly isUp: (node: Address) => boolean;
  /** Enables health reports and `facts`. */
  readonly store?: DiagnosedStore | undefined;
  /** Stores what must outlive a restart; `then` is told whether it is there. One after the other, in order. */
  keep(ring: KeptRing, then: (isKept: boolean) => void): void;
}

/** What diagnosis needs to know about this node's store. */
interface DiagnosedStore extends Pick<RingFacts, 'readQuorum' | 'writeQuorum'> {
  status(): {
    readonly isRebuilding: boolean;
    readonly memory: { readonly usedBytes: number; readonly maxBytes: number | undefined };
  };
}

/** Time to say again what was not answered. */
const RING_RETRY: TimerKind = { name: 'ringRetry', layer: 'store' };
/** A newcomer is looked for so often, and then taken back: for 30 s, as in Cassandra, at 200 ms a look. */
const LOOKS_MAX = 150;
/** What a message says of a state's proposal beside the state, and more. */
const HEADER_BYTES = 100;
/** A state fits what a log takes as one record, twice, and each byte may take two. */
const STATE_BYTES_MAX = 15_000;

/** What this node wants the next state to be. */
interface Wanted extends Outcome {
  /** Whether it is what the first command asks for. */
  readonly isCommand: boolean;
}

export class OperatorRing implements RingPolicy {
  private version: RingVersion;
  /** The newest state that is stored; `version` follows it at the end of the tick. */
  private state: RingState;
  /** The state that `version` is of. */
  private shown: RingState;
  private readonly consensus: RingConsensus;
  private readonly moves: Moves;
  private readonly force: ForceRequests;
  private readonly health: HealthReports | undefined;
  /** The newest incarnation of each member that has had more than one. */
  private readonly incarnations = new Map<Address, number>();
  private hasChanged = false;
  /** What operators have asked of this node, and nobody has decided yet. */
  private readonly commands: RingCommand[] = [];
  /** What this node has proposed to come after the newest state. */
  private proposed: Wanted | undefined;
  private movement: Movement | undefined;
  /** Names the last movement that has brought this node all that it brings: the epoch in which it began. */
  private streamedSince = 0;
  /** Who is told next: it has come up again. */
  private returned: Address | undefined;
  private isAwake = false;
  /** How often in a row whoever is to come was looked for in vain. */
  private looksWithout = 0;
  private isRecovered = false;

  constructor(
    private readonly host: Host,
    private readonly options: OperatorOptions,
    private readonly onVersion: (version: RingVersion) => void,
  ) {
    const first = firstState(options.initial);
    this.state = first;
    this.shown = first;
    this.version = this.versionOf(first);
    this.moves = new Moves(options.replicas, (state) => this.fits(state));
    this.consensus = new RingConsensus(host, first, {
      keep: (ring, then) => {
        options.keep(ring, then);
      },
      decided: (state) => {
        this.onDecided(state);
      },
      stored: (state) => {
        this.state = state;
        this.change();
      },
    });
    this.force = new ForceRequests(host, this.consensus, options);
    this.health =
      options.store && new HealthReports(host, options.members, () => this.conditions());
  }

  get current(): RingVersion {
    return this.version;
  }

  status(): RingStatus {
    const { newest } = this.consensus;
    const [change, ...next] = changesIn(newest);
    const { movement } = this;
    return {
      epoch: newest.epoch,
      owners: [...addressesIn(newest.owners)].map(nodeName),
      movement: change && {
        ...change,
        ready: (movement?.ready ?? []).map(nodeName),
        awaited: (movement?.awaited ?? []).map(nodeName),
      },
      next,
    };
  }

  facts(): RingFacts | undefined {
    const { initial, replicas, isUp, store } = this.options;
    const { newest: state } = this.consensus;
    return (
      store && {
        state,
        ring: state === this.shown ? this.version.current : ringOfOwners(initial, state),
        replicas,
        readQuorum: store.readQuorum,
        writeQuorum: store.writeQuorum,
        awaited: this.movement?.awaited ?? [],
        isUp,
        conditionsOf: (node) => this.health!.conditionsOf(node),
      }
    );
  }

  get hasVotes(): boolean {
    return this.consensus.hasVote;
  }

  named(name: string): RingVersion | undefined {
    const state = namedState(name);
    return state && this.versionOf(state);
  }

  joined(member: Address, incarnation: number): void {
    const known = this.incarnations.get(member) ?? 0;
    const isNews = incarnation > known;
    if (isNews) this.incarnations.set(member, incarnation);
    if (member !== this.host.self && isNews) {
      this.movement?.onReturn(member);
      this.returned = member;
    }
    // Force-removed nodes that return together can form a quorum of the old ring until they learn the new one.
    if (isForceRemoved(this.consensus.newest, member)) this.consensus.tell(member);
    this.health?.broadcast();
    if (member === this.host.self || (isNews && this.version.hasOwner(member))) this.change();
  }

  /** Failures move nothing. */
  removed(): void {
    return;
  }

  recovered(kept: KeptRing | undefined, hasForgotten: boolean): void {
    this.isRecovered = true;
    this.consensus.recover(kept, hasForgotten);
    if (kept !== undefined) {
      this.state = kept.state;
      this.follow(kept.state);
      this.show();
    }
    if (kept !== undefined || hasForgotten || this.health !== undefined) this.wake();
    this.proposeNext();
  }

  onRingChange(): void {
    this.hasChanged = false;
    this.show();
  }

  streamed(name: string): void {
    if (name !== this.version.name || this.version.next === undefined) return;
    this.streamedSince = this.shown.since;
    this.reportStreamed();
  }

  compareWith(node: Address): void {
    this.consensus.tell(node);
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
        // What comes before the storage is read back will be said again.
        if (this.isRecovered) this.consensus.onMessage(from, message);
        return true;
      default:
        return false;
    }
  }

  onTimer(kind: TimerKind): boolean {
    if (kind !== RING_RETRY) return false;
    this.host.setTimer(this.options.retryTicks, RING_RETRY);
    this.force.onRetry();
    // Reports come first, because retrying a rejected write clears `isRefused`.
    this.health?.onRetry();
    this.consensus.onRetry();
    this.reportStreamed();
    this.lookForNewcomer();
    this.proposeNext();
    this.tellOneMore();
    return true;
  }

  onCommand(received: Message): boolean {
    const command = received as RingCommand | ForceCommand;
    switch (command.kind) {
      case 'forceRemove':
        this.force.begin(command.members);
        this.wake();
        this.proposeNext();
        return true;
      case 'addOwner':
      case 'removeOwner':
      case 'replaceOwner':
        this.commands.push(command);
        this.wake();
        this.proposeNext();
        return true;
      default:
        return false;
    }
  }

  /** Goes by what it follows. */
  private show(): void {
    const { shown, state } = this;
    this.version = shown === state ? this.renewed() : this.versionOf(state);
    this.shown = state;
    if (!isSameRing(shown, state)) this.recordState();
    this.onVersion(this.version);
    this.health?.broadcast();
  }

  private conditions(): Condition[] {
    const { isRebuilding, memory } = this.options.store!.status();
    const conditions: Condition[] = [];
    if (this.consensus.isForgetful) conditions.push('noVote');
    if (isRebuilding) conditions.push('rebuilding');
    if (this.consensus.isRefused) conditions.push('diskFull');
    if (memory.usedBytes >= (memory.maxBytes ?? Infinity)) conditions.push('memoryFull');
    return conditions;
  }

  /** Hears from now on who has what it gains by the movement that the newest state tells of. */
  private follow(state: RingState): void {
    if (this.movement?.since === state.since) return;
    this.looksWithout = 0;
    const { initial, replicas } = this.options;
    this.movement = isMoving(state) ? new Movement(state, initial, replicas) : undefined;
  }

  private onDecided(state: RingState): void {
    const { proposed } = this;
    this.proposed = undefined;
    this.follow(state);
    this.wake();
    const { epoch, coordinator, boot } = proposed?.state ?? {};
    if (epoch === state.epoch && coordinator === state.coordinator && boot === state.boot) {
      this.refuse(proposed!.refused);
      if (proposed!.isCommand) {
        invariant(this.commands.length > 0, 'a command stays queued until it is decided');
        this.commands.shift();
      }
    }
    this.proposeNext();
  }

  private proposeNext(): void {
    if (!this.isRecovered) return;
    this.force.propose();
    if (this.consensus.isProposing) return;
    if (this.proposed !== undefined) {
      // An abandoned forced change displaced it. A node proposes only one state per epoch and boot.
      this.consensus.propose(this.proposed.state);
      return;
    }
    const wanted = this.wanted();
    if (wanted === undefined) return;
    const state = this.successor(wanted.state);
    this.proposed = { ...wanted, state };
    this.consensus.propose(state);
  }

  /** What is to come after the newest state, as far as this node has a say in it. */
  private wanted(): Wanted | undefined {
    const { newest, isForgetful } = this.consensus;
    const unchanged = { state: newest, refused: [], isCommand: false };
    if (isForgetful) return unchanged;
    const commanded = this.commanded();
    if (commanded !== undefined) return { ...commanded, isCommand: true };
    const { movement } = this;
    if (movement === undefined) return undefined;
    if (movement.isDone) return { ...unchanged, state: stateAfter(newest) };
    if (this.looksWithout < LOOKS_MAX) return undefined;
    const member = newest.moving[0]!;
    const { state, refused } = this.moves.without(newest, member);
    const reason = 'it was down for too long';
    return { state, refused: [{ member, reason }, ...refused], isCommand: false };
  }

  /** What the first command asks for that changes anything. */
  private commanded(): Outcome | undefined {
    const { newest } = this.consensus;
    for (let [command] = this.commands; command !== undefined; [command] = this.commands) {
      const { state, refused } = this.moves.afterCommand(newest, command);
      if (state !== newest) {
        return { state: this.options.pending === 'none' ? stateAfter(state) : state, refused };
      }
      this.refuse(refused);
      this.commands.shift();
    }
    return undefined;
  }

  private successor(state: RingState): RingState {
    const { newest } = this.consensus;
    const epoch = newest.epoch + 1;
    const isSame = state.owners === newest.owners && state.moving[0] === newest.moving[0];
    const { self: coordinator, boot } = this.host;
    return { ...state, epoch, coordinator, boot, since: isSame ? newest.since : epoch };
  }

  private fits(state: RingState): boolean {
    const bytes = ringMessages.size({ kind: 'ringState', ...state }) + HEADER_BYTES;
    return bytes <= Math.min(this.host.maxMessageBytes, STATE_BYTES_MAX);
  }

  private refuse(refused: readonly Refused[]): void {
    for (const { member, reason } of refused) this.record({ kind: 'moveRefused', member, reason });
  }

  private onStreamed(from: Address, since: number): void {
    if (since === this.movement?.since) {
      this.movement.onStreamed(from);
      this.proposeNext();
    } else {
      // One of the two lags behind: the other tells it when it hears this.
      this.consensus.tell(from);
    }
  }

  /** Says that it has all that the present movement brings it, once it has. */
  private reportStreamed(): void {
    const { since } = this.shown;
    if (!isMoving(this.shown) || this.streamedSince !== since) return;
    const leader = this.leader();
    if (leader === this.host.self) this.onStreamed(leader, since);
    else if (leader !== undefined) {
      const report: RingMessage = { kind: 'ringStreamed', epoch: since };
      this.host.send(leader, report);
    }
  }

  /** The first owner that is up, as far as this node knows. */
  private leader(): Address | undefined {
    const { newest } = this.consensus;
    for (const owner of addressesIn(newest.owners)) {
      if (this.options.isUp(owner) && !isForceRemoved(newest, owner)) return owner;
    }
    return undefined;
  }

  /** Counts how long whoever is to come has been down, as long as this node is not itself cut off from most owners. */
  private lookForNewcomer(): void {
    const { newest } = this.consensus;
    const { isUp } = this.options;
    const member = joiningNode(newest);
    const isMissing = member !== undefined && !isUp(member);
    const isLeader = isMissing && this.leader() === this.host.self;
    const voters = isLeader ? votersOf(newest) : [];
    this.looksWithout = 2 * voters.filter(isUp).length > voters.length ? this.looksWithout + 1 : 0;
  }

  /** The one that has come up again or, by chance, any member. */
  private tellOneMore(): void {
    if (this.consensus.newest.epoch === 1) return;
    const { self } = this.host;
    const others = Array.from(this.options.members()).filter((member) => member !== self);
    if (others.length === 0) return;
    this.consensus.tell(this.returned ?? others[this.host.random.below(others.length)]!);
    this.returned = undefined;
  }

  /** From now on there is something to say again. */
  private wake(): void {
    if (!this.isAwake) this.host.setTimer(this.options.retryTicks, RING_RETRY);
    this.isAwake = true;
  }

  private recordState(): void {
    const { epoch, coordinator, boot, moving, replacing } = this.shown;
    const { added, taken, places } = differenceFrom(this.options.initial, this.shown);
    this.record({
      kind: 'ringChanged',
      epoch,
      checksum: this.version.checksum,
      coordinator,
      boot,
      added,
      taken,
      places,
      moving: [...forcedLeavers(this.shown), ...moving],
      replacing,
    });
  }

  private record(event: RingEvent): void {
    this.host.record(event);
  }

  private change(): void {
    if (!this.hasChanged) this.host.setTimer(0, RING_CHANGE);
    this.hasChanged = true;
  }

  private versionOf(state: RingState): RingVersion {
    const next = isMoving(state) ? this.ringOf(stateAfter(state)) : undefined;
    return new RingVersion(
      state.epoch,
      this.ringOf(state),
      next,
      nameOf(state),
      state.forced?.removed,
    );
  }

  private ringOf(state: RingState): TokenRing {
    return this.withIncarnations(ringOfOwners(this.options.initial, state));
  }

  /** The same version, with the incarnations of which this node has heard since. */
  private renewed(): RingVersion {
    const { epoch, current, next, name, forceRemoved } = this.version;
    const renewed = this.withIncarnations(current);
    return new RingVersion(epoch, renewed, next && this.withIncarnations(next), name, forceRemoved);
  }

  private withIncarnations(ring: TokenRing): TokenRing {
    const joined: Owner[] = [];
    for (const [address, incarnation] of this.incarnations) {
      const owner = ring.ownerOf(address);
      if (owner !== undefined) joined.push({ ...owner, incarnation });
    }
    return ring.changed({ joined });
  }
}
