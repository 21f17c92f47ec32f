/**
 * The client library for a real ringsim cluster.
 *
 * @module ringsim/client
 */

export type { CacheStats } from '../../node/client/cache/read-cache';
export { ClientError, type ClientErrorCode } from './client-error';
export { connect } from './connect';
export type {
  CallOptions,
  Client,
  ClientCacheOptions,
  CompareAndSetOptions,
  ConnectOptions,
  Lock,
  LockOptions,
  PutOptions,
  Siblings,
  WriteOptions,
} from './types';
