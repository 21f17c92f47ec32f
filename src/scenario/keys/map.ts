/** The container value kinds: maps and lists. */

import * as z from 'zod';
import type { Path } from '../yaml/tree';
import { described, list as listSchema, map as mapSchema, type OneOf } from '../yaml/fields';
import type { Setting } from '../yaml/setting';
import {
  type About,
  type InWords,
  type Key,
  type Kind,
  type MapForm,
  type SingleForm,
  nameOf,
  unlessGiven,
} from './kind';
import { description } from './single';

export type Keys = Readonly<Record<string, Kind>>;

type ReadOf<K extends Kind> = z.output<K['schema']>;

/** The parsed form of a map with required keys `R` and optional keys `O`. */
type ReadMap<R extends Keys, O extends Keys> = {
  readonly [K in keyof R]: ReadOf<R[K]>;
} & { readonly [K in keyof O]?: ReadOf<O[K]> | undefined };

type Values = Readonly<Record<string, unknown>>;

export function map<R extends Keys, O extends Keys>(
  is: string,
  required: R,
  optional: O,
  about: About = {},
  groups: readonly OneOf[] = [],
): Kind<ReadMap<R, O>, object> {
  const keys = [...keysOf(required, true), ...keysOf(optional, false)];
  const schema = mapSchema(schemasOf(required), schemasOf(optional), groups);
  return {
    is,
    about,
    form: { keys },
    schema: schema.meta({ ...schema.meta(), ...description(is, about) }) as unknown as z.ZodType<
      ReadMap<R, O>
    >,
    build: (found, setting, path) => buildKeys(keys, found, setting, path),
    byDefault: () => undefined,
    write: (built, inWords) => writeKeys(keys, built, inWords),
  };
}

/** A map that also accepts one key's value as a shorthand: `5%` for `{ probability: 5% }`. */
export function inShort<Short, Read extends object, Built>(
  short: Kind<Short>,
  under: keyof Read & string,
  full: Kind<Read, Built>,
): Kind<Short | Read, Built> {
  const { is, about, form } = full;
  return {
    ...full,
    form: { ...(form as MapForm), short: (short.form as SingleForm).type, under },
    schema: described(z.union([short.schema, full.schema]), is, unlessGiven(about)),
    build: (found, setting, path) =>
      full.build((isShort(found) ? { [under]: found } : found) as Read, setting, path),
  };
}

/** True if a parsed value is a scalar or a list rather than a map. */
export function isShort(found: unknown): boolean {
  return typeof found !== 'object' || Array.isArray(found) || (found !== null && 'path' in found);
}

export function list<Read, Built>(
  is: string,
  item: Kind<Read, Built>,
  about: About = {},
): Kind<readonly Read[], readonly Built[]> {
  return {
    is,
    about,
    form: { item },
    schema: described(listSchema(item.schema), is, unlessGiven(about)),
    build: (found, setting, path) =>
      found.map((each, i) => item.build(each, setting, [...path, i])),
    byDefault: () => undefined,
    write: (built, inWords) => built.map((each) => item.write(each, inWords)),
  };
}

/** A two-element list `[from, to]`. */
export function pair<Read, Built>(is: string, item: Kind<Read, Built>, what: string) {
  const all = list(is, item);
  const error = `needs two ${what}: [from, to]`;
  return {
    ...all,
    form: { item, isPair: true as const },
    schema: described(listSchema(item.schema).length(2, { error }), is),
  };
}

/** Builds the `Scenario` fields for a map's keys, filling in defaults. */
export function buildKeys(
  keys: readonly Key[],
  found: Values,
  setting: Setting,
  path: Path,
): object {
  const built = keys.flatMap((key) => {
    const { name, kind } = key;
    const called = nameOf(key);
    const value = found[name];
    const place = [...path, name];
    const made =
      value === undefined ? kind.byDefault(setting, place) : kind.build(value, setting, place);
    return called === undefined || made === undefined ? [] : [[called, made] as const];
  });
  return Object.fromEntries(built);
}

/** The inverse of `buildKeys`. */
export function writeKeys(keys: readonly Key[], built: object, inWords: InWords): object {
  const values = built as Values;
  const written = keys.flatMap((key) => {
    const value = values[nameOf(key) ?? ''];
    return value === undefined ? [] : [[key.name, key.kind.write(value, inWords)] as const];
  });
  return Object.fromEntries(written);
}

export function keysOf(keys: Keys, isRequired: boolean): Key[] {
  return Object.entries(keys).map(([name, kind]) => ({ name, kind, isRequired }));
}

export function schemasOf<K extends Keys>(keys: K): { readonly [N in keyof K]: K[N]['schema'] } {
  const schemas = Object.entries(keys).map(([key, { schema }]) => [key, schema] as const);
  return Object.fromEntries(schemas) as { readonly [N in keyof K]: K[N]['schema'] };
}
