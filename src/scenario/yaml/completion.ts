/** Autocompletion and hover text for scenario files, derived from the JSON Schema. */

import { isMap, isScalar, isSeq, parseDocument, type Scalar } from 'yaml';
import { jsonSchema, type JsonSchema } from './schema';

export interface Suggestion {
  readonly word: string;
  readonly isKey: boolean;
  readonly meaning: string;
}

export interface Completion {
  /** Offset at which the word being typed starts. */
  readonly from: number;
  readonly suggestions: readonly Suggestion[];
}

/** The schema context of a scalar. */
interface Place {
  /** The schemas that the scalar may match. For a key, those of the enclosing map. */
  readonly forms: readonly JsonSchema[];
  /** If the scalar is a key: all keys present in its map. */
  readonly keys?: readonly string[];
}

type Wanted = (scalar: Scalar) => boolean;

/** A private-use character that replaces the word being typed, to find it after parsing. */
const MARK = '\uF8FF';
/** Number of characters examined before the cursor; longer than any key or keyword. */
const WORD_MAX = 100;

export function completionAt(text: string, at: number): Completion {
  const line = text.slice(Math.max(0, at - WORD_MAX), at).replace(/^.*\n/s, '');
  const typed = /[\w-]*$/.exec(line)![0].replace(/^-+/, '');
  const from = at - typed.length;
  const rest = text.slice(at).replace(/^[\w-]+/, '');
  // Without a colon, YAML would parse a word at the start of a line as continuing the previous
  // value.
  const beginsLine = /^[ -]*$/.test(line.slice(0, line.length - typed.length));
  const colon = beginsLine && !/^ *:/.test(rest) ? ':' : '';
  const marked = `${text.slice(0, from)}${MARK}${colon}${rest}`;
  const place = placeOf(marked, ({ value }) => value === MARK);
  if (place === undefined) return { from, suggestions: [] };
  const { forms, keys } = place;
  // A lone word on a line may be either the first key of a map or a scalar value.
  const words = keys === undefined || (beginsLine && keys.length === 1) ? wordsFor(forms) : [];
  const isNew = ({ word }: Suggestion) => !words.some((other) => other.word === word);
  const newKeys = keys === undefined ? [] : keysFor(forms, keys).filter(isNew);
  return { from, suggestions: [...newKeys, ...words] };
}

/** Returns the description of the key at an offset, or of the key whose value is there. */
export function meaningAt(text: string, at: number): string | undefined {
  let name = '';
  const place = placeOf(text, ({ value, range }) => {
    name = String(value);
    return range !== undefined && range !== null && range[0] <= at && at < range[1];
  });
  if (place === undefined) return undefined;
  // A check written as a bare name has the same description as the check's key.
  const ofName = meaningOf(under(place.forms, name));
  return ofName ?? (place.keys === undefined ? meaningOf(place.forms) : undefined);
}

function placeOf(text: string, isWanted: Wanted): Place | undefined {
  const { contents } = parseDocument(text, { schema: 'failsafe', uniqueKeys: false });
  return search(contents, formsOf(jsonSchema()), isWanted);
}

function search(node: unknown, forms: readonly JsonSchema[], isWanted: Wanted): Place | undefined {
  if (isScalar(node)) return isWanted(node) ? { forms } : undefined;
  if (isSeq(node)) {
    const ofItems = forms.flatMap(({ items }) => (items === undefined ? [] : formsOf(items)));
    return firstOf(node.items, (item) => search(item, ofItems, isWanted));
  }
  if (!isMap(node)) return undefined;
  return firstOf(node.items, ({ key, value }) => {
    if (!isScalar(key) || !isWanted(key)) return search(value, under(forms, String(key)), isWanted);
    return { forms, keys: node.items.map((pair) => String(pair.key)) };
  });
}

function firstOf<T, R>(items: readonly T[], find: (item: T) => R | undefined): R | undefined {
  for (const item of items) {
    const found = find(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Returns a schema and, recursively, all its `anyOf` alternatives. */
function formsOf(schema: JsonSchema): readonly JsonSchema[] {
  return [schema, ...(schema.anyOf ?? []).flatMap(formsOf)];
}

function under(forms: readonly JsonSchema[], key: string): readonly JsonSchema[] {
  return forms.flatMap(({ properties = {} }) =>
    Object.hasOwn(properties, key) ? formsOf(properties[key]!) : [],
  );
}

function keysFor(forms: readonly JsonSchema[], present: readonly string[]): readonly Suggestion[] {
  const keys = new Set(forms.flatMap(({ properties = {} }) => Object.keys(properties)));
  return [...keys]
    .filter((key) => !present.includes(key))
    .map((word) => ({ word, isKey: true, meaning: meaningOf(under(forms, word)) ?? '' }));
}

function wordsFor(forms: readonly JsonSchema[]): readonly Suggestion[] {
  const words = forms.flatMap((form) => [
    ...(form.enum ?? []),
    ...(form.type === 'boolean' ? ['true', 'false'] : []),
    ...(form.default === undefined ? [] : [String(form.default)]),
  ]);
  return [...new Set(words)].map((word) => {
    const meaning = meaningOf(under(forms, word)) ?? meaningOf(forms) ?? '';
    return { word, isKey: false, meaning };
  });
}

function meaningOf(forms: readonly JsonSchema[]): string | undefined {
  const form = forms.find(({ description }) => description !== undefined);
  if (form === undefined) return undefined;
  const { description, 'x-range': range } = form;
  const isTold = range === undefined || description!.includes(range);
  return isTold ? description : `${description} Range: ${range}.`;
}
