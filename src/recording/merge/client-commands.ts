/** Interprets the node's commands as attempts to read or write one key. */

import type { NodeInput } from '../../node/cluster/boundary';
import type { CommandArgument, CommandReply } from '../../node/cluster/commands';
import type { RoutedResult } from '../../node/requests/eventual/eventual-engine';
import { changeOf, digestOfChange } from '../../node/data/change';
import { siblingFieldsOf } from '../../node/messages/store-events';
import type { OperationResponse, Reason } from '../../node/messages/store-messages';
import { describeRequest } from './atomic-changes';
import type { Attempt, AttemptResult } from './attempt';

type CommandInput = Extract<NodeInput, { readonly kind: 'command' }>;

const OPERATIONS: readonly string[] = ['read', 'put', 'create', 'update', 'delete'];
const DELETE = changeOf({ action: 'delete' });

/**
 * Returns undefined for any other command. If such a command writes a key, the history treats the
 * write like one that was not recorded.
 * @param wall the node's wall clock
 */
export function attemptOf({ name, argument }: CommandInput, wall: number): Attempt | undefined {
  if (name === 'route') {
    const { operation, key, value, expiresAt } = argument as CommandArgument<'route'>;
    if (!OPERATIONS.includes(operation)) return undefined;
    const change = operation === 'delete' ? DELETE : undefined;
    return { operation, key, value, ttlTicks: ttlUntil(expiresAt, wall), change };
  }
  if (name === 'change') {
    const { key, change, id } = argument as CommandArgument<'change'>;
    const retryKey = id === undefined ? id : `${id}/${digestOfChange(key, change)}`;
    return { ...describeRequest(change, wall), key, retryKey };
  }
  if (name === 'write') {
    const { operation, key, value, ttlTicks, id } = argument as CommandArgument<'write'>;
    const retryKey = id === undefined ? id : JSON.stringify([id, operation, key, value, ttlTicks]);
    const change = operation === 'delete' ? DELETE : changeOf({ action: 'set', operand: value });
    return { operation, key, value, ttlTicks: ttlTicks || undefined, retryKey, change };
  }
  return name === 'library'
    ? libraryAttemptOf(argument as CommandArgument<'library'>, wall)
    : undefined;
}

function libraryAttemptOf(step: CommandArgument<'library'>, wall: number): Attempt | undefined {
  if (!('key' in step)) return undefined;
  const { client, request, key } = step;
  const common = { key, value: '', id: { client, request }, retryKey: `${client} ${request}` };
  switch (step.kind) {
    case 'clientRead':
      return { ...common, operation: 'read' };
    case 'clientPrepare': {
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

type Reply =
  RoutedResult | CommandReply<'change'> | CommandReply<'write'> | CommandReply<'library'>;

/**
 * @param answer the coordinator's response that caused the reply. It has the value of a read even if
 * the reply omits it because the client has it cached.
 */
export function resultOf(
  attempt: Attempt,
  reply: unknown,
  answer: Pick<OperationResponse, 'value' | 'siblings'> | undefined,
): AttemptResult {
  const given = reply as Reply;
  const { operation, value, retryKey } = attempt;
  if (!('outcome' in given)) return { outcome: 'unknown', reason: '', value };
  const reason = ('reason' in given ? given.reason : '') as Reason;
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
