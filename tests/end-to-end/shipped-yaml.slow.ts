import { SHIPPED_TWINS, SHIPPED_YAML } from '../support/yaml-files';
import { unmet } from '../support/shipped-runs';

const SEEDS = 200;
const TIMEOUT_MS = 600_000;

/**
 * One of the last writes can leave a hint, and `goesQuiet` then needs several more seconds for its
 * verdict. Such a seed must pass in a run that is twice as long.
 */
function unmetOnceDecided(text: string, seed: string) {
  const results = unmet(text, seed);
  const isTooShort = ({ result, verdict }: (typeof results)[number]) =>
    result === 'unknown' && verdict.check === 'goesQuiet';
  if (results.length === 0 || !results.every(isTooShort)) return results;
  return unmet(
    text.replace(/(?<=^duration: )\d+/m, (number) => String(2 * Number(number))),
    seed,
  );
}

test.each([...SHIPPED_YAML, ...SHIPPED_TWINS])(
  '%s meets its expectations with every seed',
  (_, text) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      expect({ seed, unmet: unmetOnceDecided(text, String(seed)) }).toEqual({ seed, unmet: [] });
    }
  },
  TIMEOUT_MS,
);
