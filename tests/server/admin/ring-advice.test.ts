import { diagnosisFields, forceWarnings } from '../../../src/server/admin/ring-advice';
import { ProductionCluster } from '../../support/production-cluster';

test('a single node with a damaged WAL is told to run salvage, not to wait for peers', () => {
  const only = { nodes: [1] };
  const sim = new ProductionCluster({ nodes: 3, later: ['n2', 'n3'] }).wait(3);
  for (const key of 'abcdefgh') sim.request(1, 'put', key, key);
  sim.inject({ disk: only, rot: 'log', bytes: [100, 101] }, { crash: only, restartAfter: 10 });
  const facts = sim.wait(5).active(1)!.node.ringFacts()!;
  const fields = Object.values(diagnosisFields(facts, (nodes) => `n${nodes.join()}`));
  expect(fields).toContain('Stop n1 and run the salvage command on its data directory.');
});

test('the loss of two of three owners blocks the ring, and force-remove warns of data loss', () => {
  const sim = new ProductionCluster({ nodes: 3 }).wait(5);
  sim.inject({ crash: { nodes: [2, 3] } });
  const facts = sim.wait(30).active(1)!.node.ringFacts()!;
  const list = (nodes: readonly number[]) =>
    nodes
      .map((node) => `n${node}`)
      .sort()
      .join(' ');
  expect(diagnosisFields(facts, list)).toMatchObject({
    ring_health: 'blocked',
    down: 'n2 n3',
    problem_1: expect.stringContaining('no quorum of ring members is available') as string,
    command_1: 'owners force-remove n2 n3',
  });
  expect(forceWarnings(facts, [2, 3], list)).toEqual([
    expect.stringContaining('Remaining nodes: n1.'),
    expect.stringContaining('100% of the key space is at risk'),
    expect.stringContaining('only 1 of 3 replicas'),
    expect.stringContaining('Shut down n2 n3 and prevent any automatic restart.'),
  ]);
});

test('the replacement of a lost owner is told to start in its zone', () => {
  const sim = new ProductionCluster({ nodes: 3, zones: 3 }).wait(5);
  sim.inject({ crash: { nodes: [3] } });
  const facts = sim.wait(30).active(1)!.node.ringFacts()!;
  expect(Object.values(diagnosisFields(facts, (nodes) => `n${nodes.join()}`))).toContainEqual(
    expect.stringContaining('start a new node with --spare --zone c,'),
  );
});
