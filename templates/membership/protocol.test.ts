import 'ringsim/jest';
import { cluster, simulation } from 'ringsim';
import protocol from './protocol';

test('a single node joins its own group', () => {
  // Time is virtual, so a long `duration` costs nothing. `settle` waits until the views agree.
  const scenario = cluster({ nodes: 1, duration: '10min' }, { protocol });
  const sim = simulation(scenario).settle();
  expect(sim).toHaveJoined();
});

test.todo('five nodes all join');
test.todo('every node removes a crashed node');

// Fails, with a minimal scenario and its cause, until the protocol is complete.
// `npm run search` tries many more seeds, and shows its progress.
test.search(protocol, { seeds: 10 });
