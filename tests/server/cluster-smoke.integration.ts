/** A three-node cluster on real sockets and files. The integration suites cover more failures. */

import { call, until } from '../support/node-client';
import { RealNodes } from '../support/real-nodes';

const cluster = new RealNodes();

afterAll(() => cluster.end());

test('a write survives the loss of the node that accepted it', async () => {
  const nodes = [await cluster.start(1), await cluster.start(2), await cluster.start(3)];
  await until(() =>
    nodes.every((node) => {
      const { owners, movement } = node.status().ring!;
      return owners.length === 3 && movement === undefined && node.healthProblem() === undefined;
    }),
  );
  const [first, second, third] = cluster.ports as [number, number, number];
  expect(await call(first, 'SET', 'key', 'before')).toBe('OK');

  await nodes[0]!.stop();
  expect(await call(second, 'GET', 'key')).toBe('before');
  expect(await call(third, 'SET', 'key', 'after')).toBe('OK');
  expect(await call(second, 'GET', 'key')).toBe('after');
});
