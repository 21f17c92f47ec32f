/** Zod schemas for maps and lists, with readable error messages. */

import * as z from 'zod';
// Imported directly: using `z.core` would pull all of zod's locales into the browser bundle.
import { _check as checkThat } from 'zod/v4/core';
import { keyAnnotations, LITERAL_DEFAULT } from './scalar';
import { truncateInput, quoteInput } from '../../../common/input-error';
import { nearestWord } from '../../../common/nearest-word';
import { isLeaf, type Tree } from './tree';

export { LITERAL_DEFAULT };

type Default = string | number | boolean;

/** A group of mutually exclusive keys. */
export interface ExclusiveKeys {
  /** The noun that error messages use for these keys, such as `action`. */
  readonly what: string;
  readonly keys: readonly string[];
  /** 1 if a key of the group is required, 0 if the group is optional. */
  readonly atLeast: 0 | 1;
}

const UNKNOWN = 'unrecognized_keys';
/** An empty value is usually a mistake in indentation or an unset variable of a template. */
const NO_VALUE = 'has no value: give it one, or remove the key';

type Fields = Readonly<Record<string, z.ZodType>>;
type Optional<F extends Fields> = { [K in keyof F]: z.ZodOptional<F[K]> };

/** Returns the error message for an unknown key of a map. */
type UnknownKeyFormatter = (
  key: string,
  given: Readonly<Record<string, Tree>>,
  known: string[],
) => string;

/**
 * Returns the schema of a map with required keys, optional keys and groups of mutually exclusive
 * keys. Other keys are rejected.
 * @param unknown replaces the default "did you mean" message for unknown keys
 */
export function map<R extends Fields, O extends Fields>(
  required: R,
  optional: O,
  groups: readonly ExclusiveKeys[] = [],
  unknown: UnknownKeyFormatter = (key, input, known) =>
    describeUnknownKey(key, known, findMissingGroup(input, groups)),
) {
  const may = Object.entries(optional).map(([key, field]) => [key, field.optional()]);
  const shape = { ...required, ...(Object.fromEntries(may) as Optional<O>) };
  const known = Object.keys(shape);
  const schema = z.strictObject(shape, {
    error: (issue) => {
      if (issue.code === 'invalid_type') {
        if (known.length === 0) return 'takes no parameters';
        const prefix = issue.input === undefined ? 'is missing: ' : '';
        return `${prefix}expected a map with the keys ${known.join(', ')}`;
      }
      // The message has one line per unknown key, which `problemsOf` splits into separate problems.
      const given = issue.input as Readonly<Record<string, Tree>>;
      return issue.keys.map((key) => unknown(key, given, known)).join('\n');
    },
  });
  // Check for empty values, and the groups of mutually exclusive keys. This runs even if other
  // checks have failed, so that all errors are reported at once.
  const check = checkThat<Readonly<Record<string, unknown>> | undefined>(
    ({ value, issues }) => {
      if (value === undefined || issues.some(isNotMapIssue)) return;
      for (const key of Object.keys(value)) {
        if (value[key] === undefined && Object.hasOwn(optional, key))
          issues.push({ code: 'custom', input: value, path: [key], message: NO_VALUE });
      }
      const hasUnknown = issues.some(
        ({ code, path }) => code === UNKNOWN && (path ?? []).length === 0,
      );
      for (const { what, keys, atLeast } of groups) {
        const found = keys.filter((key) => key in value);
        if (found.length > 1) {
          const message = `has ${found.join(' and ')}, but only one ${what} is allowed`;
          const params = { mend: { spare: found.at(-1) } };
          issues.push({ code: 'custom', input: value, message, params });
        }
        // Report a missing key only if the map has no unknown key. An unknown key is probably a
        // misspelling of the missing one, and is already reported.
        if (found.length < atLeast && !hasUnknown) {
          const message = `has no ${what}: add one of ${keys.join(', ')}`;
          const params = { mend: { lacks: keys[0] } };
          issues.push({ code: 'custom', input: value, message, params });
        }
      }
    },
    { when: () => true },
  );
  return schema.check(check).meta(exclusive(groups));
}

/** Whether a zod issue says that the value is not a map. */
function isNotMapIssue({ code, path = [] }: z.core.$ZodRawIssue): boolean {
  return code === 'invalid_type' && path.length === 0;
}

/**
 * Finds the groups of mutually exclusive keys that require one key but have none in `input`, and
 * returns the last such group.
 */
export function findMissingGroup(
  input: object,
  groups: readonly ExclusiveKeys[],
): ExclusiveKeys | undefined {
  const given = Object.keys(input);
  return groups.findLast(
    ({ keys, atLeast }) => atLeast === 1 && !keys.some((k) => given.includes(k)),
  );
}

/**
 * Returns the error message for an unknown key, with a suggestion or the list of valid keys.
 * @param group the group that the key was probably meant to belong to
 */
export function describeUnknownKey(
  key: string,
  known: readonly string[],
  group?: ExclusiveKeys,
): string {
  const { what, keys } = group ?? { what: 'key', keys: known };
  const suggestion = nearestWord(key, keys) ?? nearestWord(key, known);
  const hint =
    suggestion === undefined ? `expected one of ${keys.join(', ')}` : `did you mean ${suggestion}?`;
  return `unknown ${what} ${quoteInput(key)}, ${hint}`;
}

/** Expresses groups of mutually exclusive keys as JSON Schema constraints, for editors. */
function exclusive(groups: readonly ExclusiveKeys[]): Record<string, unknown> {
  const rules = groups.map(({ keys, atLeast }) => {
    const each = keys.map((key) => ({ required: [key] }));
    return { oneOf: atLeast === 1 ? each : [...each, { not: { anyOf: each } }] };
  });
  return rules.length === 0 ? {} : { allOf: rules };
}

export function list<S extends z.ZodType>(item: S) {
  return z.array(item, { error: ({ input }) => `expected a list${suggestList(item, input)}` });
}

/** Suggests the list of a scalar's words, unless that list would be rejected too. */
function suggestList(item: z.ZodType, input: unknown): string {
  if (!isLeaf(input)) return '';
  const words = input().split(/,? +/);
  const isValid = words.every((word) => item.safeParse(Object.assign(() => word, input)).success);
  return isValid ? `, such as [${truncateInput(words.join(', '))}]` : '';
}

/** Attaches a description and a documented default to a schema. */
export function withDescription<S extends z.ZodType>(
  schema: S,
  description: string,
  given?: Default,
): S {
  return schema.meta({
    ...schema.meta(),
    ...keyAnnotations(description, given === undefined ? {} : { default: given }),
  });
}
