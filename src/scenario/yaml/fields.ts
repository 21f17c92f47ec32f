/** Schemas of maps and lists in scenario files. */

import * as z from 'zod';
// By its own path: a bundle for browsers would have all of `z.core`, with its many languages.
import { _check as checkThat } from 'zod/v4/core';
import { description, LITERAL_DEFAULT } from '../keys/single';
import { shortened, shown } from '../input-error';
import { nearestWord } from '../nearest-word';
import { isLeaf, type Tree } from './tree';

export { LITERAL_DEFAULT };

type Default = string | number | boolean;

/** What a map must have one of. */
export interface OneOf {
  /** What the keys are: `action`. */
  readonly what: string;
  readonly keys: readonly string[];
  /** One of them, or one at most. */
  readonly atLeast: 0 | 1;
}

const UNKNOWN = 'unrecognized_keys';

type Fields = Readonly<Record<string, z.ZodType>>;
type Optional<F extends Fields> = { [K in keyof F]: z.ZodOptional<F[K]> };

/** What is said of an unknown key of a map. */
type Unknown = (key: string, given: Readonly<Record<string, Tree>>, known: string[]) => string;

/**
 * A map of keys that must be there and keys that may, with one of each of the groups.
 * @param unknown what is said of other keys, where there is more to say than the nearest word
 */
export function map<R extends Fields, O extends Fields>(
  required: R,
  optional: O,
  groups: readonly OneOf[] = [],
  unknown: Unknown = (key, input, known) => unknownKey(key, known, missing(input, groups)),
) {
  const may = Object.entries(optional).map(([key, field]) => [key, field.optional()]);
  const shape = { ...required, ...(Object.fromEntries(may) as Optional<O>) };
  const known = Object.keys(shape);
  const schema = z.strictObject(shape, {
    error: (issue) => {
      if (issue.code === 'invalid_type') {
        const needed = issue.input === undefined ? 'is missing: it has' : 'needs';
        return known.length === 0 ? 'has no parameters' : `${needed} keys, of ${known.join(', ')}`;
      }
      // A line for each of them.
      const given = issue.input as Readonly<Record<string, Tree>>;
      return issue.keys.map((key) => unknown(key, given, known)).join('\n');
    },
  });
  // Even where other things are wrong: all problems are told at once.
  const check = checkThat<object | undefined>(
    ({ value, issues }) => {
      if (value === undefined || issues.some(isNoMap)) return;
      const hasUnknown = issues.some(
        ({ code, path }) => code === UNKNOWN && (path ?? []).length === 0,
      );
      for (const { what, keys, atLeast } of groups) {
        const found = keys.filter((key) => key in value);
        if (found.length > 1) {
          const message = `has ${found.join(' and ')}: one ${what} only`;
          const params = { mend: { spare: found.at(-1) } };
          issues.push({ code: 'custom', input: value, message, params });
        }
        // An unknown word is likely to be what is missing.
        if (found.length < atLeast && !hasUnknown) {
          const message = `has no ${what}: one of ${keys.join(', ')}`;
          const params = { mend: { lacks: keys[0] } };
          issues.push({ code: 'custom', input: value, message, params });
        }
      }
    },
    { when: () => true },
  );
  return schema.check(check).meta(exclusive(groups));
}

/** Whether it is about the map itself, which is none. */
function isNoMap({ code, path = [] }: z.core.$ZodRawIssue): boolean {
  return code === 'invalid_type' && path.length === 0;
}

/** The last group of which a map has none. */
function missing(input: object, groups: readonly OneOf[]): OneOf | undefined {
  const given = Object.keys(input);
  return groups.findLast(
    ({ keys, atLeast }) => atLeast === 1 && !keys.some((k) => given.includes(k)),
  );
}

/** @param group what the key is likely to be one of */
export function unknownKey(key: string, known: readonly string[], group?: OneOf): string {
  const { what, keys } = group ?? { what: 'key', keys: known };
  const meant = nearestWord(key, keys) ?? nearestWord(key, known);
  const hint = meant === undefined ? `known are ${keys.join(', ')}` : `did you mean ${meant}?`;
  return `unknown ${what} ${shown(key)}, ${hint}`;
}

/** For editors. */
function exclusive(groups: readonly OneOf[]): Record<string, unknown> {
  const rules = groups.map(({ keys, atLeast }) => {
    const each = keys.map((key) => ({ required: [key] }));
    return { oneOf: atLeast === 1 ? each : [...each, { not: { anyOf: each } }] };
  });
  return rules.length === 0 ? {} : { allOf: rules };
}

export function list<S extends z.ZodType>(item: S) {
  return z.array(item, {
    error: ({ input }) =>
      isLeaf(input) ? `needs a list: [${shortened(input())}]` : 'needs a list',
  });
}

/** What a list or a map is, for editors and the documentation. */
export function described<S extends z.ZodType>(schema: S, is: string, given?: Default): S {
  return schema.meta({
    ...schema.meta(),
    ...description(is, given === undefined ? {} : { default: given }),
  });
}
