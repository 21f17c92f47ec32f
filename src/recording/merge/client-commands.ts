/** Interprets the node's commands as attempts to read or write one key. */

import type { NodeInput } from '../../node/cluster/boundary';
import type { CommandArgument, CommandReply } from '../../node/cluster/commands';
import type { RoutedResult } from '../../node/router/request-router';
import { siblingFieldsOf, type StoreAnsweredEvent } from '../../node/store/events';
import type {
  OperationName,
  OperationResponse,
  Reason,
  RequestId,
} from '../../node/store/messages';
import type { Version } from '../../node/store/record';

export interface Attempt {
  readonly operation: OperationName;
  readonly key: string;
  readonly value: string;
  /** Undefined if the value never expires. */
  readonly ttlTicks?: number | undefined;
  /** Equal for all attempts of one operation; undefined if the client cannot retry it. */
  readonly retryKey?: string | undefined;
  /** The ID under which the node executes the attempt, if the client chose it. */
  readonly id?: RequestId;
  /** The version to write, if the client chose it. */
  readonly version?: Version;
  /** Whether the attempt only obtains a version for a later attempt. */
  readonly isPrepare?: boolean;
}

export type AttemptResult = Pick<StoreAnsweredEvent, 'outcome' | 'reason' | 'value' | 'siblings'>;

type CommandInput = Extract<NodeInput, { readonly kind: 'command' }>;

const OPERATIONS: readonly string[] = ['read', 'put', 'create', 'update', 'delete'];

/**
 * Returns undefined for any other command. If such a command writes a key, the history treats the
 * write like one that was not recorded.
 * @param wall the node's wall clock
 */
export function attemptOf({ name, argument }: CommandInput, wall: number): Attempt | undefined {
  if (name === 'route') {
    const { operation, key, value, expiresAt } = argument as CommandArgument<'route'>;
    if (!OPERATIONS.includes(operation)) return undefined;
    return { operation, key, value, ttlTicks: ttlUntil(expiresAt, wall) };
  }
  if (name === 'write') {
    const { operation, key, value, ttlTicks, id } = argument as CommandArgument<'write'>;
    const retryKey = id === undefined ? id : JSON.stringify([id, operation, key, value, ttlTicks]);
    return { operation, key, value, ttlTicks: ttlTicks || undefined, retryKey };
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
    case 'clientPrepare':
      if (step.operation === 'change') return undefined;
      return { ...common, operation: step.operation, isPrepare: true };
    case 'clientCommit': {
      const { operation, value, version, expiresAt } = step;
      if (operation === 'change') return undefined;
      return { ...common, operation, value, version, ttlTicks: ttlUntil(expiresAt, wall) };
    }
    default:
      return undefined;
  }
}

function ttlUntil(expiresAt: number | undefined, wall: number): number | undefined {
  return expiresAt === undefined || expiresAt === 0 ? undefined : expiresAt - wall;
}

type Reply = RoutedResult | CommandReply<'write'> | CommandReply<'library'>;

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
