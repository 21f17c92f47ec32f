/**
 * The RINGSIM command, which carries one message of the client library. The reply is a bulk string
 * that holds the node's message. Replies are sent in completion order, so that a slow request does
 * not delay the others on its connection.
 */

import {
  type ClientRequestMessage,
  clientRequestMessages,
  type NodeReplyMessage,
  nodeReplyMessages,
} from '../../../hash-table/messages/client-messages';
import { INTERNAL_KEY_PREFIX } from '../../../hash-table/data/record';
import { bytesOf, encodeToByteString } from '../protocol/byte-string';
import { bulk } from '../protocol/reply';
import { type CommandCall, CommandError, type RespCommand } from './command';

function ringsim({ args, store, server, respond }: CommandCall): void {
  const execute = server.library;
  if (execute === undefined)
    throw new CommandError('ERR RINGSIM is not available on this server; connect to a node');
  const request = parseMessage(bytesOf(args.slice(1).join('')));
  const send = (reply: NodeReplyMessage) => {
    respond(bulk(encodeToByteString(nodeReplyMessages, reply)));
  };
  // These use no store resources, so they must not take the place of an operation.
  if (request.kind === 'clientWatch' || request.kind === 'clientRingRequest')
    execute(request, send);
  else store.submitStep(request, execute, send);
}

function parseMessage(bytes: Uint8Array): ClientRequestMessage {
  const message = clientRequestMessages.decode(bytes) as ClientRequestMessage | undefined;
  if (message === undefined)
    throw new CommandError('ERR invalid RINGSIM message; the client may be newer than this node');
  if ('key' in message && (message.key === '' || message.key.startsWith(INTERNAL_KEY_PREFIX)))
    throw new CommandError('ERR invalid key: must not be empty or start with a NUL byte');
  return message;
}

export const ringsimCommand: RespCommand = {
  name: 'ringsim',
  arity: -2,
  summary: 'Executes a binary request of the ringsim client library; for internal use.',
  group: 'server',
  isUnordered: true,
  run: ringsim,
};
