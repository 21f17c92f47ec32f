import 'ringsim/jest';
import { cluster, simulation } from 'ringsim';
import store from './store';

/** Time is virtual, so a long `duration` costs nothing. `settle` waits until the cluster is quiet. */
function start(nodes: number) {
  const scenario = cluster(
    { nodes, duration: '10min', replication: { offerRetry: '1s' } },
    { store },
  );
  return simulation(scenario).settle();
}

test('a node reads a key that it created', () => {
  const sim = start(5);
  sim.result(sim.node('n1').create('user:7', 'Ada'));
  expect(sim.result(sim.node('n1').read('user:7')).value).toBe('Ada');
});

test.todo('another node reads the key');
test.todo('a read returns the newer of two versions');

// Fails until the store copies keys to the nodes that replace crashed replicas.
test('keys survive while five of eight nodes crash, one at a time', () => {
  const sim = start(8);
  const keys = Array.from({ length: 20 }, (_, i) => `user:${i}`);
  for (const key of keys) sim.result(sim.node('n8').create(key, 'Ada'));
  for (let i = 8; i > 3; i--) {
    sim.crash(`n${i}`);
    sim.settle();
    for (const key of keys) expect(sim).toReplicate(key);
  }
  for (const key of keys) expect(sim.result(sim.node('n1').read(key)).value).toBe('Ada');
});

// Fails, with a minimal scenario and its cause, until the store is complete.
// `npm run search` tries many more seeds, and shows its progress.
test.search(store, { seeds: 3 });
