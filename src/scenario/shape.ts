/**
 * What values read from a file must look like: a small language of shapes. A shape refuses what does
 * not fit it by its path; whether the values make sense together is for others to say.
 */

import { type ErrorLocation, fieldAt } from './field-location';
import { choiceOf, InputError } from './input-error';

/** @throws InputError for a value that does not fit, undefined where there is none */
export type Shape = (value: unknown, place: ErrorLocation) => void;
/** One that fits a T: to the compiler a shape of something else is another thing. */
export type ShapeOf<T> = Shape & { readonly of?: (value: T) => T };
/** A shape for every field of a T. */
export type FieldsOf<T> = { readonly [K in keyof Required<T>]: ShapeOf<T[K]> };
type Fields = Readonly<Record<string, Shape>>;

const SHOWN_MAX = 40;
const WHOLE_MAX = 0x7fff_ffff;

export const text: ShapeOf<string> = (value, place) => {
  if (typeof value !== 'string') refuse(place, value, 'text');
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
    if (!fits) refuse(place, value, `a whole number from ${min} to ${max}`);
  };
}

/** A whole number, 0 or more, that has 31 bits: a tick, a node, a count. */
export const natural = whole(0);

/** A whole number that is exact, 0 or more: a count of events or bytes. */
export const count: ShapeOf<number> = (value, place) => {
  if (!Number.isSafeInteger(value) || Number(value) < 0) refuse(place, value, 'a count');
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

/** A value for each of any number of names. */
export function table(shape: Shape): Shape {
  return (value, place) => {
    for (const [name, each] of Object.entries(asObject(value, place))) {
      shape(each, child(place, name));
    }
  };
}

/** Exactly these fields. */
export function object<T>(fields: FieldsOf<NoInfer<T>>): ShapeOf<T> {
  const shapes = fields as Fields;
  return (value, place) => {
    const given = asObject(value, place);
    for (const name of Object.keys(given)) {
      if (Object.hasOwn(shapes, name)) continue;
      const allowed = Object.keys(shapes).join(', ');
      throw new InputError(child(place, name), `there is no such field; there are ${allowed}`);
    }
    for (const [name, shape] of Object.entries(shapes)) shape(given[name], child(place, name));
  };
}

/** Whichever shape a value asks for. */
export function chosen(choose: (value: unknown, place: ErrorLocation) => Shape): Shape {
  return (value, place) => {
    choose(value, place)(value, place);
  };
}

/** What stands in a table under the only one of its names that a value has as a field. */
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

/** What stands in a table under the word in a value's field. */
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
  if (value === undefined) throw new InputError(place, `is missing: ${allowed}`);
  throw new InputError(place, `cannot be ${shown(value)}: ${allowed}`);
}

/** Never the whole of it, which may be large and deep. */
function shown(value: unknown): string {
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object' && value !== null) return 'an object';
  const json = JSON.stringify(value);
  return json.length > SHOWN_MAX ? `${json.slice(0, SHOWN_MAX)}...` : json;
}
