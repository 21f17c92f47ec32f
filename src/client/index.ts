/**
 * The client library for a real ringsim cluster.
 *
 * @module ringsim/client
 */

export { ClientError, type ClientErrorCode } from './client-error';
export { connect } from './connect';
export type { CallOptions, Client, ConnectOptions, PutOptions } from './types';
