/** Interprets the node's commands as attempts to read or write one key. */

import type { NodeInput } from '../../node/cluster/boundary';
import type { CommandArgument, CommandReply } from '../../node/cluster/commands';
import {
  type Command,
  expiryTimeOf,
  isExternal,
  type Result,
} from '../../hash-table/requests/command';
import { endOfOperation } from '../../hash-table/requests/operations';
import { changeOf, digestOfChange } from '../../hash-table/data/change';
import { siblingFieldsOf } from '../../hash-table/messages/store-events';
import {
  isAtomicOperation,
  type OperationResponse,
} from '../../hash-table/messages/store-messages';
import { describeRequest } from './atomic-changes';
import type { Attempt, AttemptResult } from './attempt';
import { isCancellation } from '../../hash-table/messages/client-messages';

type CommandInput = Extract<NodeInput, { readonly kind: 'command' }>;

const DELETE = changeOf({ action: 'delete' });

/**
 * Returns undefined for any other command. If such a command writes a key, the history treats the
 * write like one that was not recorded.
 * @param wall the node's wall clock
 */
export function attemptOf({ name, argument }: CommandInput, wall: number): Attempt | undefined {
  if (name === 'submit') return commandAttemptOf(argument as Command, wall);
  return name === 'library'
    ? libraryAttemptOf(argument as CommandArgument<'library'>, wall)
    : undefined;
}

function commandAttemptOf(command: Command, wall: number): Attempt | undefined {
  const { operation, key, change, id } = command;
  const retryKey = id === undefined ? id : `${id}/${digestOfChange(key, change)}`;
  if (operation === 'change') return { ...describeRequest(change, wall), key, retryKey };
  if (isExternal(command) || isAtomicOperation(operation)) return undefined;
  const value = change.operand;
  const ttlTicks = ttlUntil(expiryTimeOf(change, wall), wall);
  const reportsPrevious = operation === 'put' && change.returns === 'previous';
  const put = reportsPrevious ? changeOf({ action: 'set', operand: value }) : undefined;
  return {
    operation,
    key,
    value,
    ttlTicks,
    retryKey,
    change: operation === 'delete' ? DELETE : put,
  };
}

function libraryAttemptOf(step: CommandArgument<'library'>, wall: number): Attempt | undefined {
  if (!('key' in step)) return undefined;
  const { client, request, key } = step;
  const common = { key, value: '', id: { client, request }, retryKey: `${client} ${request}` };
  switch (step.kind) {
    case 'clientRead':
      return { ...common, operation: 'read' };
    case 'clientPrepare': {
      if (isCancellation(step)) return undefined;
      const operation = step.operation === 'change' ? 'update' : step.operation;
      return { ...common, operation, isPrepare: true };
    }
    case 'clientCommit': {
      const { operation, value, version, expiresAt } = step;
      if (operation === 'change')
        return { ...common, ...describeRequest(step.change ?? changeOf({}), wall), version };
      const change = operation === 'delete' ? DELETE : undefined;
      return { ...common, operation, value, version, ttlTicks: ttlUntil(expiresAt, wall), change };
    }
    default:
      return undefined;
  }
}

function ttlUntil(expiresAt: number | undefined, wall: number): number | undefined {
  return expiresAt === undefined || expiresAt === 0 ? undefined : expiresAt - wall;
}

/**
 * @param answer the coordinator's response that caused the reply. It has the value of a read even if
 * the reply omits it because the client has it cached.
 */
export function resultOf(
  attempt: Attempt,
  reply: unknown,
  answer: Pick<OperationResponse, 'value' | 'siblings'> | undefined,
): AttemptResult {
  const sent = reply as Result | CommandReply<'library'>;
  const { operation, value, retryKey } = attempt;
  const given = 'status' in sent ? endOfOperation(operation, value, sent) : sent;
  if (!('outcome' in given)) return { outcome: 'unknown', reason: '', value };
  const reason = 'reason' in given ? given.reason : '';
  if (operation !== 'read') {
    if (given.outcome === 'ok') return { outcome: 'ok', reason, value };
    // A write that the client can retry may have succeeded through a node that was not recorded.
    const hasFailed = given.outcome === 'fail' && retryKey === undefined;
    return { outcome: hasFailed ? 'fail' : 'unknown', reason, value };
  }
  if (given.outcome === 'missing' || reason === 'no such key')
    return { outcome: 'fail', reason: 'no such key', value };
  if (given.outcome !== 'ok' || answer === undefined) return { outcome: 'unknown', reason, value };
  return { outcome: 'ok', reason, value: answer.value, ...siblingFieldsOf(answer.siblings) };
}
