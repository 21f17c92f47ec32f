/** Declarations for the container types of scenario files: maps and lists. */

import * as z from 'zod';
import type { Path } from './tree';
import {
  withDescription,
  list as listSchema,
  map as mapSchema,
  type ExclusiveKeys,
} from './zod-containers';
import type { BuildContext } from './build-context';
import {
  type KeyOptions,
  type TickFormatter,
  type MapKey,
  type ValueKind,
  type MapForm,
  type ScalarForm,
  fieldNameOf,
  documentedDefault,
} from './value-kind';
import { keyAnnotations } from './scalar';
import { text } from './scalar-kinds';

export type KeyKinds = Readonly<Record<string, ValueKind>>;

type ReadOf<K extends ValueKind> = z.output<K['schema']>;

/** The parsed form of a map with required keys `R` and optional keys `O`. */
type ReadMap<R extends KeyKinds, O extends KeyKinds> = {
  readonly [K in keyof R]: ReadOf<R[K]>;
} & { readonly [K in keyof O]?: ReadOf<O[K]> | undefined };

type Strings = Readonly<Record<string, string>>;
type Values = Readonly<Record<string, unknown>>;

export function map<R extends KeyKinds, O extends KeyKinds>(
  description: string,
  required: R,
  optional: O,
  about: KeyOptions = {},
  groups: readonly ExclusiveKeys[] = [],
): ValueKind<ReadMap<R, O>, object> {
  const keys = [...keysOf(required, true), ...keysOf(optional, false)];
  const schema = mapSchema(schemasOf(required), schemasOf(optional), groups);
  return {
    description,
    about,
    form: { keys },
    schema: schema.meta({
      ...schema.meta(),
      ...keyAnnotations(description, about),
    }) as unknown as z.ZodType<ReadMap<R, O>>,
    build: (found, setting, path) => buildKeys(keys, found, setting, path),
    byDefault: () => undefined,
    write: (built, inWords) => writeKeys(keys, built, inWords),
  };
}

/**
 * Extends a map type so that a single value can stand for the whole map, such as `5%` for `{
 * probability: 5% }`.
 */
export function withShorthand<Short, Read extends object, Built>(
  short: ValueKind<Short>,
  shorthandKey: keyof Read & string,
  full: ValueKind<Read, Built>,
): ValueKind<Short | Read, Built> {
  const { description, about, form } = full;
  return {
    ...full,
    form: { ...(form as MapForm), shorthandType: (short.form as ScalarForm).type, shorthandKey },
    schema: withDescription(
      z.union([short.schema, full.schema]),
      description,
      documentedDefault(about),
    ),
    build: (found, setting, path) =>
      full.build((isShorthand(found) ? { [shorthandKey]: found } : found) as Read, setting, path),
  };
}

/** True if a parsed value is a scalar or a list rather than a map. */
export function isShorthand(found: unknown): boolean {
  return typeof found !== 'object' || Array.isArray(found) || (found !== null && 'path' in found);
}

export function list<Read, Built>(
  description: string,
  item: ValueKind<Read, Built>,
  about: KeyOptions = {},
): ValueKind<readonly Read[], readonly Built[]> {
  return {
    description,
    about,
    form: { item },
    schema: withDescription(listSchema(item.schema), description, documentedDefault(about)),
    build: (found, setting, path) =>
      found.map((each, i) => item.build(each, setting, [...path, i])),
    byDefault: () => undefined,
    write: (built, inWords) => built.map((each) => item.write(each, inWords)),
  };
}

/** Declares a map from arbitrary names to strings. */
export function dictionary(description: string): ValueKind<Strings, Strings> {
  const error = 'expected a map of names and values, such as { PORT: 80 }';
  return {
    description,
    about: {},
    form: { type: 'Readonly<Record<string, string | number | boolean>>', shape: 'table(text)' },
    schema: withDescription(z.record(z.string(), text('A value.').schema, { error }), description),
    build: (found) => found,
    byDefault: () => undefined,
    write: (built) => built,
  };
}

/** Declares a value that is a two-element list `[from, to]`. */
export function pair<Read, Built>(description: string, item: ValueKind<Read, Built>, what: string) {
  const all = list(description, item);
  const error = `needs two ${what}: [from, to]`;
  return {
    ...all,
    form: { item, isPair: true as const },
    schema: withDescription(listSchema(item.schema).length(2, { error }), description),
  };
}

/**
 * Converts the values of a parsed map to `Scenario` fields, filling in defaults for omitted keys.
 */
export function buildKeys(
  keys: readonly MapKey[],
  found: Values,
  setting: BuildContext,
  path: Path,
): object {
  const built = keys.flatMap((key) => {
    const { name, kind } = key;
    const called = fieldNameOf(key);
    const value = found[name];
    const place = [...path, name];
    const made =
      value === undefined ? kind.byDefault(setting, place) : kind.build(value, setting, place);
    return called === undefined || made === undefined ? [] : [[called, made] as const];
  });
  return Object.fromEntries(built);
}

/** Converts `Scenario` fields back to the keys of a scenario file; the inverse of `buildKeys`. */
export function writeKeys(keys: readonly MapKey[], built: object, inWords: TickFormatter): object {
  const values = built as Values;
  const written = keys.flatMap((key) => {
    const value = values[fieldNameOf(key) ?? ''];
    return value === undefined ? [] : [[key.name, key.kind.write(value, inWords)] as const];
  });
  return Object.fromEntries(written);
}

export function keysOf(keys: KeyKinds, isRequired: boolean): MapKey[] {
  return Object.entries(keys).map(([name, kind]) => ({ name, kind, isRequired }));
}

export function schemasOf<K extends KeyKinds>(
  keys: K,
): { readonly [N in keyof K]: K[N]['schema'] } {
  const schemas = Object.entries(keys).map(([key, { schema }]) => [key, schema] as const);
  return Object.fromEntries(schemas) as { readonly [N in keyof K]: K[N]['schema'] };
}
