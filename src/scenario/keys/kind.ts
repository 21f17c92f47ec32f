/**
 * A key of scenario files is declared once, as a kind of value with what is said of it: how a file's
 * value is read, what becomes of it in a scenario, and the way back. `kinds.ts` has the kinds of single
 * values, `map.ts` what holds them; the other files here have the keys, part by part, as a file has them.
 * `make schema` makes types, shapes and documents from them, and the compiler holds those against what the
 * engine takes.
 */

import type * as z from 'zod';
import type { Path } from '../yaml/tree';
import type { Setting } from '../yaml/setting';

/** A value as a file has it: numbers and truth values as such, all else in words. */
export type Written = string | number | boolean;

/** What is said of a key beside its kind. */
export interface About {
  /** What it is called in a scenario, where that is another name; false where a scenario has nothing for it. */
  readonly becomes?: string | false;
  /** What it is where a file does not say. */
  readonly default?: Written;
  /** What `cluster` makes of it where a file does not say, in words. */
  readonly usually?: Written;
  /** What holds where a file does not say, and a scenario neither: in words, or as it would be written. */
  readonly without?: Written;
}

/** A number of ticks as a file has it: `15s`. */
export type InWords = (ticks: number) => string;

/** What a value looks like, of which its types are made: a single one, a map, or a list. */
export type Form = SingleForm | MapForm | { readonly item: Kind; readonly isPair?: true };

export interface SingleForm {
  /** Its type where code says it in the words of files: `Duration`. */
  readonly type: string;
  /** What it is checked by in a kept scenario, in the names of `shape.ts`: `natural`. */
  readonly shape: string;
}

export interface MapForm {
  readonly keys: readonly Key[];
  /** The type of what may stand for the map ... */
  readonly short?: string;
  /** ... and the key that this is, if it is one. */
  readonly under?: string;
  /** The type of a map whose keys are among these. */
  readonly among?: string;
}

/** A key of a map. */
export interface Key {
  readonly name: string;
  readonly kind: Kind;
  readonly isRequired: boolean;
}

/** A value of a file, and what becomes of it in a scenario. */
export interface Kind<Read = unknown, Built = unknown> {
  /** What the key is, in a sentence. */
  readonly is: string;
  readonly about: About;
  readonly form: Form;
  /** Reads it: text becomes quantities, ranges are still ranges. Editors and documents follow it, too. */
  readonly schema: z.ZodType<Read>;
  /** What a scenario has for it: whole ticks, one value of a range. */
  build(found: Read, setting: Setting, path: Path): Built;
  /** What a scenario has where a file does not say; undefined without a `default`. */
  byDefault(setting: Setting, path: Path): Built | undefined;
  /** What a file has for what a scenario has. */
  write(built: Built, inWords: InWords): unknown;
}

/** What holds where a file does not say, as editors and documents tell it. */
export function unlessGiven(about: About): Written | undefined {
  const given = about.default ?? about.usually ?? about.without;
  // Of an empty text there is nothing to tell.
  return given === '' ? undefined : given;
}

/** What a scenario calls a key; undefined where it has nothing for it. */
export function nameOf({ name, kind }: Key): string | undefined {
  const { becomes = name } = kind.about;
  return becomes === false ? undefined : becomes;
}
