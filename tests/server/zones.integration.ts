import { rmSync } from 'node:fs';
import { connect } from '../../src/api/client/index';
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
    const listed = new Set<string>();
    for await (const key of client.scan()) listed.add(key);
    expect(listed).toEqual(new Set(KEYS));
  } finally {
    client.close();
  }

  await survivor.until(() => survivor.log.includes('warning: Without node1 node2, keys need'));
  expect(await cluster.owners(survivor)).toMatch(
    /^b .*100% of keys lose their quorum; ring changes stop$/m,
  );
  // This removal waits for node2, and can be canceled although node1 is down.
  const removal = cluster.owners(survivor, 'remove', 'node1').catch(String);
  await survivor.until(() => survivor.log.includes('node1 is leaving'));
  expect(await cluster.owners(survivor, 'add', 'node1')).toContain('Without node1 node2');
  expect(await removal).toContain('an operator canceled the change');
  await survivor.untilHealthy();
});
