import { minimalYaml } from '../../../src/search/shrink/default-settings';
import { ANOMALIES } from '../../support/anomalies';
import { unmet } from '../../support/shipped-runs';
import { smallestOf, superfluous, withDrawnFaults } from '../../support/smallest-failures';
import { scenarioOf, SHIPPED_TWINS } from '../../support/yaml-files';

const SEEDS = ['1', '2', '3'];
const TIMEOUT_MS = 600_000;

const FAILING = [...SHIPPED_TWINS, ...ANOMALIES.map(({ name, fault }) => [name, fault] as const)];

test.each(FAILING)(
  '%s shrinks to a minimal scenario after generated faults are added',
  (_, text) => {
    for (const seed of SEEDS) {
      const scenario = withDrawnFaults(scenarioOf(text, seed), seed);
      const { smallest, failure } = smallestOf(scenario, seed);
      expect({ seed, more: superfluous(smallest, seed, failure) }).toEqual({ seed, more: [] });
      expect(unmet(minimalYaml(smallest), seed)).toEqual([]);
    }
  },
  TIMEOUT_MS,
);
