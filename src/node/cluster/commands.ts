/**
 * The commands that clients and operators send to a node. A command's argument and reply must be
 * plain data, so that every command in this table can be recorded and replayed.
 */

import type {
  ClientRequestMessage,
  NodeReplyMessage,
} from '../../hash-table/messages/client-messages';
import type { ForceCommand, RingCommand } from '../../hash-table/ring/consensus/ring-messages';
import type { KeyPage } from '../../hash-table/requests/cluster-scan';
import {
  type ChangesPage,
  type ChangesRequest,
  localChanges,
} from '../../hash-table/requests/local-changes';
import type { ActiveNode } from './active-node';
import type { Cancel, Command, Result } from '../../hash-table/requests/command';

/** Executes a command. Calls `reply` exactly once, possibly before it returns. */
type Handler<A, R> = (
  node: ActiveNode,
  argument: A,
  reply: (result: R) => void,
  id: number,
) => void;

function command<A, R>(handler: Handler<A, R> & RequirePlain<A | R>): Handler<A, R> {
  return handler;
}

/** Declares a command that the command `cancel` can withdraw by its ID. */
function cancelable<A, R>(
  start: (node: ActiveNode, argument: A, reply: (result: R) => void) => Cancel | undefined,
): Handler<A, R> {
  return (node, argument, reply, id) => {
    const state = { hasEnded: false };
    const cancel = start(node, argument, (result) => {
      state.hasEnded = true;
      node.cancelable.delete(id);
      reply(result);
    });
    if (cancel !== undefined && !state.hasEnded) node.cancelable.set(id, cancel);
  };
}

const COMMANDS = {
  submit: command<Command, Result>(
    cancelable((node, submitted, reply) => node.submit(submitted, reply)),
  ),
  library: command<ClientRequestMessage, NodeReplyMessage>(
    cancelable(({ clients }, request, reply) => clients.onRequest(request, reply)),
  ),
  cancel: command<number, undefined>((node, id, reply) => {
    node.cancelable.get(id)?.();
    reply(undefined);
  }),
  // Begins a graceful shutdown, and replies when the process may exit.
  drain: command<undefined, undefined>(({ drain }, _, reply) => {
    drain.begin(reply.bind(undefined, undefined));
  }),
  scan: command<{ from: number; count: number }, KeyPage | undefined>(
    ({ scan }, { from, count }, reply) => {
      scan.page(from, count, reply);
    },
  ),
  count: command<undefined, number | undefined>(({ scan }, _, reply) => {
    scan.size(reply);
  }),
  // This is not a query, because reading a key's expiry updates the clock guard.
  localChanges: command<ChangesRequest, ChangesPage | undefined>(({ store }, request, reply) => {
    // An immediate reply would admit the next page at once, ahead of all other work.
    store.context.after(1, reply.bind(undefined, localChanges(store.store, request)));
  }),
  // The outcome follows as a `ringChanged` or `moveRefused` event.
  changeRing: command<RingCommand | ForceCommand, undefined>(({ node }, change, reply) => {
    node.onCommand(change);
    reply(undefined);
  }),
};

export type CommandName = keyof typeof COMMANDS;
export type CommandArgument<N extends CommandName> = Parameters<(typeof COMMANDS)[N]>[1];
export type CommandReply<N extends CommandName> = Parameters<
  Parameters<(typeof COMMANDS)[N]>[2]
>[0];

export function executeCommand(
  node: ActiveNode,
  { id, name, argument }: { id: number; name: CommandName; argument: unknown },
  reply: (result: unknown) => void,
): void {
  COMMANDS[name](node, argument as never, reply, id);
}

/** A value that can be recorded: no functions, and therefore no maps, sets or class instances. */
type PlainData<T> = T extends string | number | boolean | null | undefined | Uint8Array
  ? T
  : T extends bigint | symbol | ((...parameters: never) => unknown)
    ? never
    : { readonly [K in keyof T]: PlainData<T[K]> };

/** Intersect a parameter's type with this to reject the argument unless `T` is plain data. */
type RequirePlain<T> = [T] extends [PlainData<T>] ? unknown : 'must be plain data';
