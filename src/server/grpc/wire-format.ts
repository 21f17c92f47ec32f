/**
 * Validates an encoded request. protobuf.js silently shortens a string that is cut off, replaces
 * invalid UTF-8 with U+FFFD and ignores wire types, so it could store what the client never sent.
 */

import { isUtf8 } from 'node:buffer';
import { status } from '@grpc/grpc-js';
import { Reader } from 'protobufjs';
import { CallError, invalidArgument } from './status';

/** The parts of a `DescriptorProto` that determine a message's encoding. */
export interface MessageDescriptor {
  readonly name: string;
  readonly field: readonly { number: number; type: string; typeName: string }[];
  readonly nestedType: readonly MessageDescriptor[];
}

const VARINT = 0;
const LENGTH_DELIMITED = 2;
/** The other fields of every request are integers and booleans, which are encoded as varints. */
const DELIMITED_TYPES = ['TYPE_STRING', 'TYPE_BYTES', 'TYPE_MESSAGE'];

/** Returns the reason why the bytes are not a valid message, if there is one. */
export function findEncodingError(type: MessageDescriptor, bytes: Buffer): CallError | undefined {
  try {
    validate(type, bytes);
    return undefined;
  } catch (error) {
    if (error instanceof CallError) return error;
    // gRPC prescribes this code for a request that cannot be parsed.
    return new CallError(
      status.INTERNAL,
      `the request is truncated or is not a ${type.name}, and had no effect`,
    );
  }
}

function validate({ field: fields, nestedType }: MessageDescriptor, bytes: Uint8Array): void {
  const reader = Reader.create(bytes);
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    const wireType = tag & 7;
    const field = fields.find(({ number }) => number === tag >>> 3);
    const expected = field && (DELIMITED_TYPES.includes(field.type) ? LENGTH_DELIMITED : VARINT);
    if (tag >>> 3 === 0 || wireType !== (expected ?? wireType)) throw new Error('invalid tag');
    if (field?.type === 'TYPE_MESSAGE') {
      // The only messages within a request are map entries.
      const entry = nestedType.find(({ name }) => name === field.typeName)!;
      validate(entry, reader.bytes());
    } else if (field?.type !== 'TYPE_STRING') reader.skipType(wireType);
    else if (!isUtf8(reader.bytes()))
      throw invalidArgument('strings must be valid UTF-8; put binary values in value_bytes');
  }
}
