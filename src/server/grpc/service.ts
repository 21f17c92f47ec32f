/** Connects the methods of a gRPC service to a running node. */

import type { handleUnaryCall, Server } from '@grpc/grpc-js';
import type { ServiceDefinition } from '@grpc/proto-loader';
import type { Command, Result } from '../../hash-table/requests/command';
import type { ClientServices } from '../client-services';
import { commandOperation } from '../../node/cluster/client-service/client-operations';
import {
  type ClientOperation,
  ConnectionQueue,
  type ConnectionQuota,
} from '../../node/cluster/client-service/connection-queue';
import { CallError, readError, writeError } from './status';
import { requireTextValues, unqualified } from './unqualified-clients';
import { findEncodingError, type MessageDescriptor } from './wire-format';

export interface CallContext {
  readonly services: ClientServices;
  /**
   * Runs a store operation within the node's limits on operations in flight, and counts it in the
   * metrics. If the call is canceled or its deadline passes, the operation is canceled too.
   */
  readonly submit: (command: Command) => Promise<Result>;
  /** Runs other work within the same limits. */
  readonly admit: <R>(operation: ClientOperation<R>) => Promise<R>;
}

export interface Method {
  readonly isWrite?: true;
  /** Returns the response, or throws a CallError. */
  readonly run: (request: never, context: CallContext) => object | Promise<object>;
}

interface UnaryCall {
  /** The decoded request, or a CallError if its encoding is invalid. */
  readonly request: object;
  readonly cancelled: boolean;
  getPeer(): string;
  once(event: 'cancelled', listener: () => void): unknown;
}

/** @param current returns the node's services, or undefined while the node is starting */
export function addService(
  server: Server,
  definition: ServiceDefinition,
  methods: Readonly<Record<string, Method>>,
  current: () => ClientServices | undefined,
  quotaOf: (peer: string) => ConnectionQuota | undefined,
): void {
  for (const [name, { isWrite, run }] of Object.entries(methods)) {
    const respond = async (call: UnaryCall) => {
      const services = current();
      if (call.request instanceof CallError) throw call.request;
      if (services !== undefined)
        return run(call.request as never, contextOf(services, call, quotaOf(call.getPeer())));
      const reason = 'the node is starting';
      throw isWrite ? writeError('fail', reason) : readError(reason);
    };
    const { path, responseSerialize, requestDeserialize, requestType } = definition[name]!;
    const decode = (bytes: Buffer) =>
      findEncodingError(requestType.type as MessageDescriptor, bytes) ?? requestDeserialize(bytes);
    server.register(path, toHandler(respond), responseSerialize, decode, 'unary');
    const respondWithText = async (call: UnaryCall) => {
      const response = await respond(call);
      requireTextValues(response);
      return response;
    };
    server.register(
      unqualified(path),
      toHandler(respondWithText),
      responseSerialize,
      decode,
      'unary',
    );
  }
}

function toHandler(respond: (call: UnaryCall) => Promise<object>): handleUnaryCall<object, object> {
  return (call, callback) => {
    respond(call).then(
      (response) => {
        callback(null, response);
      },
      (error: unknown) => {
        if (!(error instanceof CallError)) throw error;
        callback(error);
      },
    );
  };
}

function contextOf(
  services: ClientServices,
  call: UnaryCall,
  quota?: ConnectionQuota,
): CallContext {
  const {
    store,
    resp: { admission },
  } = services;
  const queue = new ConnectionQueue(admission, undefined, quota);
  if (call.cancelled) queue.cancel();
  else call.once('cancelled', queue.cancel.bind(queue));
  const admit = <R>(operation: ClientOperation<R>) =>
    new Promise<R>((resolve) => {
      queue.submit(operation, resolve);
    });
  const submit = (command: Command) => admit(commandOperation(command, store.submit.bind(store)));
  return { services, submit, admit };
}
