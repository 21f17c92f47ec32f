import { checkRetriesUnderFaults } from '../../../support/retried-writes';

const SEEDS = Array.from({ length: 6 }, (_, i) => `${i + 2}`);

describe.each([false, true])('with atomic: %s', (atomic) => {
  test.each(SEEDS)('retries under faults are applied once, with seed %s', (seed) => {
    checkRetriesUnderFaults(seed, atomic);
  });
});
