import * as fc from 'fast-check';
import { minimize } from '../../src/common/delta-debugging';
import { drive } from '../../src/run/drive';
import { follow, reduceSteps } from '../../src/run/reduce';
import type { Task } from '../../src/run/task';
import type { FaultStep } from '../../src/scenario/model/fault-plan';

function stepOf(family: string, i: number): FaultStep {
  const action = family === 'pause' ? { pause: { nodes: [1] } } : { crash: { nodes: [1] } };
  return { id: `${family} ${i}`, at: (7 * i) % 11, ...action };
}

/** Returns the result, and the number of candidates. */
function reduce(steps: readonly FaultStep[], fails: (kept: readonly FaultStep[]) => boolean) {
  const search = reduceSteps(steps, (step) => ('at' in step ? step.at : 0));
  let asked = search.next();
  let count = 0;
  for (; asked.done !== true; count++) asked = search.next(fails(asked.value));
  return { kept: asked.value, count };
}

test('the result fails, keeps its order, and has no step to spare', async () => {
  const families = fc.array(fc.constantFrom('pause', 'crash', 'zone'), { maxLength: 30 });
  const causes = fc.array(fc.array(fc.nat(29), { maxLength: 4 }), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(families, causes, (names, indexes) => {
      const steps = names.map(stepOf);
      const sets = indexes.map((set) => set.flatMap((index) => steps[index] ?? []));
      const fails = (kept: readonly FaultStep[]) =>
        sets.some((set) => set.every((step) => kept.includes(step)));
      const { kept } = reduce(steps, fails);
      expect(fails(kept)).toBe(true);
      expect(kept).toEqual(steps.filter((step) => kept.includes(step)));
      expect(kept.filter((_, i) => fails(kept.toSpliced(i, 1)))).toEqual([]);
    }),
  );
});

test('a whole kind, and then a whole series of a kind, goes in one run each', () => {
  const steps = Array.from({ length: 200 }, (_, i) => stepOf(i % 2 ? 'pause' : 'crash', i));
  const needed = [stepOf('zone', 0), stepOf('zone', 1)];
  const { kept, count } = reduce([...steps, ...needed], (some) =>
    needed.every((step) => some.includes(step)),
  );
  expect(kept).toEqual(needed);
  expect(count).toBeLessThan(10);
});

test('the upcoming candidates are those that a search asks for until one fails', () => {
  const asked: (readonly number[])[] = [];
  const predicted: (readonly number[])[][] = [];
  const fails = (kept: readonly number[]) => kept.includes(3) && kept.includes(6);
  // eslint-disable-next-line require-yield -- the answers need no run
  function* ask(kept: readonly number[], later: () => Iterable<readonly number[]>): Task<boolean> {
    asked.push(kept);
    predicted.push([...later()]);
    return fails(kept);
  }
  expect(drive(follow(() => minimize([1, 2, 3, 4, 5, 6, 7, 8]), ask))).toEqual([3, 6]);
  for (const [i, kept] of asked.entries())
    if (!fails(kept)) expect(predicted[i]![0]).toEqual(asked[i + 1]);
});
