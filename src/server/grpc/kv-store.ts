/** The `KVStore` service. */

import { changeOf } from '../../hash-table/data/change';
import {
  type Command,
  putCommand,
  readCommand,
  type Result,
} from '../../hash-table/requests/command';
import {
  decodeContext,
  encodeContext,
  INVALID_CONTEXT,
} from '../../node/redis/commands/context-token';
import { atomicMethods } from './atomic-methods';
import {
  type KeyRequest,
  keyOf,
  recordFields,
  requestIdOf,
  toNanoseconds,
  ttlOf,
  valueFields,
  type ValueFields,
  valueOf,
} from './messages';
import type { CallContext, Method } from './service';
import { invalidArgument, readError, writeError } from './status';

interface WriteRequest extends KeyRequest {
  readonly context: string;
}

interface PutRequest extends WriteRequest, ValueFields {
  readonly ttl_ms: string;
}

export const kvStoreMethods: Readonly<Record<string, Method>> = {
  Get: { run: get },
  Put: { run: put, isWrite: true },
  Delete: { run: remove, isWrite: true },
  ...atomicMethods,
};

async function get(request: KeyRequest, { submit }: CallContext) {
  const key = keyOf(request);
  const found = await submit(readCommand(key));
  if (found.outcome !== 'ok') throw readError(found.reason);
  const causal = found.siblings && {
    context: encodeContext(key, found.siblings.context),
    siblings: found.siblings.values.map(({ value, expiresAt }) => ({
      ...valueFields(value),
      expires_at: String(toNanoseconds({ timestamp: expiresAt })),
    })),
  };
  if (!found.existed) return { ...causal, exists: false };
  return { ...recordFields({ ...found, value: found.previous }), ...causal, exists: true };
}

async function put(request: PutRequest, context: CallContext) {
  const ttlTicks = ttlOf(request);
  const { change } = putCommand(request.key, valueOf(request), ttlTicks, 'after');
  const { existed, previous } = await write(
    request,
    { operation: 'put', change: { ...change, returns: 'previous' } },
    context,
  );
  if (!existed) return { had_old_value: false };
  const { value, value_bytes: bytes } = valueFields(previous);
  return { old_value: value, old_value_bytes: bytes, had_old_value: true };
}

async function remove(request: WriteRequest, context: CallContext) {
  // The change is part of the request's identity, so all nodes must build the same one.
  const change = changeOf({ action: 'delete' });
  return { existed: (await write(request, { operation: 'delete', change }, context)).existed };
}

async function write(
  request: WriteRequest,
  { operation, change }: Pick<Command, 'operation' | 'change'>,
  { submit }: CallContext,
): Promise<Result> {
  const key = keyOf(request);
  const context = decodeContext(key, request.context);
  if (context === undefined && request.context !== '')
    throw invalidArgument(`context ${INVALID_CONTEXT}`);
  const result = await submit({ operation, key, change, context, id: requestIdOf(request) });
  if (result.outcome !== 'ok') throw writeError(result.outcome, result.reason);
  return result;
}
