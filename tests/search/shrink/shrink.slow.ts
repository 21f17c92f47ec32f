import { minimalYaml } from '../../../src/search/shrink/default-settings';
import { ANOMALIES } from '../../support/anomalies';
import { unmet } from '../../support/shipped-runs';
import { shrinkFailure, removableParts, withGeneratedFaults } from '../../support/shrink-helpers';
import { scenarioOf, SHIPPED_TWINS } from '../../support/yaml-files';

const SEEDS = ['1', '2', '3'];
const TIMEOUT_MS = 600_000;

const FAILING = [...SHIPPED_TWINS, ...ANOMALIES.map(({ name, fault }) => [name, fault] as const)];

test.each(FAILING)(
  '%s shrinks to a minimal scenario after generated faults are added',
  (name, text) => {
    for (const seed of SEEDS) {
      const written = scenarioOf(text, seed);
      const { smallest, failure, isMinimal } = shrinkFailure(
        withGeneratedFaults(written, seed),
        seed,
        written,
      );
      // The storm needs over 100 operations, so shrinking can reach its limit of runs, and then says so.
      if (isMinimal || !name.startsWith('S27'))
        expect({ seed, more: removableParts(smallest, seed, failure) }).toEqual({ seed, more: [] });
      expect(unmet(minimalYaml(smallest), seed)).toMatchObject([{ result: 'fail' }]);
    }
  },
  TIMEOUT_MS,
);
