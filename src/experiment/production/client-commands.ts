/** Converts between the operations of simulated clients and the commands that real clients send. */

import type { ClientOperation, ClientResponse } from '../../node/client/client-events';
import { type Change, changeOf } from '../../node/data/change';
import { changeCommand, type Command, type Result } from '../../node/requests/command';
import { answerTo, commandOfOperation } from '../../node/requests/operations';

export function commandOfClient(asked: ClientOperation): Command {
  const { client, request, operation, key, command, attempt } = asked;
  const named = commandOfOperation(asked);
  if (attempt === undefined)
    return command === undefined ? named : { ...named, ...changeCommand(key, command.change) };
  // As in gRPC, only the ID connects the attempts of a write.
  const id = `${client}/${request}`;
  if (operation !== 'put' && operation !== 'delete')
    return changeCommand(key, command?.change ?? named.change, id);
  const change: Change =
    operation === 'put' ? { ...named.change, returns: 'previous' } : changeOf({ action: 'delete' });
  return { operation, key, change, context: named.context, id };
}

export function responseTo(asked: ClientOperation, given: Result): ClientResponse {
  const { operation, command, attempt } = asked;
  if (given.outcome !== 'ok' || (command ?? attempt) === undefined) return answerTo(asked, given);
  const { existed, previous, number } = given;
  const status = operation === 'delete' && !existed ? 'unmet' : given.status;
  const named = command?.change.condition === 'equal' ? 'compareAndSet' : operation;
  const answer = answerTo({ ...asked, operation: named }, { ...given, status });
  return { ...answer, result: { status, existed, previous, number } };
}
