import { checkRetriesUnderFaults } from '../../support/retried-writes';

const SEEDS = Array.from({ length: 12 }, (_, i) => `${i + 2}`);

test.each(SEEDS)('retries under faults are applied once, with seed %s', checkRetriesUnderFaults);
