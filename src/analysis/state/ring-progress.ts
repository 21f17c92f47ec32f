/** Follows the ring changes of a run, to report the one that is unfinished and what blocks it. */

import type { Address } from '../../host/base/address';
import type { EventSink, EventView } from '../../host/base/events';
import {
  firstState,
  forcedLeavers,
  isMoving,
  isOwner,
  ownersOf,
  participantsOf,
  ringOfOwners,
  type RingState,
  stateAfterMovement,
} from '../../hash-table/ring/consensus/ring-state';
import {
  diagnose,
  isBlocking,
  type RingFacts,
  type RingProblemCause,
} from '../../hash-table/ring/diagnosis';
import { SKIPPED_EPOCHS } from '../../hash-table/ring/consensus/forced-change';
import { Movement } from '../../hash-table/ring/movement';
import { ringOf } from '../../hash-table/ring/placement/initial-ring';
import type { TokenRange } from '../../hash-table/ring/placement/token-range';
import {
  changedRanges,
  splitRanges,
  type TokenRing,
} from '../../hash-table/ring/placement/token-ring';
import type { RingChangedEvent } from '../../hash-table/ring/consensus/ring-events';
import type {
  ForceCommand,
  RingCommand,
  RingCondition,
} from '../../hash-table/ring/consensus/ring-messages';
import { type Replacement, RingVersion } from '../../hash-table/ring/ring-version';
import { ringPlan, type Scenario } from '../../scenario/model/scenario';
import type { NodeConditions } from './node-conditions';

/** A ring change that an operator requested and that has not completed. */
export interface UnfinishedRingChange {
  /** The node that is joining or leaving the ring. */
  readonly member: Address;
  readonly action: 'add' | 'remove';
  /** False if the owners have not yet agreed to start the change. */
  readonly isStarted: boolean;
  /** The tick at which the change started or, if it has not, at which it was requested. */
  readonly since: number;
  /** The owners and the joining node, which must reach each other to complete the change. */
  readonly participants: readonly Address[];
  /** The node failures that block the change. Network faults are not included. */
  readonly blockers: readonly {
    /** The kind of problem, such as `noMajority` or `movementStuck`. */
    readonly cause: string;
    readonly nodes: readonly Address[];
    /** Those of `nodes` that are paused rather than down. Absent if there are none. */
    readonly paused?: readonly Address[];
    /** Those of `nodes` that run but have not passed their startup checks. Absent if there are none. */
    readonly starting?: readonly Address[];
  }[];
}

/** An operator's command that the owners have neither accepted nor rejected. */
interface Request {
  /** The node that received the command. */
  readonly node: Address;
  /** ID of the `command` event. A forced removal has one request per member. */
  readonly command: number;
  readonly time: number;
  readonly member: Address;
  readonly kind: (RingCommand | ForceCommand)['kind'];
}

/**
 * Returns the number of ring states between two that were reported in turn. A sole owner can decide
 * several commands within a tick, in order, and reports only the last state.
 */
export function decisionsBetween(epoch: number, nextEpoch: number): number {
  return Math.max(0, nextEpoch - epoch - 1) % SKIPPED_EPOCHS;
}

export class RingProgress implements EventSink {
  readonly kinds = ['command', 'ringChanged', 'moveRefused', 'crashed', 'stopped'] as const;
  private initialRing: TokenRing | undefined;
  /** Every ring state after the initial one, by epoch. */
  private readonly states = new Map<number, RingState>();
  private newest: RingState | undefined;
  /** The tick at which the change that is in progress started. */
  private movingSince = 0;
  private requests: Request[] = [];

  constructor(
    private readonly cluster: Scenario['cluster'],
    private readonly nodes: NodeConditions,
  ) {}

  /** The nodes that are waiting to join or leave. The one whose change is in progress is first. */
  get moving(): Address[] {
    const { newest } = this;
    return newest === undefined ? [] : [...forcedLeavers(newest), ...newest.moving];
  }

  /** Returns the ring version of the initial epoch, or of one that some node has adopted. */
  versionAt(epoch: number): RingVersion {
    const state = this.states.get(epoch) ?? firstState(this.initial);
    const next = ringOfOwners(this.initial, stateAfterMovement(state));
    return new RingVersion(epoch, ringOfOwners(this.initial, state), next);
  }

  /** Returns the change that is in progress or, failing that, the oldest undecided command. */
  unfinished(): UnfinishedRingChange | undefined {
    const [moving] = this.moving;
    const [request] = this.requests;
    const member = moving ?? request?.member;
    if (member === undefined) return undefined;
    const { state } = this;
    return {
      member,
      action: isOwner(state, member) ? 'remove' : 'add',
      isStarted: moving !== undefined,
      since: moving === undefined ? request!.time : this.movingSince,
      participants: participantsOf(state),
      // A forced removal needs no majority.
      blockers: moving === undefined && request!.kind === 'forceRemove' ? [] : this.blockers(),
    };
  }

  on(event: EventView): void {
    const { kind, node } = event;
    if (kind === 'command') this.onCommand(event);
    else if (kind === 'ringChanged') this.onRingChanged(event);
    else if (kind === 'moveRefused') this.onRejected(event);
    else if (kind === 'crashed' || kind === 'stopped') {
      // A node keeps commands only in memory.
      this.drop((request) => request.node === node);
    }
  }

  private get initial(): TokenRing {
    if (this.initialRing !== undefined) return this.initialRing;
    const { space, owners = [] } = ringPlan(this.cluster);
    return (this.initialRing = ringOf(space, owners));
  }

  private get state(): RingState {
    return this.newest ?? firstState(this.initial);
  }

  private onCommand({ id, node, time, data: command }: EventView<'command'>): void {
    if (command.kind === 'operation' || this.cluster.ring.policy === 'auto') return;
    // A server ignores commands until it has passed its startup checks.
    if (this.nodes.of(node).some(({ kind }) => kind === 'starting')) return;
    const members = command.kind === 'forceRemove' ? command.members : [command.member];
    this.requests.push(
      ...members.map((member) => ({ command: id, node, time, member, kind: command.kind })),
    );
    this.dropAccepted();
  }

  private onRejected({ node, data }: EventView<'moveRefused'>): void {
    const { member } = data;
    const own = this.requests.filter((request) => request.node === node);
    // A rejection may name a node that the command did not, such as another owner that is down.
    const rejected = own.find((request) => request.member === member) ?? own[0];
    this.drop((request) => request.command === rejected?.command);
  }

  private onRingChanged({ time, data: event }: EventView<'ringChanged'>): void {
    if (this.states.has(event.epoch)) return;
    const state = this.stateOf(event);
    this.states.set(event.epoch, state);
    if (event.epoch < this.state.epoch) return;
    const own = this.requests.filter(({ node }) => node === event.coordinator);
    const unreported = own.slice(0, decisionsBetween(this.state.epoch, event.epoch));
    this.drop((request) => request.kind !== 'forceRemove' && unreported.includes(request));
    const [before] = this.moving;
    this.newest = state;
    if (this.moving[0] !== before) this.movingSince = time;
    this.dropAccepted();
  }

  /**
   * Reconstructs a ring state. The event lists force-removed owners among the moving nodes without
   * marking them, so they are identified by the command that named them.
   */
  private stateOf(event: RingChangedEvent): RingState {
    const { epoch, coordinator, boot, moving, replacing } = event;
    const commanded = this.requests.filter(
      ({ kind, node }) => kind === 'forceRemove' && node === coordinator,
    );
    const named = [...forcedLeavers(this.state), ...commanded.map(({ member }) => member)];
    const owners = ownersOf(this.initial, event);
    const removed = moving.filter((node) => named.includes(node) && isOwner(owners, node));
    return {
      epoch,
      coordinator,
      boot,
      since: epoch,
      ...owners,
      replacing,
      moving: moving.filter((node) => !removed.includes(node)),
      forced: removed.length === 0 ? undefined : { epoch, removed },
    };
  }

  /** Forgets the commands whose change is queued, in progress or complete. */
  private dropAccepted(): void {
    const { state, moving } = this;
    this.drop(({ kind, member }) => {
      if (kind === 'forceRemove')
        return !isOwner(state, member) || forcedLeavers(state).includes(member);
      const willBeOwner = isOwner(state, member) !== moving.includes(member);
      return willBeOwner !== (kind === 'removeOwner');
    });
  }

  private drop(isFinished: (request: Request) => boolean): void {
    this.requests = this.requests.filter((request) => !isFinished(request));
  }

  /** Diagnoses the ring as a node does for `owners`, but from the true state of every node. */
  private blockers(): UnfinishedRingChange['blockers'] {
    const { state, initial, nodes } = this;
    const { replicas, readQuorum, writeQuorum } = this.cluster.store!;
    const facts: RingFacts = {
      state,
      initial,
      ring: ringOfOwners(initial, state),
      replicas,
      readQuorum,
      writeQuorum,
      pending: this.cluster.ring.pending,
      awaited: isMoving(state) ? new Movement(state, initial, replicas).awaited : [],
      isUp: (node) => nodes.isUp(node) && nodes.of(node).every(({ kind }) => kind !== 'starting'),
      conditionsOf: (node) => this.conditionsOf(node, facts.awaited.includes(node)),
    };
    const blocking = diagnose(facts).filter((problem) => {
      if (!isMoving(state)) return BLOCKS_AGREEMENT.includes(problem.cause);
      return problem.cause === 'noQuorum' ? this.isAffectedByOutage(facts) : isBlocking(problem);
    });
    return blocking.map(({ cause, nodes: all }) => {
      // The diagnosis names every node that is down, but only the awaited ones stall the streaming.
      const awaited = all.filter((node) => facts.awaited.includes(node));
      const isStreaming = cause === 'noQuorum' || cause === 'movementStuck';
      const problem =
        isStreaming && awaited.length > 0 && (cause !== 'noQuorum' || !this.lacksSources(facts))
          ? { cause: 'movementStuck', nodes: awaited }
          : { cause, nodes: all };
      const paused = problem.nodes.filter((node) => nodes.isPaused(node));
      const starting = problem.nodes.filter((node) => nodes.isUp(node) && !facts.isUp(node));
      return {
        ...problem,
        ...(paused.length > 0 && { paused }),
        ...(starting.length > 0 && { starting }),
      };
    });
  }

  /** Whether the change streams to a node that is down, or moves a range with too few sources. */
  private isAffectedByOutage(facts: RingFacts): boolean {
    return !facts.awaited.every(facts.isUp) || this.lacksSources(facts);
  }

  private lacksSources({ state, isUp, replicas, readQuorum, writeQuorum }: RingFacts): boolean {
    const version = this.versionAt(state.epoch);
    const { current, next } = version;
    const lacksSources = ({ last }: TokenRange) => {
      const up = current.preferenceListAt(last, replicas).filter(({ address }) => isUp(address));
      // The replica that is being replaced is a sufficient source on its own.
      const hasSource = ({ replaced }: Replacement) =>
        up.some(({ address }) => address === replaced?.address);
      const hasQuorum = up.length >= Math.max(readQuorum, writeQuorum);
      return !hasQuorum && !version.replacedAt(last, replicas).every(hasSource);
    };
    const moved = splitRanges(changedRanges(current, next!, replicas), [current]);
    return moved.some(lacksSources);
  }

  private conditionsOf(node: Address, isReceiver: boolean): RingCondition[] {
    const { nodes } = this;
    const conditions: RingCondition[] = [];
    if (nodes.of(node).some(({ kind }) => kind === 'rebuilding')) conditions.push('rebuilding');
    if (nodes.hasLostVote(node)) conditions.push('noVote');
    if (nodes.hasFullDisk(node)) conditions.push('diskFull');
    if (isReceiver && nodes.hasFullMemory(node)) conditions.push('memoryFull');
    return conditions;
  }
}

/** The problems that keep the owners from agreeing to start a change. */
const BLOCKS_AGREEMENT: readonly RingProblemCause[] = ['noMajority', 'votesLost', 'diskFull'];
