/**
 * Clients that were generated without the package name, and so call `/KVStore/Get`. They were not
 * generated from `ringsim.proto`, and may lack the fields that end in `_bytes`.
 */

import { status } from '@grpc/grpc-js';
import { truncateInput } from '../../common/input-error';
import { CallError } from './status';

interface Response {
  readonly value_bytes?: Buffer;
  readonly old_value_bytes?: Buffer;
  readonly missing?: Readonly<Record<string, Response>>;
}

/** Removes the package from a service name or a method path. */
export function unqualified(name: string): string {
  return name.replace('ringsim.', '');
}

/** @throws CallError if the response has a binary value, which the client would read as empty */
export function requireTextValues({ value_bytes, old_value_bytes, missing = {} }: Response): void {
  if (value_bytes !== undefined) throw notText('the value');
  if (old_value_bytes !== undefined) throw notText('the write took effect, but the old value');
  for (const [key, record] of Object.entries(missing))
    if (record.value_bytes !== undefined) throw notText(`the value of ${truncateInput(key)}`);
}

function notText(subject: string): CallError {
  return new CallError(
    status.OUT_OF_RANGE,
    `${subject} is not valid UTF-8; to read binary values, generate the client from ringsim.proto`,
  );
}
