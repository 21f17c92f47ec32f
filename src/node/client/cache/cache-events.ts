/** Events that a client's read cache records in a run's history. */

import type { Address } from '../../../host/base/address';
import { address, counter, oneOf } from '../../../host/base/fields';
import { Catalog } from '../../../host/base/message';
import { keyField, versionField } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';

/** @typeParam Node how the event identifies a node */
export type CacheEvent<Node = Address> =
  /** `prefetchHit` is the first hit on a prefetched entry. */
  | {
      readonly kind: 'cacheRead';
      readonly request: number;
      readonly key: string;
      readonly result: 'hit' | 'prefetchHit' | 'miss';
    }
  | {
      readonly kind: 'cacheFilled';
      readonly request: number;
      readonly key: string;
      readonly from: Node;
      readonly version: Version;
    }
  | { readonly kind: 'cacheInvalidated'; readonly key: string; readonly from: Node }
  | { readonly kind: 'prefetching'; readonly request: number; readonly key: string };

const read = { request: counter, key: keyField };

export const cacheEvents = Catalog.of<CacheEvent>({
  cacheRead: { number: 216, fields: { ...read, result: oneOf('hit', 'prefetchHit', 'miss') } },
  cacheFilled: { number: 217, fields: { ...read, from: address, version: versionField } },
  cacheInvalidated: { number: 218, fields: { key: keyField, from: address } },
  prefetching: { number: 219, fields: read },
});
