import { diagnosisFields } from '../../../src/server/admin/ring-advice';
import { ProductionCluster } from '../../support/production-cluster';

test('a single node with a damaged WAL is told to run salvage, not to wait for peers', () => {
  const only = { nodes: [1] };
  const sim = new ProductionCluster({ nodes: 3, later: ['n2', 'n3'] }).wait(3);
  for (const key of 'abcdefgh') sim.request(1, 'put', key, key);
  sim.inject({ disk: only, rot: 'log', bytes: [100, 101] }, { crash: only, restartAfter: 10 });
  const facts = sim.wait(5).active(1)!.node.ringFacts()!;
  const fields = Object.values(diagnosisFields(facts, (nodes) => `n${nodes.join()}`));
  expect(fields).toContain('Stop n1 and run salvage on its data directory.');
});
