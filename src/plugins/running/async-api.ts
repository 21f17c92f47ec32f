/** What a plug-in with `async: true` has in addition to the synchronous interface. */

import type { Address } from '../../host/base/address';
import type { Field } from '../../host/base/fields';
import type { TimerId } from '../../host/host';
import type { FieldsOf } from './field-types';
import type { PluginTime } from './plugin-time';

/** Request declarations by kind. Omitted `fields` or `reply` allow any JSON values. */
export type RequestDeclarations = Readonly<
  Record<
    string,
    { readonly fields?: Readonly<Record<string, Field<unknown>>>; readonly reply?: Field<unknown> }
  >
>;

/** The type of the requests of one kind. */
export type RequestOf<Requests, Kind extends keyof Requests> = {
  readonly kind: Kind;
} & FieldsOf<Requests[Kind]>;

/** The type of the reply to a request of one kind. */
export type ReplyOf<Requests, Kind extends keyof Requests> = Requests[Kind] extends {
  readonly reply: Field<infer T>;
}
  ? T
  : // eslint-disable-next-line @typescript-eslint/no-explicit-any -- a first draft declares no types
    any;

/** A handler for each kind of request, which returns the reply. An exception fails the run. */
export type RequestHandlers<Requests> = {
  readonly [Kind in keyof Requests]: (
    from: Address,
    request: RequestOf<Requests, Kind>,
  ) => ReplyOf<Requests, Kind> | Promise<ReplyOf<Requests, Kind>>;
};

/** Names the datagrams of `dgram` sockets, for faults, schedules and explanations. */
export interface DatagramNames {
  readonly kinds: readonly string[];
  /** Returns one of `kinds`. `text` is the datagram decoded as UTF-8. */
  kindOf(bytes: Uint8Array, text: string): string;
}

/** The additional members of the host of an async plug-in. */
export interface AsyncHost<Requests = RequestDeclarations> {
  /**
   * Sends a request once, and waits for its reply. After `timeout` (default 1,000 ticks, or
   * `Infinity` for none), it rejects with an error whose name is `TimeoutError`.
   */
  call<Kind extends keyof Requests>(
    peer: Address,
    request: RequestOf<Requests, Kind>,
    timeout?: PluginTime,
  ): Promise<ReplyOf<Requests, Kind>>;
  /** Waits for a time on the node's monotonic clock. */
  sleep(time: PluginTime): Promise<void>;
  /** Calls `callback` after `delay`, unless the timer is canceled. */
  setTimer(delay: PluginTime, callback: () => unknown): TimerId;
  readonly disk: {
    /** Waits until all records appended so far are durable. */
    sync(): Promise<void>;
  };
  /** Returns a node's IP address for `dgram` sockets, such as `10.0.0.3` for n3. */
  ipOf(node: Address): string;
  /** Returns the node that has an IP address or host name. A `:port` suffix is ignored. */
  addressOf(ip: string): Address | undefined;
}

/** The handlers of an async plug-in. It needs `onMessage` only if it declares `messages`. */
export type AsyncNode<Node, Requests> = {
  readonly [K in keyof Node]?: K extends 'inspect'
    ? Node[K]
    : NonNullable<Node[K]> extends (...args: infer Args) => void
      ? (...args: Args) => unknown
      : never;
} & { readonly onRequest?: RequestHandlers<Requests> };

/** The result of `create`, which may be a promise if the plug-in is async. */
export type Created<Node, State, Async, Requests, Instance = unknown> = [Async] extends [true]
  ? | (AsyncNode<Node, Requests> & { readonly inspect?: () => State } & Instance)
    | Promise<AsyncNode<Node, Requests> & { readonly inspect?: () => State } & Instance>
  : Node & Instance;

/** The members of a definition that concern async code. */
export interface AsyncDefinition<Async, Requests> {
  /**
   * Lets the plug-in and its imports use promises, timers, clocks and `dgram`. ringsim compiles
   * the module, and evaluates it afresh on each boot. Default: false.
   */
  readonly async?: Async;
  /** The requests of `host.call`. Each is a kind of message, and so is its reply, `KINDReply`. */
  readonly requests?: Requests;
  /** Without this member, every datagram has the kind `datagram`. */
  readonly datagrams?: DatagramNames;
}

export const REPLY_SUFFIX = 'Reply';
