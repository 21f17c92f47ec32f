/** Tests the answers of `/may-stop` against the future, in generated clusters with generated faults. */

import { runStopTrial } from './support/stop-trial';

/** In each of these, a node without a vote or with a fault of its own once gave a wrong answer. */
const FOUND = [196, 381, 612, 685, 741, 785, 946, 1033];
const SEEDS = [...FOUND, ...Array.from({ length: 100 }, (_, i) => i + 1)];

test.each(SEEDS)('seed %i', (seed) => {
  expect(runStopTrial(String(seed)).violations).toEqual([]);
});
