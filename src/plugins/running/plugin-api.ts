/** The interface between a plug-in, which is a custom protocol or store, and the node that runs it. */

import type { Address, NodeName } from '../../host/base/address';
import type { AnyKinded, Kinded, Message } from '../../host/base/message';
import type { Host, TimerId } from '../../host/host';
import type { MemberState } from '../../membership/core/membership';

/**
 * A node's append-only log on its simulated disk. If a disk operation fails, the node exits.
 * @typeParam R the records of the plug-in
 */
export interface StoreDisk<R extends Kinded = AnyKinded> {
  /** The records of earlier boots, oldest first. They are all durable. */
  readonly recovered: readonly R[];
  /**
   * Appends a record. Until a `sync` completes, a crash or power failure can lose it and all later
   * records. A record is never recovered in part.
   */
  append(record: R): void;
  /**
   * Calls `callback` once all records appended so far are durable. Callbacks run in order, and never
   * before `sync` returns.
   */
  sync(callback: () => void): void;
}

/**
 * The environment of a plug-in on one node.
 * @typeParam M the messages of the plug-in
 * @typeParam E its events
 * @typeParam R its disk records
 */
export interface PluginHost<
  M extends Message = AnyKinded,
  E extends Kinded = AnyKinded,
  R extends Kinded = AnyKinded,
> extends Pick<
  Host<M>,
  'self' | 'boot' | 'monotonicNow' | 'wallNow' | 'random' | 'send' | 'cancel'
> {
  /** Holds records that survive a restart. The plug-in must declare its `records`. */
  readonly disk: StoreDisk<R>;
  /** Adds one of the plug-in's declared `events` to the run's history, as a `storeEvent`. */
  record(event: E): void;
  /** Calls `callback` after `delay` ticks (0 or more), unless the timer is canceled. */
  setTimer(delay: number, callback: () => void): TimerId;
  /**
   * Adds a sample, such as the hops of one lookup, to the run's `measures.custom`.
   * @throws TypeError unless the name is one word and the value is a finite number
   */
  measure(name: string, value: number): void;
  /** Returns the members in this node's view, including itself and suspected members. */
  members(): Address[];
  /** Returns a member's state, or undefined if it was never in this node's view. */
  stateOf(member: Address): MemberState | undefined;
  /**
   * Sets the state of another node in this node's view. A call that changes nothing is ignored.
   * @param incarnation with `alive`, a number that increases when the member restarts or rejoins
   * @throws TypeError in a store that runs on a membership protocol
   */
  updateView(member: Address, state: MemberState | 'left', incarnation?: number): void;
}

/**
 * A plug-in running on one node. Each boot creates a new instance.
 * @typeParam M the messages of the plug-in
 * @typeParam State the result of `inspect`
 */
export interface PluginNode<M extends Message = Message, State = unknown> {
  /** Handles one of the plug-in's own messages. */
  onMessage(from: Address, message: M): void;
  /** Called just before the node leaves gracefully. The messages that it sends are transmitted. */
  onLeave?(): void;
  /** Returns the node's state as plain data, for properties, the viewer and tests. */
  inspect?(): State;
}

/** Where the viewer draws a node on the plug-in's ring, and its arrows to other nodes. */
export interface RingPlace {
  /** The share of the circle from the top, clockwise, from 0 to 1. */
  readonly position: number;
  /** Nearest first. The viewer follows the first live one. A node without any is not a member. */
  readonly successors?: readonly Address[];
  /** Other nodes that it points to, such as a predecessor, fingers or neighbors. */
  readonly pointers?: readonly Address[];
}

/** A fault that is about to be injected. Restarts and power failures begin with a `crash`. */
export type ProposedFault =
  | {
      readonly kind: 'crash' | 'leave' | 'pause' | 'disk-error';
      readonly node: NodeName;
      readonly address: Address;
    }
  | { readonly kind: 'partition'; readonly groups: readonly (readonly NodeName[])[] }
  | {
      /** Loss, delay or another change to links. An undefined end stands for all hosts. */
      readonly kind: 'link';
      readonly from?: readonly NodeName[] | undefined;
      readonly to?: readonly NodeName[] | undefined;
    };

/** What invariants, eventual properties and assumptions know about a run. */
export interface RunContext<State = unknown, Options = unknown, Memory = unknown> {
  /** The virtual time in ticks, which no clock fault affects. */
  readonly now: number;
  /** The options that `create` receives. */
  readonly options: Options;
  /** The result of the definition's `memory`, which lasts for the whole run. */
  readonly memory: Memory;
  /** The `inspect()` results of the running nodes. */
  readonly byAddress: ReadonlyMap<Address, State>;
  /** The faults injected so far, each with its tick. */
  readonly faults: readonly (ProposedFault & { readonly at: number })[];
}

/**
 * A condition on the `inspect()` results of all running nodes. Returns true if it holds, and
 * otherwise false or a description of the violation.
 */
export type Property<State = unknown, Options = unknown, Memory = unknown> = {
  // A method's parameters are bivariant, so every store remains assignable to `CustomStore`.
  /** Evaluates the condition. */
  holds(
    nodes: ReadonlyMap<NodeName, State>,
    run: RunContext<State, Options, Memory>,
  ): boolean | string;
}['holds'];

/** Returns whether a fault may be injected in the current state. It must have no side effects. */
export type Assumption<State = unknown, Options = unknown, Memory = unknown> = {
  /** Evaluates the assumption. */
  allows(
    fault: ProposedFault,
    nodes: ReadonlyMap<NodeName, State>,
    run: RunContext<State, Options, Memory>,
  ): boolean;
}['allows'];
