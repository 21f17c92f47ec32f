/** Connects the methods of a gRPC service to a running node. */

import type { handleUnaryCall, MethodDefinition, Server } from '@grpc/grpc-js';
import type { CommandArgument, CommandReply } from '../../node/cluster/commands';
import type { ChangeRequest } from '../../node/requests/request-router';
import type { ChangeResponse } from '../../node/requests/linearizable/messages';
import type { ClientServices } from '../client-services';
import type { OperationName } from '../metrics/instrumented-store';
import type { AdmittedOperation } from '../resp/admission-control';
import { Queue } from '../resp/queue';
import { toChangeAnswer, toStoreResult } from '../router-store';
import { CallError, invalidArgument, readError, writeError } from './status';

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

/** Replaces a request that has a string field with invalid UTF-8. */
const MALFORMED = {};

/** @param current returns the node's services, or undefined while the node is starting */
export function addService(
  server: Server,
  definition: Readonly<Record<string, MethodDefinition<object, object>>>,
  methods: Readonly<Record<string, Method>>,
  current: () => ClientServices | undefined,
): void {
  const waiting = new Queue<AdmittedOperation>();
  for (const [name, { isWrite, run }] of Object.entries(methods)) {
    const respond = async (call: { readonly request: object; readonly cancelled: boolean }) => {
      const services = current();
      if (call.request === MALFORMED)
        throw invalidArgument('strings must be valid UTF-8; put binary values in value_bytes');
      if (services !== undefined)
        return run(call.request as never, contextOf(services, waiting, call));
      const reason = 'the node is starting';
      throw isWrite ? writeError('fail', reason) : readError(reason);
    };
    const handler: handleUnaryCall<object, object> = (call, callback) => {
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
    const { path, responseSerialize, requestDeserialize } = definition[name]!;
    const decode = (bytes: Buffer) => orMalformed(requestDeserialize(bytes), bytes);
    // Also serve clients that were generated from a .proto file without the package name.
    for (const each of [path, path.replace('/ringsim.', '/')])
      server.register(each, handler, responseSerialize, decode, 'unary');
  }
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

/**
 * Detects invalid UTF-8, which the decoder silently replaces with U+FFFD. A string that was sent
 * with that character appears unchanged in the encoded request.
 */
function orMalformed(request: object, encoded: Buffer): object {
  const isAltered = (field: unknown) =>
    typeof field === 'string' && field.includes('\uFFFD') && !encoded.includes(field);
  return Object.values(request).some(isAltered) ? MALFORMED : request;
}
