import type { ClusterOptions } from '../../../src/scenario/builder/cluster';
import type { Step } from '../../../src/scenario/fluent/fluent';
import type { FAULTS } from '../../../src/scenario/schema/keys/faults';
import type * as words from '../../../src/scenario/fluent/input-types';
import type { StepDocument } from '../../../src/scenario/schema/step-schema';
import type { Located, Ranged } from '../../../src/scenario/schema/core/value-resolver';
import type { ScenarioDocument } from '../../../src/scenario/schema/schema';

/** The keys of all forms that a value may have, but for those of leaves and lists. */
type Keys<T> = T extends
  Located<unknown> | Ranged<unknown> | string | number | readonly unknown[] | undefined
  ? never
  : keyof T;
type Same<A, B> = [A] extends [B] ? ([B] extends [A] ? true : never) : never;

/** Who misses a key, or has one too many, does not compile. */
const PARTS: readonly [
  Same<keyof Step, keyof typeof FAULTS>,
  Same<
    keyof words.ScenarioWords,
    Exclude<keyof ScenarioDocument, 'cluster'> | keyof ScenarioDocument['cluster']
  >,
  Same<Keys<words.StepWords>, keyof StepDocument>,
  // What marks words is in no option in ticks.
  Same<Extract<words.TimedMark, keyof ClusterOptions>, never>,
] = [true, true, true, true];

test('the types have the keys that the schema has, or this would not compile', () => {
  expect(PARTS).not.toContain(false);
});
