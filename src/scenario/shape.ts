/**
 * Composable validators for the structure of parsed JSON. They check types and limits and report
 * the path of an invalid value; rules that involve several values are checked elsewhere.
 */

import { type ErrorLocation, fieldAt } from './field-location';
import { choiceOf, InputError } from './input-error';

/** @throws InputError if the value is invalid. A missing value is passed as undefined. */
export type Shape = (value: unknown, place: ErrorLocation) => void;
/** A validator for type `T`. The phantom `of` field lets the compiler tell validators apart. */
export type ShapeOf<T> = Shape & { readonly of?: (value: T) => T };
/** A validator for each field of `T`. */
export type FieldsOf<T> = { readonly [K in keyof Required<T>]: ShapeOf<T[K]> };
type Fields = Readonly<Record<string, Shape>>;

const SHOWN_MAX = 40;
const WHOLE_MAX = 0x7fff_ffff;

export const text: ShapeOf<string> = (value, place) => {
  if (typeof value !== 'string') refuse(place, value, 'a string');
};

export const flag: ShapeOf<boolean> = (value, place) => {
  if (typeof value !== 'boolean') refuse(place, value, 'true or false');
};

export const number: ShapeOf<number> = (value, place) => {
  if (!Number.isFinite(value)) refuse(place, value, 'a number');
};

export function between(min: number, max: number): ShapeOf<number> {
  return (value, place) => {
    const fits = typeof value === 'number' && value >= min && value <= max;
    if (!fits) refuse(place, value, `a number from ${min} to ${max}`);
  };
}

export function whole(min: number, max = WHOLE_MAX): ShapeOf<number> {
  return (value, place) => {
    const fits = Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
    if (!fits) refuse(place, value, `an integer from ${min} to ${max}`);
  };
}

/** A non-negative 31-bit integer, such as a tick or a node address. */
export const natural = whole(0);

/** A non-negative safe integer, such as a number of events or bytes. */
export const count: ShapeOf<number> = (value, place) => {
  if (!Number.isSafeInteger(value) || Number(value) < 0)
    refuse(place, value, 'a non-negative integer');
};

export function oneOf<T extends string | number | boolean>(...allowed: readonly T[]): ShapeOf<T> {
  return (value, place) => {
    if (!allowed.some((word) => word === value)) refuse(place, value, choiceOf(allowed));
  };
}

export function optional<T>(shape: ShapeOf<T>): ShapeOf<T | undefined> {
  return (value, place) => {
    if (value !== undefined) shape(value, place);
  };
}

export function list<T>(shape: ShapeOf<T>): ShapeOf<readonly T[]> {
  return (value, place) => {
    if (!Array.isArray(value)) return refuse(place, value, 'a list');
    for (const [i, each] of value.entries()) shape(each, fieldAt(place, i));
  };
}

export function pair<T>(shape: ShapeOf<T>): ShapeOf<readonly [T, T]> {
  return (value, place) => {
    list(shape)(value, place);
    if ((value as readonly T[]).length !== 2) refuse(place, value, 'two values');
  };
}

/** An object with arbitrary keys whose values all match one validator. */
export function table(shape: Shape): Shape {
  return (value, place) => {
    for (const [name, each] of Object.entries(asObject(value, place))) {
      shape(each, child(place, name));
    }
  };
}

/** An object with these fields and no others. */
export function object<T>(fields: FieldsOf<NoInfer<T>>): ShapeOf<T> {
  const shapes = fields as Fields;
  return (value, place) => {
    const given = asObject(value, place);
    for (const name of Object.keys(given)) {
      if (Object.hasOwn(shapes, name)) continue;
      const allowed = Object.keys(shapes).join(', ');
      throw new InputError(child(place, name), `unknown field, expected one of ${allowed}`);
    }
    for (const [name, shape] of Object.entries(shapes)) shape(given[name], child(place, name));
  };
}

/** A validator that is selected by inspecting the value. */
export function chosen(choose: (value: unknown, place: ErrorLocation) => Shape): Shape {
  return (value, place) => {
    choose(value, place)(value, place);
  };
}

/** Returns the choice whose name is a field of the value. Exactly one name must match. */
export function onlyOf<T>(
  choices: Readonly<Record<string, T>>,
  value: unknown,
  place: ErrorLocation,
): T {
  const given = asObject(value, place);
  const [name, ...more] = Object.keys(choices).filter((each) => Object.hasOwn(given, each));
  if (name !== undefined && more.length === 0) return choices[name]!;
  const allowed = Object.keys(choices).join(', ');
  throw new InputError(place, `needs exactly one of ${allowed}`);
}

/** Returns the choice that the value's discriminator field names. */
export function wordOf<T>(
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
  return refuse(place, value, 'an object');
}

function child(place: ErrorLocation, name: string): ErrorLocation {
  return fieldAt(place, name.slice(0, SHOWN_MAX));
}

function refuse(place: ErrorLocation, value: unknown, allowed: string): never {
  if (value === undefined) throw new InputError(place, `is missing: expected ${allowed}`);
  throw new InputError(place, `cannot be ${shown(value)}: expected ${allowed}`);
}

/** Summarizes a value for an error message without serializing large or deep structures. */
function shown(value: unknown): string {
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object' && value !== null) return 'an object';
  const json = JSON.stringify(value);
  return json.length > SHOWN_MAX ? `${json.slice(0, SHOWN_MAX)}...` : json;
}
