/** Connects the methods of a gRPC service to a running node. */

import type { handleUnaryCall, Server } from '@grpc/grpc-js';
import type { ServiceDefinition } from '@grpc/proto-loader';
import type { CommandArgument, CommandReply } from '../../node/cluster/commands';
import type { ChangeRequest } from '../../node/requests/eventual/eventual-engine';
import type { ChangeResponse } from '../../node/requests/linearizable/messages';
import type { ClientServices } from '../client-services';
import type { OperationName } from '../metrics/instrumented-store';
import type { AdmittedOperation } from '../resp/admission-control';
import { Queue } from '../resp/queue';
import { toChangeAnswer, toStoreResult } from '../router-store';
import { CallError, readError, writeError } from './status';
import { requireTextValues, unqualified } from './unqualified-clients';
import { findEncodingError, type MessageDescriptor } from './wire-format';

/** The commands that read or write one key. */
type KeyCommand = 'route' | 'write' | 'replicate';

export interface CallContext {
  readonly services: ClientServices;
  /**
   * Runs a store operation within the node's limits on operations in flight, and counts it in the
   * metrics. If the call is canceled or its deadline passes first, the operation never starts.
   */
  readonly execute: <N extends KeyCommand>(
    name: N,
    argument: CommandArgument<N> & { readonly operation: OperationName },
  ) => Promise<CommandReply<N>>;
  /** Like `execute`, for an atomic change. */
  readonly change: (request: ChangeRequest) => Promise<ChangeResponse>;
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
}

/** @param current returns the node's services, or undefined while the node is starting */
export function addService(
  server: Server,
  definition: ServiceDefinition,
  methods: Readonly<Record<string, Method>>,
  current: () => ClientServices | undefined,
): void {
  const waiting = new Queue<AdmittedOperation>();
  for (const [name, { isWrite, run }] of Object.entries(methods)) {
    const respond = async (call: UnaryCall) => {
      const services = current();
      if (call.request instanceof CallError) throw call.request;
      if (services !== undefined)
        return run(call.request as never, contextOf(services, waiting, call));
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
  waiting: Queue<AdmittedOperation>,
  call: { readonly cancelled: boolean },
): CallContext {
  const { active, store, resp } = services;
  const admit = <Reply>(
    bytes: number,
    run: (release: () => void, resolve: (reply: Reply) => void) => void,
  ) =>
    new Promise<Reply>((resolve, reject) => {
      const start = (release: () => void) => {
        if (call.cancelled) {
          queueMicrotask(release);
          reject(writeError('fail', 'the call was canceled'));
        } else run(release, resolve);
      };
      // Every write also reads the previous value.
      resp.admission.submit({ bytes: bytes + resp.admission.costOf(undefined), start }, waiting);
    });
  const execute: CallContext['execute'] = (name, argument) =>
    admit(argument.value.length, (release, resolve) => {
      const { operation } = argument;
      const count = store.instrument(operation, release);
      active.execute(name, argument, (result) => {
        count(toStoreResult({ operation }, { ...result, value: '' }));
        resolve(result);
      });
    });
  const change: CallContext['change'] = (request) =>
    admit(request.change.operand.length + request.change.expected.length, (release, resolve) => {
      const count = store.instrument('put', release);
      active.execute('change', request, (response) => {
        count(toChangeAnswer(response));
        resolve(response);
      });
    });
  return { services, execute, change };
}
