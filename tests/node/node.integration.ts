/** Soak tests that run whole clusters under random fault schedules. */

import '../../src/jest';
import { Fuzz } from '../membership/support/protocol-fuzz';
import { scaledTrials } from '../support/trials';

const LOSS = { probability: 0.1, firstTick: 20, lastTick: 1_000_000 };

/** Returns seeds such as `lossy 1`, `lossy 2` and so on. */
const numbered = (name: string, count: number) =>
  Array.from({ length: count }, (_, i) => `${name} ${i + 1}`);

describe('after random crashes and restarts', () => {
  /** Includes the injected faults in the failure output. */
  function expectNoFlaws(seed: string, options: object): void {
    const fuzz = new Fuzz({ seed, writesDuringFaults: false, ...options });
    const flaws = fuzz.run();
    const { faults } = fuzz;
    expect({ flaws, faults }).toEqual({ flaws: [], faults });
  }

  test.seeds(numbered('one', scaledTrials(100)))(
    'views agree and all keys are on their replicas, with one introducer',
    ({ seed }) => {
      expectNoFlaws(seed, {});
    },
  );

  test.seeds(numbered('two', scaledTrials(100)))(
    'the cluster converges with two introducers and concurrent writes',
    ({ seed }) => {
      expectNoFlaws(seed, { introducers: [1, 2], writesDuringFaults: true });
    },
  );

  test.seeds(numbered('slow', scaledTrials(75)))(
    'the cluster converges with slow disks, arrival order and concurrent writes',
    ({ seed }) => {
      const slow = { introducers: [3, 7], diskLatency: 2, nodeOrder: 'arrival' };
      expectNoFlaws(seed, { ...slow, writesDuringFaults: true });
    },
  );

  test.seeds(numbered('lossy', scaledTrials(75)))(
    'views agree despite 10% message loss',
    ({ seed }) => {
      expectNoFlaws(seed, { introducers: [1, 2], loss: LOSS, store: false });
    },
  );
});
