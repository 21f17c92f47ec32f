/** Passes the requests of the client library to the node, and counts them in its metrics. */

import type { ClientRequestMessage, NodeReplyMessage } from '../node/messages/client-messages';
import type { InstrumentedStore, OperationName } from './metrics/instrumented-store';
import type { ServingNode } from './serving-node';

/** Executes a request. Calls `done` once, asynchronously. */
export type LibraryHandler = (
  request: ClientRequestMessage,
  done: (reply: NodeReplyMessage) => void,
) => void;

export function libraryHandler(
  node: ServingNode,
  metrics: Pick<InstrumentedStore, 'instrument'>,
): LibraryHandler {
  return (request, done) => {
    const operation = operationOf(request);
    const count = operation && metrics.instrument(operation);
    node.execute('library', request, (reply) => {
      if (reply.kind === 'clientCacheable') count?.(reply.outcome);
      // A write whose prepare step succeeds is counted when it is committed.
      if (
        reply.kind === 'clientReply' &&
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
  return request.operation === 'change' ? 'put' : request.operation;
}
