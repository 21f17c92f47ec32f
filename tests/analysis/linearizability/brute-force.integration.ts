/** Compares the checker with a search that tries every order and prunes nothing. */

import { searchHistory } from '../../../src/analysis/linearizability/check';
import type { HistoryOperation, Model } from '../../../src/analysis/linearizability/model';
import { RandomRoot } from '../../../src/simulation/random';
import { canLinearize } from '../support/brute-force';
import { randomHistory, WORKLOADS } from '../support/random-histories';
import { scaledTrials } from '../../support/trials';

/** The values of the writes that complete before any of the `later` operations is invoked. */
function valuesWrittenBefore(
  model: Model<unknown, unknown>,
  writes: readonly HistoryOperation[],
  later: readonly HistoryOperation[],
): unknown[] {
  return writes
    .filter(({ completedAt = Infinity }) => later.every(({ invokedAt }) => completedAt < invokedAt))
    .map(({ input, output }) => model.footprint?.(input, output)?.writes);
}

test.each(Object.entries(WORKLOADS))(
  'verdicts and conflicts agree with brute force: %s',
  (name, workload) => {
    const random = new RandomRoot(name).stream('histories');
    const { model } = workload;
    const bare = { initial: model.initial, step: model.step.bind(model) };
    const verdicts = new Set<string>();
    for (let trial = 0; trial < scaledTrials(2400); trial++) {
      const history = randomHistory(random, workload, {
        operations: random.integer(2, 8),
        concurrency: random.integer(1, 3),
        values: [undefined, 2, 3][random.below(3)],
        unknownPercent: 20 * random.below(3),
        isStale: () => random.below(2) === 0,
      });
      const completed = history.filter(({ completedAt }) => completedAt !== undefined);
      const verdict = canLinearize(model, history, completed) ? 'pass' : 'fail';
      verdicts.add(verdict);
      for (const variant of [model, bare]) {
        const result = searchHistory(variant, history);
        if (result.verdict !== verdict)
          throw new Error(`not ${verdict}: ${JSON.stringify(history)}`);
        if (result.verdict !== 'fail') continue;
        const { operations, context, isMinimal } = result.conflict;
        expect(isMinimal).toBe(true);
        expect(canLinearize(model, history, operations)).toBe(false);
        for (const i of operations.keys()) {
          const rest = operations.toSpliced(i, 1);
          const starts = [
            model.initial,
            ...valuesWrittenBefore(variant, [...operations, ...context], rest),
          ];
          const shown = [...operations, ...context];
          expect(starts.some((state) => canLinearize(model, shown, rest, state))).toBe(true);
        }
      }
    }
    expect(verdicts).toEqual(new Set(['pass', 'fail']));
  },
);
