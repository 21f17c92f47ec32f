/** The public namespace of field types for user-defined messages. */

import { address, counter, listOf, oneOf, struct, text, unsigned } from '../base/fields';
import { storeOperationField } from './store-api';

/**
 * Field types for declaring messages. Each type defines its encoded size and its valid values.
 * Encoding a value that is out of range throws an error.
 *
 * ```ts
 * const beat = {
 *   number: 224,
 *   fields: { incarnation: fields.unsigned(0x7fffffff), members: fields.listOf(fields.address, 1000) },
 * };
 * ```
 */
export const fields = {
  /** A node address. Takes 6 bytes. */
  address,
  /** An integer from 0 to 2^53 - 1. Takes 8 bytes. */
  counter,
  /** An integer from 0 to a given maximum of at most 2^32 - 1. Takes 1, 2 or 4 bytes. */
  unsigned,
  /** One of a fixed list of strings. Takes 1 byte. */
  oneOf,
  /** A UTF-8 string with a maximum length in bytes. Adds a 2-byte length prefix. */
  text,
  /** A list with a maximum number of items of one type. Adds a 2-byte length prefix. */
  listOf,
  /** An object with typed fields. */
  struct,
  /** A client's operation, for a custom store to forward to its replicas. */
  operation: storeOperationField,
} as const;
