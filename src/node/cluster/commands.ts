/**
 * The commands that clients and operators send to a node. A command's argument and reply must be
 * plain data, so that every command in this table can be recorded and replayed.
 */

import type { ClientRequestMessage, NodeReplyMessage } from '../messages/client-messages';
import type { RequirePlain } from '../base/plain-data';
import type { ForceCommand, RingCommand } from '../ring/consensus/ring-messages';
import type { KeyPage } from '../requests/cluster-scan';
import { type ChangesPage, type ChangesRequest, localChanges } from '../requests/local-changes';
import type { ActiveNode } from './active-node';
import type { Command, Result } from '../requests/command';

/** Executes a command. Calls `reply` exactly once, possibly before it returns. */
type Handler<A, R> = (node: ActiveNode, argument: A, reply: (result: R) => void) => void;

function command<A, R>(handler: Handler<A, R> & RequirePlain<A | R>): Handler<A, R> {
  return handler;
}

const COMMANDS = {
  submit: command<Command, Result>(({ store }, submitted, reply) => {
    store.dispatcher.submit(submitted, reply);
  }),
  library: command<ClientRequestMessage, NodeReplyMessage>(({ clients }, request, reply) => {
    clients.onRequest(request, reply);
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
    reply(localChanges(store.store, request));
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
  name: CommandName,
  argument: unknown,
  reply: (result: unknown) => void,
): void {
  COMMANDS[name](node, argument as never, reply);
}
