/** Finds the settings that differ between the variants of a comparison without being varied. */

import { groups } from 'd3-array';
import { wordsOf, wrapWords } from '../common/word-wrap';
import { SHORT_FORMS } from '../scenario/formats/yaml/overrides';
import type { Scenario } from '../scenario/model/scenario';
import { type EffectiveSettings, resolvedSettings, writtenSettings } from './effective-settings';
import { keyOf, type Variant, type Variants } from './variants';

export interface DerivedSetting {
  readonly name: string;
  /** Its value in each variant; undefined if the variant sets it, or has no such setting. */
  readonly values: readonly (string | undefined)[];
  /** The seed that has these values, if other seeds have others. */
  readonly seed?: string;
}

/** The keys that decide which other keys their section has. */
const SELECTORS = ['protocol', 'kind', 'distribution'];

/** @param scenarios the scenario of each variant, for one seed */
export function findDerivedSettings(
  variants: readonly Variant[],
  scenarios: readonly Scenario[],
): DerivedSetting[] {
  const resolved = scenarios.map(resolvedSettings);
  const all = scenarios.map((each, i) => new Map([...writtenSettings(each), ...resolved[i]!]));
  return [...new Set(all.flatMap((settings) => [...settings.keys()]))].flatMap((name) => {
    const actual = valuesOf(name, all);
    if (new Set(actual).size === 1) return [];
    const given = variants.map((variant) => textFor(name, variant));
    const ambiguous = new Set(
      groups(
        [...actual.keys()],
        (i) => given[i],
        (i) => actual[i],
      ).flatMap(([text, { length }]) => (length > 1 ? [text] : [])),
    );
    // A varied value may stand for one that the table does not show, as `auto` or `zones: 2` does.
    const isMasked = (i: number) =>
      given[i] !== undefined && (resolved[i]!.has(name) || ambiguous.has(given[i]));
    const values = actual.map((value, i) =>
      given[i] === undefined || isMasked(i) ? value : undefined,
    );
    const compared = values.some((value, i) => value !== undefined && isMasked(i))
      ? actual
      : values;
    return new Set(compared.filter((value) => value !== undefined)).size > 1
      ? [{ name, values }]
      : [];
  });
}

/** Returns the varied values that set a key, or undefined if there is none. */
function textFor(key: string, { overrides }: Variant): string | undefined {
  const isWithin = (inner: string, outer: string) =>
    inner.startsWith(outer) && /^([.[]|$)/.test(inner.slice(outer.length));
  const setting = overrides.filter(({ name }) => {
    const short = SHORT_FORMS.get(name);
    return isWithin(key, short === undefined ? name : `${name}.${short}`) || isWithin(name, key);
  });
  return setting.length === 0 ? undefined : setting.map(({ text }) => text).join();
}

/** A key counts as unset only where it could be set, so not in a section of another kind. */
function valuesOf(name: string, all: readonly EffectiveSettings[]): (string | undefined)[] {
  if (all.every((settings) => settings.has(name))) return all.map((settings) => settings.get(name));
  const section = name.slice(0, name.lastIndexOf('.') + 1);
  const kinds = all.map((settings) => {
    if (![...settings.keys()].some((key) => key.startsWith(section))) return undefined;
    return SELECTORS.map((key) => settings.get(section + key)).join();
  });
  const withKey = new Set(kinds.filter((_, i) => all[i]!.has(name)));
  return all.map(
    (settings, i) => settings.get(name) ?? (withKey.has(kinds[i]) ? 'unset' : undefined),
  );
}

/** Lists the values of the derived settings under the varied settings that decide them. */
export function formatDerivedSettings(
  derived: readonly DerivedSetting[],
  { variants, settings }: Variants,
  columns: number,
): string[] {
  const causesOf = ({ name, values }: DerivedSetting) => {
    // A variant that sets the key itself must not share its label with one that derives it.
    const known = variants
      .map((variant, i) => ({ variant, value: values[i] }))
      .filter(({ variant, value }) => value !== undefined || textFor(name, variant) !== undefined);
    const decides = (some: typeof settings) =>
      groups(known, ({ variant }) => labelOf(variant, some)).every(([, same]) =>
        same.every(({ value }) => value === same[0]!.value),
      );
    return settings.reduceRight((needed, setting) => {
      const others = needed.filter((each) => each !== setting);
      return others.length > 0 && decides(others) ? others : needed;
    }, settings);
  };
  const labelOf = ({ values }: Variant, some: typeof settings) =>
    some.map(({ index }) => values[index]!).join(', ');
  const headingOf = (setting: DerivedSetting) => {
    const causes = causesOf(setting).map(({ name }) => name);
    const seed = setting.seed === undefined ? '' : `, with seed ${setting.seed}`;
    return `Settings derived from ${causes.join(', ')}${seed}:`;
  };
  return groups(derived, headingOf).flatMap(([heading, same]) => {
    const deciding = causesOf(same[0]!);
    const rows = groups([...variants.keys()], (i) => labelOf(variants[i]!, deciding));
    const width = Math.max(...rows.map(([label]) => label.length));
    const indent = ' '.repeat(Math.min(width, columns / 4) + 4);
    const lines = rows.flatMap(([label, indexes]) => {
      const pairs = same.flatMap(({ name, values }) => {
        const value = indexes.map((i) => values[i]).find((each) => each !== undefined);
        return value === undefined ? [] : [[name, value] as const];
      });
      if (pairs.length === 0) return [];
      return wrapWords([`  ${label.padEnd(width)}  `, ...wordsOfPairs(pairs)], columns, { indent });
    });
    return [...wrapWords(wordsOf(heading), columns), ...lines];
  });
}

/** Writes the keys of a section as one map, so that a line never breaks inside a pair. */
function wordsOfPairs(pairs: readonly (readonly [name: string, value: string])[]): string[] {
  const sectionOf = (name: string) => name.slice(0, Math.max(0, name.lastIndexOf('.')));
  return groups(pairs, ([name]) => sectionOf(name)).flatMap(([section, some], i, { length }) => {
    const end = i < length - 1 ? ', ' : '';
    if (some.length === 1 && !some[0]![0].includes(' ')) return [`${some[0]!.join(': ')}${end}`];
    const words = some.map(([name, value], j) => {
      return `${keyOf({ name })}: ${value}${j < some.length - 1 ? ', ' : ` }${end}`}`;
    });
    return [`${section}: { `, ...words];
  });
}
