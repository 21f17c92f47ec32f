/** The public field types, which can also check the values that plug-ins give them. */

import { suggestName } from '../../common/nearest-word';
import * as base from '../../host/base/fields';
import type { Field } from '../../host/base/fields';
import { utf8Length } from '../../host/base/utf8';
import { ALL_OPERATIONS } from '../../hash-table/messages/store-messages';
import { integerField, jsonField } from './value-fields';
import { storeOperationField } from './operation-field';

/** `T`, with every property that may be undefined made optional. */
export type WithOptional<T> = {
  readonly [K in keyof T as undefined extends T[K] ? never : K]: T[K];
} & { readonly [K in keyof T as undefined extends T[K] ? K : never]?: T[K] };

/** The fields that a declaration allows. Without `fields`, they may be any JSON values. */
export type FieldsOf<Declaration> = Declaration extends { readonly fields: infer Fields }
  ? WithOptional<{ [F in keyof Fields]: Fields[F] extends Field<infer T> ? T : never }>
  : // eslint-disable-next-line @typescript-eslint/no-explicit-any -- a first draft declares no types
    Readonly<Record<string, any>>;

/** A value that its field type does not allow. */
export interface FieldProblem {
  /** The value's position in its message, such as `.entries[2].term`. */
  readonly path: string;
  /** Completes a sentence whose subject is the field. */
  readonly text: string;
  /** Whether the value only exceeds its maximum, or is not declared at all. */
  readonly isDeliverable: boolean;
}

type Check = (value: unknown) => readonly FieldProblem[];

const NONE: readonly FieldProblem[] = [];

function checked<T>(field: Field<T>, check: Check): Field<T> {
  const withCheck = { check, ...field };
  return withCheck;
}

/** A field type that a plug-in implements itself accepts every value. */
export function checkOf(field: unknown): Check {
  if (typeof field !== 'object' || field === null)
    throw new TypeError(`expected a field type such as fields.text(100), not ${describe(field)}`);
  return (field as { readonly check?: Check }).check ?? (() => NONE);
}

export function describe(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 40));
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null) return String(value);
  return Array.isArray(value) ? 'a list' : 'an object';
}

function wrongType(value: unknown, expected: string): readonly FieldProblem[] {
  return [
    { path: '', text: `is ${describe(value)}, but must be ${expected}`, isDeliverable: false },
  ];
}

function atMost(size: number, max: number, unit = ''): readonly FieldProblem[] {
  if (size <= max) return NONE;
  const text = `${unit === '' ? 'is' : 'has'} ${size}${unit}, but its maximum is ${max}`;
  return [{ path: '', text, isDeliverable: true }];
}

function within(step: string, problems: readonly FieldProblem[]): FieldProblem[] {
  return problems.map((problem) => ({ ...problem, path: step + problem.path }));
}

function integerUpTo(max: number, expected = `an integer from 0 to ${max}`): Check {
  return (value) =>
    Number.isInteger(value) && Number(value) >= 0
      ? atMost(Number(value), max)
      : wrongType(value, expected);
}

/**
 * Returns a function that checks the fields of a message or struct.
 * @param tag a property that needs no declaration
 */
export function checkOfFields(
  declared: Readonly<Record<string, Field<unknown>>>,
  tag?: string,
): Check {
  const names = Object.keys(declared);
  const checks = Object.entries(declared).map(([name, field]) => ({ name, check: checkOf(field) }));
  return (value) => {
    if (typeof value !== 'object' || value === null) return wrongType(value, 'an object');
    let problems = NONE;
    for (const { name, check } of checks) {
      const found = check((value as Readonly<Record<string, unknown>>)[name]);
      if (found.length > 0) problems = [...problems, ...within(`.${name}`, found)];
    }
    let next = 0;
    for (const name in value) {
      // Fields usually come in the order of their declaration.
      if (name === tag || name === names[next++]) continue;
      if (names.includes(name) || !Object.hasOwn(value, name)) continue;
      const text = `is not a declared field, ${suggestName(name, names)}`;
      problems = [...problems, { path: `.${name}`, text, isDeliverable: true }];
    }
    return problems;
  };
}

const address = checked(base.address, integerUpTo(0x7fff_ffff, 'a node address'));
const counter = checked(
  base.counter,
  integerUpTo(Number.MAX_SAFE_INTEGER, 'a non-negative integer'),
);
const boolean = checked(base.flag, (value) =>
  typeof value === 'boolean' ? NONE : wrongType(value, 'true or false'),
);

const integer = checked(integerField, (value) =>
  Number.isSafeInteger(value) ? NONE : wrongType(value, 'an integer'),
);

const JSON_DEPTH_MAX = 100;

/** Rejects the values that would change if a real transport encoded them as JSON. */
function checkJson(value: unknown, depth = 0): readonly FieldProblem[] {
  if (value === null || value === undefined || Number.isFinite(value)) return NONE;
  if (typeof value === 'string' || typeof value === 'boolean') return NONE;
  if (depth === JSON_DEPTH_MAX) return wrongType(value, `at most ${depth} levels deep`);
  const isList = Array.isArray(value);
  if (!isList && Object.prototype.toString.call(value) !== '[object Object]')
    return wrongType(value, 'a JSON value, which excludes Map, Set, Date and Buffer');
  for (const key in value) {
    const found = checkJson((value as Readonly<Record<string, unknown>>)[key], depth + 1);
    if (found.length > 0) return within(isList ? `[${key}]` : `.${key}`, found);
  }
  return NONE;
}

const anyJson = checked(jsonField, checkJson);

function json<T = unknown>(): Field<T> {
  return anyJson as Field<T>;
}

function unsigned(max: number): Field<number> {
  return checked(base.unsigned(max), integerUpTo(max));
}

function oneOf<T extends string>(...words: readonly T[]): Field<T> {
  return checked(base.oneOf(...words), (value) =>
    words.includes(value as T) ? NONE : wrongType(value, `one of ${words.join(', ')}`),
  );
}

function text(maxBytes: number): Field<string> {
  return checked(base.text(maxBytes), (value) =>
    typeof value === 'string'
      ? atMost(utf8Length(value), maxBytes, ' bytes')
      : wrongType(value, 'a string'),
  );
}

function listOf<T>(item: Field<T>, maxItems: number): Field<readonly T[]> {
  const check = checkOf(item);
  return checked(base.listOf(item, maxItems), (value) => {
    if (!Array.isArray(value) && !(ArrayBuffer.isView(value) && 'length' in value))
      return wrongType(value, 'a list');
    const items = value as ArrayLike<unknown>;
    const problems = atMost(items.length, maxItems, ' items');
    // Report one item only, and prefer an error to a warning.
    let first = NONE;
    for (let i = 0; i < items.length; i++) {
      const found = check(items[i]);
      if (found.length === 0) continue;
      if (found.some(({ isDeliverable }) => !isDeliverable)) return within(`[${i}]`, found);
      if (first.length === 0) first = within(`[${i}]`, found);
    }
    return first.length === 0 ? problems : [...problems, ...first];
  });
}

function struct<T extends object>(members: {
  readonly [K in keyof T]: Field<T[K]>;
}): Field<WithOptional<T>> {
  const check = checkOfFields(members);
  return checked(base.struct(members) as Field<WithOptional<T>>, check);
}

function optional<T>(field: Field<T>): Field<T | undefined> {
  const check = checkOf(field);
  return checked(base.maybe(field), (value) => (value === undefined ? NONE : check(value)));
}

const anyText = text(0xffff);
const operation = checked(
  storeOperationField,
  checkOfFields({
    client: counter,
    request: counter,
    type: oneOf(...ALL_OPERATIONS),
    key: anyText,
    value: anyText,
    quorum: counter,
    ttlTicks: counter,
    expected: optional(anyText),
  }),
);

/**
 * Field types for declaring messages, events and disk records. Each type defines its encoded size
 * and its valid values. A value of the wrong type stops the run. In a message, a value that only
 * exceeds its maximum, or is not declared, causes a warning.
 *
 * ```ts
 * const beat = {
 *   fields: { incarnation: fields.unsigned(0x7fffffff), members: fields.listOf(fields.address, 1000) },
 * };
 * ```
 */
export const fields = {
  /** A node address. Takes 6 bytes. */
  address,
  /** An integer from 0 to 2^53 - 1. Takes 8 bytes. */
  counter,
  /** An integer from 0 to a given maximum of at most 2^32 - 1. Takes 1, 2 or 4 bytes. */
  unsigned,
  /** An integer from -(2^53 - 1) to 2^53 - 1. Takes 8 bytes. */
  integer,
  /** Any JSON value, or undefined, as in `fields.json<Entry[]>()`. Adds a 4-byte length prefix. */
  json,
  /** True or false. Takes 1 byte. */
  boolean,
  /** One of a fixed list of strings. Takes 1 byte. */
  oneOf,
  /** A UTF-8 string with a maximum length in bytes. Adds a 2-byte length prefix. */
  text,
  /** A list with a maximum number of items of one type. Adds a 2-byte length prefix. */
  listOf,
  /** An object with typed fields. */
  struct,
  /** A value of a given type, or undefined. Adds 1 byte. */
  optional,
  /** A client's operation, for a custom store to forward to its replicas. */
  operation,
} as const;
