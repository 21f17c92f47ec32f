/**
 * Each key of a scenario file is declared once, as a `ValueKind`: how to parse its value, convert
 * it to a `Scenario` field and write it back. Scripts generate the input types, validators,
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
   * The name of the `Scenario` field that this key sets, if the two names differ. `false` means
   * that the key has no field of its own.
   */
  readonly field?: string | false;
  /** The value that the scenario file reader uses if the key is omitted. */
  readonly default?: ScalarValue;
  /**
   * A default that is only shown in the documentation. Other code, usually `cluster()`, applies it.
   */
  readonly builderDefault?: ScalarValue;
  /**
   * A default that is only shown in the documentation. It describes how a run behaves when the key
   * is omitted and its `Scenario` field stays undefined.
   */
  readonly implicitDefault?: ScalarValue;
}

/** Formats a number of ticks for a file, such as `15s`. */
export interface TickFormatter {
  (ticks: number): string;
  /** Returns the host name of a machine, if the scenario has programs. */
  readonly nameOf?: (address: number) => string;
}

/**
 * The structure of a value: scalar, map or list. The code generator derives TypeScript types and
 * validators from it.
 */
export type ValueForm = ScalarForm | MapForm | { readonly item: ValueKind; readonly isPair?: true };

export interface ScalarForm {
  /** The TypeScript type that the generated input types use for this value, such as `Duration`. */
  readonly type: string;
  /** The TypeScript expression that validates this value in a saved scenario, such as `natural`. */
  readonly shape: string;
}

export interface MapForm {
  readonly keys: readonly MapKey[];
  /** The TypeScript type of the single value that may be written instead of the whole map. */
  readonly shorthandType?: string;
  /** The key of the map that is set when a single value is written instead of the whole map. */
  readonly shorthandKey?: string;
  /** A TypeScript type whose fields the generated input type has in addition to `keys`. */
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
  /**
   * The zod schema that parses the value, without sampling `low..high` ranges. The JSON Schema is
   * generated from it.
   */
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
