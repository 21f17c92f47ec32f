/** The encoding of a client's operation inside a custom store's messages and records. */

import { counter, type Field, struct, unsigned } from '../../host/base/fields';
import { keyField, valueField } from '../../hash-table/data/record';
import { clientField, operationField } from '../../hash-table/messages/store-messages';
import type { StoreOperation } from './store-api';

const members = {
  client: clientField,
  request: counter,
  type: operationField,
  key: keyField,
  value: valueField,
  quorum: unsigned(0xffff),
  ttlTicks: counter,
};
const common = struct<Omit<StoreOperation, 'expected'>>(members);
const comparing = struct<StoreOperation>({ ...members, expected: valueField });

function layoutOf({ type }: StoreOperation): Field<StoreOperation> {
  return type === 'compareAndSet' ? comparing : common;
}

/** Only a `compareAndSet` encodes `expected`, so it costs other operations nothing. */
export const storeOperationField: Field<StoreOperation> = {
  size: (operation) => layoutOf(operation).size(operation),
  digest: (operation, digest) => {
    layoutOf(operation).digest(operation, digest);
  },
  write: (operation, writer) => {
    layoutOf(operation).write(operation, writer);
  },
  read: (reader) => {
    const operation = common.read(reader);
    if (operation.type !== 'compareAndSet') return operation;
    return { ...operation, expected: valueField.read(reader) };
  },
  plain: (operation) => layoutOf(operation).plain!(operation),
};
