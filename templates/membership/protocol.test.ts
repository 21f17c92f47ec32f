import 'ringsim/jest';
import { cluster, loadScenario, runScenario } from 'ringsim';
import protocol from './protocol';

test('a single node joins its own group', () => {
  const run = runScenario(cluster({ nodes: 1, duration: '10s' }, { protocol }));
  expect(run).toHaveJoined();
});

test.todo('five nodes all join');
test.todo('every node removes a crashed node');

// Fails, with a minimal scenario and its cause, until the protocol is complete.
const scenario = loadScenario(`${__dirname}/scenario.yaml`, { protocol });
test.search(scenario, { seeds: 20, faults: true });
