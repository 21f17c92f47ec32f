/**
 * Each key of a scenario file is declared once, as a `ValueKind`: how to parse its value, convert
 * it to a `Scenario` field and write it back. `make schema` generates the input types, validators,
 * JSON Schema and reference page from these declarations, and the compiler checks the result
 * against the simulator's option types.
 */

import type * as z from 'zod';
import type { Path } from '../yaml/tree';
import type { Setting } from '../yaml/setting';

/** A scalar as written in a file. Quantities with units are strings. */
export type Written = string | number | boolean;

export interface About {
  /**
   * Name of the `Scenario` field if it differs from the key, or false if there is no such field.
   */
  readonly becomes?: string | false;
  /** Default that the file reader fills in. */
  readonly default?: Written;
  /** Documents a default that is filled in elsewhere, usually by `cluster()`. */
  readonly usually?: Written;
  /** Documents the behavior when the key is omitted and the `Scenario` field stays unset. */
  readonly without?: Written;
}

/** Formats a number of ticks for a file, such as `15s`. */
export type InWords = (ticks: number) => string;

/** The structure of a value (scalar, map or list), from which its types are generated. */
export type Form = SingleForm | MapForm | { readonly item: Kind; readonly isPair?: true };

export interface SingleForm {
  /** Source text of the input type, such as `Duration`. */
  readonly type: string;
  /** Source text of the validator for saved scenarios, such as `natural`. */
  readonly shape: string;
}

export interface MapForm {
  readonly keys: readonly Key[];
  /** Input type of a shorthand that may replace the map. */
  readonly short?: string;
  /** The key that the shorthand sets, if any. */
  readonly under?: string;
  /** Input type that the map's own keys are intersected with. */
  readonly among?: string;
}

export interface Key {
  readonly name: string;
  readonly kind: Kind;
  readonly isRequired: boolean;
}

/** Converts between a value in a file (`Read`) and a field of a `Scenario` (`Built`). */
export interface Kind<Read = unknown, Built = unknown> {
  /** One-line description for editors and the reference page. */
  readonly is: string;
  readonly about: About;
  readonly form: Form;
  /** Parses text into quantities, leaving ranges unresolved. Also the source of the JSON Schema. */
  readonly schema: z.ZodType<Read>;
  /** Converts a parsed value to its `Scenario` form: rescales times to ticks and samples ranges. */
  build(found: Read, setting: Setting, path: Path): Built;
  /** Returns the value of an omitted key, or undefined if the key has no `default`. */
  byDefault(setting: Setting, path: Path): Built | undefined;
  /** The inverse of `build`. */
  write(built: Built, inWords: InWords): unknown;
}

/** Returns the default to show in editors and the reference page. */
export function unlessGiven(about: About): Written | undefined {
  const given = about.default ?? about.usually ?? about.without;
  // An empty string is not worth documenting.
  return given === '' ? undefined : given;
}

/** Returns the name of the key's `Scenario` field, or undefined if it has none. */
export function nameOf({ name, kind }: Key): string | undefined {
  const { becomes = name } = kind.about;
  return becomes === false ? undefined : becomes;
}
