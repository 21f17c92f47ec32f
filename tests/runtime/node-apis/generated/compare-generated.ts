/** Compares seeded random programs on Node.js and in the simulator. */

import { RandomRoot, Stream } from '../../../../src/simulation/random';
import { scaledTrials } from '../../../support/trials';
import { runCases } from '../compare-with-node';

/** Cases are compiled together, and each simulation loads its whole batch. */
const BATCH_SIZE = 50;

export class Choices extends Stream {
  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)]!;
  }

  chance(probability: number): boolean {
    return this.between(0, 1) < probability;
  }

  /** Replaces each `$name` with one of the texts in `parts[name]`, which can have such names too. */
  expand(text: string, parts: Readonly<Record<string, readonly string[]>>): string {
    return text.replace(/\$(\w+)/g, (_, name: string) =>
      this.expand(this.pick(parts[name]!), parts),
    );
  }

  /** Returns from `min` to `max` results of `make`. */
  list<T>(min: number, max: number, make: (index: number) => T): T[] {
    return Array.from({ length: this.integer(min, max) }, (_, index) => make(index));
  }
}

function seedsOf(count: number, pinned?: number): number[] {
  const range = process.env['RINGSIM_CASES'] ?? `1-${scaledTrials(count, pinned)}`;
  const [first = 1, last = first] = range.split('-').map(Number);
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

/**
 * Declares a test for each seed. `make test-slow` runs `count` seeds, and other targets `pinned`, or
 * an eighth of them. `RINGSIM_CASES=17` or `RINGSIM_CASES=1-5000` selects the seeds instead.
 * @param generate returns the body of a case, which follows the rules of `compareWithNode`
 * @param options `settings` has more keys of the scenario, in YAML
 */
export function compareGenerated(
  prelude: string,
  count: number,
  generate: (random: Choices) => string,
  { settings = '', pinned }: { settings?: string; pinned?: number } = {},
): void {
  const programOf = (seed: number) =>
    generate(new Choices(...new RandomRoot(String(seed)).keys('program')));
  const seeds = seedsOf(count, pinned);
  let batch: { start: number; expectMatch: (index: number) => void } | undefined;

  test.each(seeds)('seed %i', (seed) => {
    const index = seeds.indexOf(seed);
    const start = index - (index % BATCH_SIZE);
    if (batch?.start !== start)
      batch = {
        start,
        expectMatch: runCases(
          prelude,
          seeds.slice(start, start + BATCH_SIZE).map(programOf),
          settings,
        ),
      };
    try {
      batch.expectMatch(index - start);
    } catch (error) {
      const program = `RINGSIM_CASES=${seed} repeats this program:\n${programOf(seed)}`;
      // Jest would print a cause in full, and so the difference twice.
      // eslint-disable-next-line preserve-caught-error
      throw new Error(`${(error as Error).message}\n\n${program}`);
    }
  });
}
