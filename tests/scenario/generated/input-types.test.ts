import type { Step } from '../../../src/scenario/fluent/fluent';
import type { FAULTS } from '../../../src/scenario/schema/keys/faults';
import type * as words from '../../../src/scenario/fluent/input-types';
import type { StepDocument } from '../../../src/scenario/schema/step-schema';
import type { Located, Ranged } from '../../../src/scenario/schema/core/value-resolver';
import type { ScenarioDocument } from '../../../src/scenario/schema/schema';

/** The keys of every object variant of T. Scalars and lists contribute none. */
type Keys<T> = T extends
  Located<unknown> | Ranged<unknown> | string | number | readonly unknown[] | undefined
  ? never
  : keyof T;
type Same<A, B> = [A] extends [B] ? ([B] extends [A] ? true : never) : never;

/** Fails to compile if a type has a missing or extra key. */
const PARTS: readonly [
  Same<keyof Step, keyof typeof FAULTS>,
  Same<
    keyof words.ScenarioSpec,
    | Exclude<keyof ScenarioDocument, 'cluster' | 'seed' | 'store' | 'protocol' | 'addEventually'>
    | keyof NonNullable<ScenarioDocument['cluster']>
  >,
  Same<Keys<words.StepSpec>, keyof StepDocument>,
] = [true, true, true];

test('the generated types have the same keys as the schema (checked at compile time)', () => {
  expect(PARTS).not.toContain(false);
});
