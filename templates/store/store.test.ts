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

// Fails, with a minimal scenario and its cause, until the store is complete.
const scenario = loadScenario(`${__dirname}/scenario.yaml`, { store });
test.search(scenario, { seeds: 20, faults: true });
