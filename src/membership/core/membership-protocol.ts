/** The definition of a membership protocol: its messages, parameters, guarantees and factory. */

import type { FaultKindName } from '../../common/fault-kinds';
import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import type { Catalog, Message } from '../../host/base/message';
import type { Membership, MembershipListener } from './membership';
import type { Parameters } from './parameters';

interface HasIntroducers {
  readonly introducers: readonly Address[];
}

/** A parameter value that conflicts with other parameters. */
export interface ParameterProblem<Name extends string = string> {
  readonly parameter: Name;
  /** Explains the conflict and which values are allowed. */
  readonly text: string;
}

/**
 * The failure detection guarantees of a membership protocol, which checks and tests verify. The
 * time bounds assume that no messages are lost.
 */
export interface Guarantees<Options> {
  /**
   * Maximum ticks until every member has detected a failure.
   * @param tickMicros converts a time that a plug-in states with a unit
   */
  noticeTicks(options: Options, nodes: number, tickMicros?: number): number;
  /** Ticks that a member can be paused without being removed. If omitted, nothing is guaranteed. */
  pauseToleranceTicks?(options: Options, nodes: number): number;
  /** Extra ticks that checks allow for the sides of a healed partition to merge. Default: 0. */
  mergeTicks?(options: Options, nodes: number): number;
  /** The highest message loss rate, from 0 to 1, at which no live member is removed. Default: 0. */
  readonly lossTolerance?: number;
  /** The largest cluster that the protocol is built for. If omitted, nothing is guaranteed. */
  readonly maxNodes?: number;
  /** The faults that `search` injects. Default: all kinds. */
  readonly tolerates?: readonly FaultKindName[];
}

/**
 * Storage for the membership views of all nodes in one simulated cluster. Each node can read only
 * its own view.
 */
export interface ViewStore {
  /** Discards the view of a node that went down. */
  discardView(node: Address): void;
}

export interface MembershipProtocol<
  Options extends HasIntroducers,
  Views extends ViewStore = ViewStore,
> extends Guarantees<Options> {
  /** The messages that the protocol sends. */
  readonly messages: Catalog;
  readonly parameters: Parameters<Omit<Options, 'introducers'>>;
  /** Named sets of parameter values from well-known systems. Explicit parameters override them. */
  readonly presets?: Readonly<Record<string, Partial<Options>>>;
  /** The smallest message size limit, in bytes, that the protocol can run with. Default: 1. */
  readonly minMessageBytes?: number;
  /**
   * Returns a function that computes each message's size for traffic statistics, in place of its
   * encoded length. That function returns undefined for messages of other protocols.
   */
  bytesOf?(options: Options): ((message: Message) => number | undefined) | undefined;
  /** For a user-defined protocol that was loaded from a module, the path of that module. */
  readonly path?: string | undefined;
  /** Has the stack trace of the call that defined the plug-in, if that is known. */
  readonly definedAt?: Error | undefined;
  /**
   * Checks for conflicts between parameters. Returns the first conflict, or undefined if there is
   * none.
   * @param roundTripTicks the minimum network round-trip time, or 0 if unknown
   * @param roundTripText the same time formatted for error messages
   */
  problem(
    options: Options,
    nodes: number,
    roundTripTicks: number,
    roundTripText?: string,
  ): ParameterProblem<keyof Options & string> | undefined;
  /** Estimated memory of one node's view in bytes, split into objects and typed arrays. */
  viewBytes?(
    options: Options,
    nodes: number,
    start: 'joining' | 'converged',
  ): { readonly objects: number; readonly columns: number };
  /**
   * Creates the storage for the membership views of all nodes in a cluster. If this method is
   * omitted, each node stores its own view, which starts empty.
   * @param converged nodes that start with each other already in their views
   * @param isShared whether to deduplicate state across nodes, which saves memory but never changes
   * behavior
   */
  views?(converged: readonly Address[], isShared: boolean): Views;
  /**
   * Creates the protocol instance for one node.
   * @param views the storage for the membership views of the node's cluster
   */
  create(host: Host, options: Options, listener: MembershipListener, views?: Views): Membership;
}
