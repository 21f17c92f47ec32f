/**
 * Each key of a scenario file is declared once, as a `ValueKind`: how to parse its value, convert
 * it to a `Scenario` field and write it back. `make schema` generates the input types, validators,
 * JSON Schema and reference page from these declarations, and the compiler checks the result
 * against the simulator's option types.
 */

import type * as z from 'zod';
import type { Path } from './tree';
import type { BuildContext } from './build-context';

/** A scalar as written in a file. Quantities with units are strings. */
export type ScalarValue = string | number | boolean;

export interface KeyOptions {
  /**
   * Name of the `Scenario` field if it differs from the key, or false if there is no such field.
   */
  readonly field?: string | false;
  /** Default that the file reader fills in. */
  readonly default?: ScalarValue;
  /** Documents a default that is filled in elsewhere, usually by `cluster()`. */
  readonly builderDefault?: ScalarValue;
  /** Documents the behavior when the key is omitted and the `Scenario` field stays unset. */
  readonly implicitDefault?: ScalarValue;
}

/** Formats a number of ticks for a file, such as `15s`. */
export type TickFormatter = (ticks: number) => string;

/** The structure of a value (scalar, map or list), from which its types are generated. */
export type ValueForm = ScalarForm | MapForm | { readonly item: ValueKind; readonly isPair?: true };

export interface ScalarForm {
  /** Source text of the input type, such as `Duration`. */
  readonly type: string;
  /** Source text of the validator for saved scenarios, such as `natural`. */
  readonly shape: string;
}

export interface MapForm {
  readonly keys: readonly MapKey[];
  /** Input type of a shorthand that may replace the map. */
  readonly shorthandType?: string;
  /** The key that the shorthand sets, if any. */
  readonly shorthandKey?: string;
  /** Input type that the map's own keys are intersected with. */
  readonly baseType?: string;
}

export interface MapKey {
  readonly name: string;
  readonly kind: ValueKind;
  readonly isRequired: boolean;
}

/** Converts between a value in a file (`Read`) and a field of a `Scenario` (`Built`). */
export interface ValueKind<Read = unknown, Built = unknown> {
  /** One-line description for editors and the reference page. */
  readonly description: string;
  readonly about: KeyOptions;
  readonly form: ValueForm;
  /** Parses text into quantities, leaving ranges unresolved. Also the source of the JSON Schema. */
  readonly schema: z.ZodType<Read>;
  /** Converts a parsed value to its `Scenario` form: rescales times to ticks and samples ranges. */
  build(found: Read, setting: BuildContext, path: Path): Built;
  /** Returns the value of an omitted key, or undefined if the key has no `default`. */
  byDefault(setting: BuildContext, path: Path): Built | undefined;
  /** Converts a `Scenario` field back to its scenario file form; the inverse of `build`. */
  write(built: Built, inWords: TickFormatter): unknown;
}

/** Returns the default to show in editors and the reference page. */
export function documentedDefault(about: KeyOptions): ScalarValue | undefined {
  const given = about.default ?? about.builderDefault ?? about.implicitDefault;
  // An empty string is not worth documenting.
  return given === '' ? undefined : given;
}

/** Returns the name of the key's `Scenario` field, or undefined if it has none. */
export function fieldNameOf({ name, kind }: MapKey): string | undefined {
  const { field = name } = kind.about;
  return field === false ? undefined : field;
}
