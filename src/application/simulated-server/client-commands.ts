/** Converts between the operations of simulated clients and the commands that real clients send. */

import type { ClientOperation, ClientResponse } from '../../node/client/client-events';
import { type Change, changeOf } from '../../hash-table/data/change';
import {
  changeCommand,
  type Command,
  failure,
  type Result,
} from '../../hash-table/requests/command';
import { answerTo, commandOfOperation } from '../../hash-table/requests/operations';
import { changeToSend, resultOfSent } from './procedures';

export function commandOfClient(asked: ClientOperation): Command {
  const { client, request, operation, key, command, attempt } = asked;
  const named = commandOfOperation(asked);
  const sent = command && changeToSend(key, command);
  if (attempt === undefined)
    return sent === undefined ? named : { ...named, ...changeCommand(key, sent) };
  // As in gRPC, only the ID connects the attempts of a write.
  const id = `${client}/${request}`;
  if (operation !== 'put' && operation !== 'delete')
    return changeCommand(key, sent ?? named.change, id);
  const change: Change =
    operation === 'put' ? { ...named.change, returns: 'previous' } : changeOf({ action: 'delete' });
  return { operation, key, change, context: named.context, id };
}

export function responseTo(asked: ClientOperation, given: Result): ClientResponse {
  const { operation, command, attempt } = asked;
  if (given.outcome !== 'ok' || (command ?? attempt) === undefined) return answerTo(asked, given);
  const result = command === undefined ? given : resultOfSent(command, given);
  if (result === undefined) return answerTo(asked, failure('fail', 'mismatch'));
  const { existed, previous, number } = result;
  const status = operation === 'delete' && !existed ? 'unmet' : result.status;
  const named = command?.change.condition === 'equal' ? 'compareAndSet' : operation;
  const answer = answerTo({ ...asked, operation: named }, { ...given, existed, status });
  return { ...answer, result: { status, existed, previous, number } };
}
