import { NO_EXPIRY } from '../../../src/hash-table/data/record';
import type { NodeReplyMessage } from '../../../src/hash-table/messages/client-messages';
import { putCommand } from '../../../src/hash-table/requests/command';
import { ProductionCluster } from '../../support/production-cluster';

const NODES = [1, 2, 3, 4, 5];

test.each([
  [100_000, '100000'],
  [100, ''],
])('replicas and other nodes prepare a change of %d bytes with the size %j', (bytes, value) => {
  const cluster = new ProductionCluster({ nodes: NODES.length }).wait(2);
  cluster.execute(1, putCommand('k', 'x'.repeat(bytes)));
  cluster.wait(1);
  const replies = NODES.map((node) =>
    cluster.await<NodeReplyMessage>((done) => {
      cluster.active(node)!.clients.onRequest(
        {
          kind: 'clientPrepare',
          cluster: 0,
          client: 1,
          request: node,
          operation: 'change',
          key: 'k',
          ttlTicks: 0,
          expiresAt: NO_EXPIRY,
        },
        done,
      );
    }),
  );
  expect(replies).toMatchObject(NODES.map(() => ({ outcome: 'ok', value })));
});
