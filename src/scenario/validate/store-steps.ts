/** Validates the fault steps that look inside a store. */

import type { ErrorLocation } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import type { StoreOptions } from '../../hash-table/store/store-options';
import type { StoreReference } from '../../plugins/running/attached-store';
import { isTransparent } from '../model/cluster-plugins';
import type { ActionWith } from '../model/fault-traits';
import { requireKeyAndValue } from './operations';

interface Store {
  readonly store?: StoreOptions | undefined;
  readonly customStore?: StoreReference | undefined;
}

export function requireDataStep(place: ErrorLocation, step: ActionWith<'data'>, of: Store): void {
  const instead =
    'plant' in step
      ? 'give it `transparent: true`, and its nodes `plant(key, value)`'
      : 'cut and heal a link to start its own repair';
  if (!('plant' in step && isTransparent(of))) requireBuiltInStore(place, of, instead);
  if ('repair' in step) {
    if (of.store!.antiEntropy !== undefined) return;
    throw new InputError(place, '`repair` needs `antiEntropy: {}` under `replication`');
  }
  const { key, value, tombstone = false } = step;
  if (key === undefined) throw new InputError(place, '`plant` needs a `key`');
  if (tombstone === (value !== undefined))
    throw new InputError(place, '`plant` needs either a `value` or `tombstone: true`');
  requireKeyAndValue(place, key, value ?? '');
}

export function requireOperationFilter(
  place: ErrorLocation,
  operations: readonly string[],
  of: Store,
): void {
  requireBuiltInStore(place, of, 'name its own kinds of message under `messages`');
  if (operations.length === 0) throw new InputError(place, 'list at least one operation');
}

function requireBuiltInStore(place: ErrorLocation, { store, customStore }: Store, instead: string) {
  if (store === undefined)
    throw new InputError(place, 'needs a store; add `replication: {}` under `cluster`');
  if (customStore !== undefined)
    throw new InputError(place, `applies only to the built-in store; with a plug-in, ${instead}`);
}
