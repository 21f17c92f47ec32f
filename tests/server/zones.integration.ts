import { rmSync } from 'node:fs';
import { connect } from '../../src/client/index';
import { addressOf, ZonedCluster } from './support/zoned-cluster';

const KEYS = Array.from({ length: 40 }, (_, i) => `k${i}`);

const cluster = new ZonedCluster();
afterAll(() => cluster.remove());

test('real nodes keep every key readable and writable when a zone is destroyed', async () => {
  const nodes = await cluster.add(5);
  const zones = ['a', 'a', 'b', 'b', 'c'];
  for (const [i, node] of nodes.entries())
    await node.spawn(cluster.options(nodes, ['--bootstrap-expect', '5', '--zone', zones[i]!]));
  for (const node of nodes) await node.untilHealthy();
  const survivor = nodes[4]!;
  const status = await cluster.owners(survivor);
  expect(status).toMatch(/^node1 +up +owner +a$/m);
  expect(status).toMatch(/^a +2 +50\.0% +every key keeps its quorum$/m);
  expect(status).toMatch(/^c +1 +100\.0% +every key keeps its quorum$/m);

  const client = await connect(addressOf(survivor));
  try {
    await Promise.all(KEYS.map((key, i) => client.put(key, `${i}`)));
    for (const node of nodes.slice(0, 2)) {
      await node.kill();
      rmSync(node.directory, { recursive: true });
    }
    const sums = await Promise.all(KEYS.map((key) => client.increment(key)));
    expect(sums).toEqual(KEYS.map((_, i) => BigInt(i + 1)));
  } finally {
    client.close();
  }
});
