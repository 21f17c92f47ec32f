/** Tests the answers of `/may-stop` against the future, in generated clusters with generated faults. */

import { runStopTrial } from './support/stop-trial';

/** Rare cases: the node that is asked has no vote or has a fault of its own, or the ring is changing. */
const FOUND = [196, 381, 612, 685, 741, 785, 946, 1033, 2064, 3060];
const SEEDS = [...FOUND, ...Array.from({ length: 100 }, (_, i) => i + 1)];

test.each(SEEDS)('seed %i', (seed) => {
  expect(runStopTrial(String(seed)).violations).toEqual([]);
});
