/** Expands the varied settings of a comparison into the combinations to run. */

import { InputError } from '../common/input-error';
import type { Override } from '../scenario/formats/yaml/overrides';
import { parsePath } from '../scenario/formats/yaml/parse-path';
import { LIMITED_COLUMN, type Setting } from './setting-roles';

/** A setting and the values to try. */
export interface VariedSetting {
  /** The setting's path. A prefix such as `phi:` limits it to the variants that have that value. */
  readonly name: string;
  readonly texts: readonly string[];
}

export interface VariedValue extends Override {
  /** The path as written, without a prefix. */
  readonly name: string;
  /** The value of another setting to which this one is limited, if any. */
  readonly scope: string | undefined;
  /** Whether the setting is limited and has several values. */
  readonly isSwept: boolean;
}

/** One combination of settings. */
export interface Variant {
  readonly overrides: readonly VariedValue[];
  /** Its value in each column. */
  readonly values: readonly string[];
}

export interface Variants {
  readonly variants: readonly Variant[];
  /** The columns that tell the variants apart. */
  readonly settings: readonly Setting[];
  /** Describes the limited settings that have only one value, and so are in no column. */
  readonly fixed: readonly string[];
}

/** Each combination parses the scenario, and keeps the result for the whole comparison. */
const COMBINATIONS_MAX = 10_000;

/** @throws InputError if a name or a list of values is invalid, or there are too many combinations */
export function expandVariants(varied: readonly VariedSetting[]): Variants {
  const all = varied.map(valuesOf);
  const common = all.filter(([first]) => first!.scope === undefined);
  const limited = all.filter((values) => !common.includes(values));
  for (const [first] of limited) requireScope(first!, common.flat());
  const hasSwept = limited.some(([first]) => first!.isSwept);
  const limitedTo = (shared: readonly VariedValue[]) =>
    limited.filter(([first]) => shared.some(({ text }) => text === first!.scope));
  requireFew(sizeOfProduct(common));
  const products = productOf(common);
  requireFew(products.reduce((sum, shared) => sum + sizeOfProduct(limitedTo(shared)), 0));
  const variants = products.flatMap((shared) => {
    return productOf(limitedTo(shared)).map((more): Variant => {
      const label = describe(more.filter(({ isSwept }) => isSwept)) || '-';
      return {
        overrides: requireDistinct([...shared, ...more]),
        values: [...shared.map(({ text }) => text), ...(hasSwept ? [label] : [])],
      };
    });
  });
  const names = [...common.map(([first]) => first!.name), ...(hasSwept ? [LIMITED_COLUMN] : [])];
  const settings = names.map((name, index) => {
    return { name, index, values: [...new Set(variants.map(({ values }) => values[index]!))] };
  });
  const single = limited.flat().filter(({ isSwept }) => !isSwept);
  const fixed = [...new Set(single.map(({ scope }) => scope))].map(
    (scope) => `${scope!} has ${describe(single.filter((value) => value.scope === scope))}`,
  );
  return { variants, settings, fixed };
}

function valuesOf({ name: given, texts }: VariedSetting): VariedValue[] {
  const bad = texts.find((text, i) => text === '' || texts.indexOf(text) < i);
  if (texts.length === 0) throw new InputError(`--vary ${given}`, 'the list is empty');
  if (bad === '') throw new InputError(`--vary ${given}`, 'the list contains an empty value');
  if (bad !== undefined) throw new InputError(`--vary ${given}`, `${bad} is given twice`);
  const [, scope, name = given] = /^(.+):([^:]+)$/s.exec(given) ?? [];
  const path = parsePath(name);
  const isSwept = scope !== undefined && texts.length > 1;
  return texts.map((text) => ({ name, scope, isSwept, path, text }));
}

function requireScope({ name, scope }: VariedValue, common: readonly VariedValue[]): void {
  if (common.some(({ text }) => text === scope)) return;
  const problem = `no setting without a prefix has the value ${scope!}; add it to one, or remove the prefix`;
  throw new InputError(`--vary ${scope!}:${name}`, problem);
}

function requireDistinct(values: VariedValue[]): VariedValue[] {
  const twice = values.find(({ name }, i) => values.findIndex((each) => each.name === name) < i);
  if (twice !== undefined) throw new InputError(`--vary ${twice.name}`, 'given more than once');
  return values;
}

function requireFew(combinations: number): void {
  if (combinations <= COMBINATIONS_MAX) return;
  const problem = `${combinations} combinations of settings exceed the limit of ${COMBINATIONS_MAX}; use fewer values`;
  throw new InputError('--vary', problem);
}

function sizeOfProduct(lists: readonly (readonly unknown[])[]): number {
  return lists.reduce((size, { length }) => size * length, 1);
}

function productOf<T>(lists: readonly (readonly T[])[]): T[][] {
  return lists.reduce<T[][]>(
    (made, list) => made.flatMap((some) => list.map((item) => [...some, item])),
    [[]],
  );
}

function describe(values: readonly VariedValue[]): string {
  return values.map((value) => `${keyOf(value)}=${value.text}`).join(' ');
}

/** Returns the last part of a setting's path. */
export function keyOf({ name }: { readonly name: string }): string {
  return name.slice(name.lastIndexOf('.') + 1);
}
