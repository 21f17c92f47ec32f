import 'ringsim/jest';
import { cluster, loadScenario, simulation } from 'ringsim';
import store from './store';

test('a node reads a key that it created', () => {
  const sim = simulation(cluster({ nodes: 5, store: true }, { store }));
  sim.runUntil(100).node('n1').create('user:7', 'Ada');
  const read = sim.runUntil(120).node('n1').read('user:7');
  expect(sim.finish()).toHaveOutcome(read, { outcome: 'ok', value: 'Ada' });
});

test.todo('another node reads the key');
test.todo('the key survives the crash of a replica');

// Fails until the store copies keys to the nodes that replace crashed replicas.
test('keys survive while five of eight nodes crash, one at a time', () => {
  const sim = simulation(cluster({ nodes: 8, store: true }, { store }));
  const keys = Array.from({ length: 20 }, (_, i) => `user:${i}`);
  for (const key of keys) sim.runUntil(100).node('n8').create(key, 'Ada');
  for (let i = 0; i < 5; i++) sim.runUntil(150 + 100 * i).crash(`n${8 - i}`);
  const reads = keys.map((key) => sim.runUntil(650).node('n1').read(key));
  const run = sim.finish();
  for (const read of reads) expect(run).toHaveOutcome(read, { outcome: 'ok', value: 'Ada' });
});

// Fails, with a minimal scenario and its cause, until the store is complete.
// `npm run search` tries many more seeds, and shows its progress.
const scenario = loadScenario(`${__dirname}/scenario.yaml`, { store });
test.search(scenario, { seeds: 3, faults: true });
