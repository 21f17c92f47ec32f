/** Passes the requests of the client library to the node, and counts them in its metrics. */

import type { ClientRequestMessage, NodeReplyMessage } from '../node/client/client-messages';
import type { ActiveNode } from '../node/cluster/active-node';
import type { InstrumentedStore, OperationName } from './metrics/instrumented-store';

/** Executes a request. Calls `done` once, asynchronously. */
export type LibraryHandler = (
  request: ClientRequestMessage,
  done: (reply: NodeReplyMessage) => void,
) => void;

/** @param call runs an action unless the node has stopped */
export function libraryHandler(
  node: ActiveNode,
  call: (action: () => void) => void,
  metrics: Pick<InstrumentedStore, 'instrument'>,
): LibraryHandler {
  return (request, done) => {
    const operation = operationOf(request);
    const count = operation && metrics.instrument(operation, () => undefined);
    let isSynchronous = true;
    call(() => {
      node.clients.onRequest(request, (reply) => {
        // A write whose prepare step succeeds is counted when it is committed.
        if (
          reply.kind === 'clientReply' &&
          (reply.step !== 'clientPrepare' || reply.outcome !== 'ok')
        )
          count?.(reply);
        if (isSynchronous) setImmediate(done, reply);
        else done(reply);
      });
    });
    isSynchronous = false;
  };
}

function operationOf(request: ClientRequestMessage): OperationName | undefined {
  if (request.kind === 'clientRead') return 'read';
  return 'operation' in request ? request.operation : undefined;
}
