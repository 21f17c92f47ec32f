/** What a caption states, as data. A test compares each kind with the state of the simulator. */

import type { Reason } from '../../../hash-table/messages/store-messages';
import type { AskedEvent, InvokedEvent, SentEvent, SimulationEvent } from '../../../history/event';
import type { Address } from '../../../host/base/address';
import type { DropReason } from '../../../host/base/events';
import type { NodeState } from '../../data/cluster-state';

type Nodes = readonly string[];

export type OperationStart = AskedEvent | InvokedEvent;

/** An event. `members` has its member, and those that its handler has treated alike before. */
export interface Happening {
  readonly event: SimulationEvent;
  readonly members: Nodes;
}

export interface Condition {
  readonly state: NodeState;
  /** Whether a partition blocked either direction between a running node and each observer. */
  readonly isCut: boolean;
  /** The tick at which the condition ended, if it had ended by the time of the caption. */
  readonly until?: number;
}

export interface Answer {
  readonly node: string;
  /** What a read found: nothing, a value, or siblings. */
  readonly values: readonly string[];
  readonly refusal: Reason | undefined;
  /** Whether the node stood in for a replica, and its answer does not count toward the quorum. */
  readonly isHint: boolean;
}

/** What a message makes its receiver do. */
export interface Effect {
  readonly kind:
    | 'joined'
    | 'suspected'
    | 'aliveAgain'
    | 'removed'
    | 'heartbeat'
    | 'incarnation'
    | 'probed'
    | 'read'
    | 'applied'
    | 'refused'
    | 'copied'
    | 'handedOff'
    | 'finished'
    | 'replied'
    | 'sent';
  /** A node, a key, or the name of an operation. */
  readonly object: string;
  /** The old and the new value of a heartbeat or an incarnation. */
  readonly change?: readonly [number, number];
}

/** The fields of each kind of claim. Unless it has a time, it holds at the caption's event. */
export interface Claims {
  happened: Happening;
  /** A partition began, or it ended and no other separates its sides. */
  partition: { time: number; sides: readonly Address[][]; oneWay: boolean; isEnd: boolean };
  /** A partition ended while others lasted. `nodes` can now reach `peers`, which may be empty. */
  healed: { time: number; nodes: Nodes; peers: Nodes };
  stillCut: { nodes: Nodes; peers: Nodes };
  condition: Condition & { nodes: Nodes; observers: Nodes };

  informant: { node: string };
  /** No new heartbeat had arrived. The phi detector has no fixed limit. */
  silence: { node: string; members: Nodes; limit: number | undefined; isEarly?: boolean };
  earlyCheck: { node: string; ticks: number };
  probeFailed: { node: string; members: Nodes };
  notRefuted: { node: string; members: Nodes };
  restarted: { members: Nodes };
  /** The members raised their incarnations, because some other node had removed them. */
  removedElsewhere: { members: Nodes };
  /** The nodes had no other member. An only introducer has no `introducers` of its own. */
  alone: { nodes: Nodes; introducers: Nodes };
  /**
   * The nodes were not yet owners. `by` got the command to add them. It is `itself` for production
   * nodes, and undefined if no owner was running.
   */
  offRing: { nodes: Nodes; by: string | undefined };

  waits: { start: OperationStart };
  asks: { start: OperationStart; node: string; asked: Nodes };
  /** With `isMinimum`, a ring change may demand further answers. */
  answers: {
    quorum: number;
    isMinimum: boolean;
    answers: readonly Answer[];
    isRead: boolean;
    isOver: boolean;
  };
  newestWins: object;
  /** The key's replicas in the ring of a coordinator. `quorum` is set if they were too few. */
  replicas: { node: string; key: string; replicas: Nodes; quorum: number | undefined };
  holders: { key: string; nodes: Nodes };
  notAsked: { node: string; nodes: Nodes };
  deleted: { key: string };
  /** The network lost an operation's message to or from each of the nodes. */
  messagesLost: { nodes: Nodes };
  /** A cut link dropped such a message. */
  linksCut: { nodes: Nodes };
  late: { nodes: Nodes; observer: string };
  /** An operation ran out of time, although its replicas were reachable. */
  timedOut: { replicas: Nodes; ticks: number };
  /** The node that has crashed was coordinating this operation. */
  abandoned: { start: OperationStart };

  repaired: { by: 'read' | 'sync' | 'stream' | 'hint' | 'offer'; from: string; to: string };
  /** A change of the observer's ring gave the key to `node`, or took it away. */
  moved: Happening & { key: string; observer: string; node: string; from: Nodes; to: Nodes };
  /** A replica with a new incarnation is offered its keys. */
  offeredAgain: Happening;

  message: { sent: SentEvent };
  contents: { sent: SentEvent };
  lost: object;
  /** `state` is that of the receiver at the time of the drop. */
  dropped: { to: string; reason: DropReason; state: NodeState };
  undelivered: object;
  /** `isTableKnown` says that `effects` has every change of the receiver's table. */
  arrives: { to: string; time: number; effects: readonly Effect[]; isTableKnown: boolean };
}

export type Claim<K extends keyof Claims = keyof Claims> = {
  [Kind in K]: { readonly kind: Kind } & Readonly<Claims[Kind]>;
}[K];
