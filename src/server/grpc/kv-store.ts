/** The `KVStore` service. */

import type { ClientWrite } from '../../node/requests/eventual/planned-writes';
import { decodeContext, encodeContext, INVALID_CONTEXT } from '../context-token';
import { bytesRead } from '../key-value-store';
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

async function get(request: KeyRequest, { execute, services }: CallContext) {
  const key = keyOf(request);
  const found = await execute('route', { operation: 'read', key, value: '' });
  services.resp.admission.observeRead(bytesRead(found));
  const causal = found.siblings && {
    context: encodeContext(key, found.siblings.context),
    siblings: found.siblings.values.map(({ value, expiresAt }) => ({
      ...valueFields(value),
      expires_at: String(toNanoseconds({ timestamp: expiresAt })),
    })),
  };
  if (found.outcome === 'ok') return { ...recordFields(found), ...causal, exists: true };
  if (found.reason === 'no such key') return { ...causal, exists: false };
  throw readError(found.reason);
}

async function put(request: PutRequest, context: CallContext) {
  const ttlTicks = ttlOf(request);
  const contents = { operation: 'put', value: valueOf(request), ttlTicks } as const;
  const previous = await write(request, contents, context);
  if (previous === undefined) return { had_old_value: false };
  context.services.resp.admission.observeRead(previous.length);
  const { value, value_bytes: bytes } = valueFields(previous);
  return { old_value: value, old_value_bytes: bytes, had_old_value: true };
}

async function remove(request: WriteRequest, context: CallContext) {
  const previous = await write(request, { operation: 'delete', value: '', ttlTicks: 0 }, context);
  return { existed: previous !== undefined };
}

/** Executes a write, and returns the key's previous value. */
async function write(
  request: WriteRequest,
  contents: Omit<ClientWrite, 'key' | 'id'>,
  { execute }: CallContext,
): Promise<string | undefined> {
  const key = keyOf(request);
  const context = decodeContext(key, request.context);
  if (context === undefined && request.context !== '')
    throw invalidArgument(`context ${INVALID_CONTEXT}`);
  const result = await execute('write', {
    ...contents,
    key,
    context,
    id: requestIdOf(request),
  });
  if (result.outcome !== 'ok') throw writeError(result.outcome, result.reason);
  return result.previous;
}
