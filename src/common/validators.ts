/**
 * Composable validators for the structure of parsed JSON. They check types and limits and report
 * the path of an invalid value; rules that involve several values are checked elsewhere.
 */

import { type ErrorLocation, fieldAt } from './field-location';
import { InputError } from './input-error';
import { formatChoices } from './join-with-and';

/**
 * Validates one value. A missing value is passed as undefined.
 * @throws InputError if the value is invalid
 */
export type Validator = (value: unknown, place: ErrorLocation) => void;
/**
 * A validator for values of type `T`. The `of` field is never set; it exists so that the compiler
 * rejects a validator for a different type.
 */
export type ValidatorOf<T> = Validator & { readonly of?: (value: T) => T };
/** A validator for each field of `T`. */
export type FieldsOf<T> = { readonly [K in keyof Required<T>]: ValidatorOf<T[K]> };
type Fields = Readonly<Record<string, Validator>>;

const SHOWN_MAX = 40;
const INTEGER_MAX = 0x7fff_ffff;

export const text: ValidatorOf<string> = (value, place) => {
  if (typeof value !== 'string') reject(place, value, 'a string');
};

export const flag: ValidatorOf<boolean> = (value, place) => {
  if (typeof value !== 'boolean') reject(place, value, 'true or false');
};

export const number: ValidatorOf<number> = (value, place) => {
  if (!Number.isFinite(value)) reject(place, value, 'a number');
};

export function between(min: number, max: number): ValidatorOf<number> {
  return (value, place) => {
    const fits = typeof value === 'number' && value >= min && value <= max;
    if (!fits) reject(place, value, `a number from ${min} to ${max}`);
  };
}

export function whole(min: number, max = INTEGER_MAX): ValidatorOf<number> {
  return (value, place) => {
    const fits = Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
    if (!fits) reject(place, value, `an integer from ${min} to ${max}`);
  };
}

/** Validates a non-negative 31-bit integer, such as a tick or a node address. */
export const natural = whole(0);

/** Validates a non-negative safe integer, such as a number of events or bytes. */
export const count: ValidatorOf<number> = (value, place) => {
  if (!Number.isSafeInteger(value) || Number(value) < 0)
    reject(place, value, 'a non-negative integer');
};

/** The number of allowed values that an error lists, which keeps it to a few lines. */
const LISTED_MAX = 20;

function abridged(allowed: readonly unknown[]): readonly unknown[] {
  const more = allowed.length - LISTED_MAX;
  return more > 1 ? [...allowed.slice(0, LISTED_MAX), `${more} others`] : allowed;
}

export function oneOf<T extends string | number | boolean>(
  ...allowed: readonly T[]
): ValidatorOf<T> {
  return (value, place) => {
    if (!allowed.some((word) => word === value))
      reject(place, value, formatChoices(abridged(allowed)));
  };
}

export function optional<T>(shape: ValidatorOf<T>): ValidatorOf<T | undefined> {
  return (value, place) => {
    if (value !== undefined) shape(value, place);
  };
}

export function list<T>(shape: ValidatorOf<T>): ValidatorOf<readonly T[]> {
  return (value, place) => {
    if (!Array.isArray(value)) return reject(place, value, 'a list');
    for (const [i, each] of value.entries()) shape(each, fieldAt(place, i));
  };
}

export function pair<T>(shape: ValidatorOf<T>): ValidatorOf<readonly [T, T]> {
  return (value, place) => {
    list(shape)(value, place);
    if ((value as readonly T[]).length !== 2) reject(place, value, 'two values');
  };
}

/** Returns a validator for an object with arbitrary keys whose values all match `shape`. */
export function table(shape: Validator): Validator {
  return (value, place) => {
    for (const [name, each] of Object.entries(asObject(value, place))) {
      shape(each, child(place, name));
    }
  };
}

/** The published declarations must compile before TypeScript 5.4, which added this type. */
type NoInfer<T> = [T][T extends unknown ? 0 : never];

/** Returns a validator for an object that has the given fields and no others. */
export function object<T>(fields: FieldsOf<NoInfer<T>>): ValidatorOf<T> {
  const shapes = fields as Fields;
  return (value, place) => {
    const given = asObject(value, place);
    for (const name of Object.keys(given)) {
      if (Object.hasOwn(shapes, name)) continue;
      const allowed = abridged(Object.keys(shapes)).join(', ');
      throw new InputError(child(place, name), `unknown field, expected one of ${allowed}`);
    }
    for (const [name, shape] of Object.entries(shapes)) shape(given[name], child(place, name));
  };
}

/** Returns a validator that calls `choose` on each value to pick the validator to apply to it. */
export function dynamic(choose: (value: unknown, place: ErrorLocation) => Validator): Validator {
  return (value, place) => {
    choose(value, place)(value, place);
  };
}

/**
 * Returns the entry of `choices` whose key is also a field of `value`. Throws unless exactly one
 * key matches.
 */
export function selectByKey<T>(
  choices: Readonly<Record<string, T>>,
  value: unknown,
  place: ErrorLocation,
): T {
  const given = asObject(value, place);
  const [name, ...more] = Object.keys(choices).filter((each) => Object.hasOwn(given, each));
  if (name !== undefined && more.length === 0) return choices[name]!;
  const allowed = abridged(Object.keys(choices)).join(', ');
  throw new InputError(place, `needs exactly one of ${allowed}`);
}

/** Returns the entry of `choices` that is named by the discriminator field of `value`. */
export function selectByTag<T>(
  choices: Readonly<Record<string, T>>,
  field: string,
  value: unknown,
  place: ErrorLocation,
): T {
  const word = asObject(value, place)[field];
  oneOf(...Object.keys(choices))(word, child(place, field));
  return choices[word as string]!;
}

function asObject(value: unknown, place: ErrorLocation): Readonly<Record<string, unknown>> {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
    return value as Readonly<Record<string, unknown>>;
  }
  return reject(place, value, 'an object');
}

function child(place: ErrorLocation, name: string): ErrorLocation {
  return fieldAt(place, name.slice(0, SHOWN_MAX));
}

function reject(place: ErrorLocation, value: unknown, allowed: string): never {
  if (value === undefined) throw new InputError(place, `is missing: expected ${allowed}`);
  throw new InputError(place, `cannot be ${summarize(value)}: expected ${allowed}`);
}

/** Summarizes a value for an error message without serializing large or deep structures. */
function summarize(value: unknown): string {
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object' && value !== null) return 'an object';
  // JSON would print NaN and Infinity as null.
  if (typeof value === 'number') return String(value);
  const json = JSON.stringify(value);
  return json.length > SHOWN_MAX ? `${json.slice(0, SHOWN_MAX)}...` : json;
}

/** @throws InputError unless the value is an integer from `min` to `max` */
export function requireInteger(
  place: ErrorLocation,
  value: number,
  min: number,
  max: number,
): void {
  if (Number.isInteger(value) && value >= min && value <= max) return;
  throw new InputError(place, `cannot be ${value}: expected an integer from ${min} to ${max}`);
}
