/** Passes the requests of the client library to the node, and counts them in its metrics. */

import { type ClientRequestMessage, isCancellation } from '../node/messages/client-messages';
import { deferredStepBytes } from '../node/cluster/client-service/client-operations';
import type { InstrumentedStore, OperationName } from './metrics/instrumented-store';
import type { ServingNode } from './serving-node';
import type { LibraryHandler } from '../node/redis/commands/command-store';

export function libraryHandler(
  node: ServingNode,
  metrics: Pick<InstrumentedStore, 'instrument'>,
): LibraryHandler {
  return (request, done) => {
    const operation = operationOf(request);
    const count = operation && metrics.instrument(operation);
    return node.execute('library', request, (reply) => {
      if (reply.kind === 'clientCacheable') count?.(reply.outcome);
      // A write whose prepare step succeeds is counted when it is committed.
      if (
        reply.kind === 'clientReply' &&
        deferredStepBytes(reply) === undefined &&
        (reply.step !== 'clientPrepare' || reply.outcome !== 'ok')
      )
        count?.(reply.outcome);
      done(reply);
    });
  };
}

function operationOf(request: ClientRequestMessage): OperationName | undefined {
  if (request.kind === 'clientRead') return 'read';
  if (!('operation' in request)) return undefined;
  if (request.kind === 'clientPrepare' && isCancellation(request)) return undefined;
  return request.operation === 'change' ? 'put' : request.operation;
}
