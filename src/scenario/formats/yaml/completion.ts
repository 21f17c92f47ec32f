/** Autocompletion and hover text for scenario files, derived from the JSON Schema. */

import { isMap, isScalar, isSeq, parseDocument, type Scalar } from 'yaml';
import type { JsonSchema } from '../../schema/json-schema';
import { jsonSchema } from '../../schema/schema';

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

/** What the schema allows at the position of a YAML scalar. */
interface SchemaContext {
  /**
   * The schemas that the scalar may match. If the scalar is a key, these are the schemas of the
   * enclosing map.
   */
  readonly forms: readonly JsonSchema[];
  /** All keys of the enclosing map if the scalar is a key, or undefined if it is a value. */
  readonly keys?: readonly string[];
}

type ScalarPredicate = (scalar: Scalar) => boolean;

/**
 * A Unicode private-use character that replaces the word being typed, so that the cursor can be
 * found in the parsed YAML.
 */
const CURSOR_MARKER = '\uF8FF';
/**
 * Number of characters before the cursor that are searched for the word being typed. No key or
 * keyword is longer.
 */
const WORD_MAX = 100;

export function completionAt(text: string, at: number): Completion {
  const line = text.slice(Math.max(0, at - WORD_MAX), at).replace(/^.*\n/s, '');
  const typed = /[\w-]*$/.exec(line)![0].replace(/^-+/, '');
  const from = at - typed.length;
  const rest = text.slice(at).replace(/^[\w-]+/, '');
  // If the word begins its line, append a colon so that YAML parses it as a key. Otherwise, it
  // would continue the previous line's value.
  const beginsLine = /^[ -]*$/.test(line.slice(0, line.length - typed.length));
  const colon = beginsLine && !/^ *:/.test(rest) ? ':' : '';
  const marked = `${text.slice(0, from)}${CURSOR_MARKER}${colon}${rest}`;
  const place = findContext(marked, ({ value }) => value === CURSOR_MARKER);
  if (place === undefined) return { from, suggestions: [] };
  const { forms, keys } = place;
  // Suggest values if the word is a value, or if it is alone on its line and could be either a
  // value or the first key of a map.
  const words = keys === undefined || (beginsLine && keys.length === 1) ? suggestValues(forms) : [];
  const isNew = ({ word }: Suggestion) => !words.some((other) => other.word === word);
  const newKeys = keys === undefined ? [] : suggestKeys(forms, keys).filter(isNew);
  return { from, suggestions: [...newKeys, ...words] };
}

/**
 * Returns the hover text for the key or value at the given offset. A value gets the description of
 * its key.
 */
export function descriptionAt(text: string, at: number): string | undefined {
  let name = '';
  const place = findContext(text, ({ value, range }) => {
    name = String(value);
    return range !== undefined && range !== null && range[0] <= at && at < range[1];
  });
  if (place === undefined) return undefined;
  // A value can name a key, as in `expect: [viewsAgree]`. In that case, use that key's description.
  const ofName = descriptionOf(propertySchemas(place.forms, name));
  return ofName ?? (place.keys === undefined ? descriptionOf(place.forms) : undefined);
}

function findContext(text: string, isWanted: ScalarPredicate): SchemaContext | undefined {
  const { contents } = parseDocument(text, { schema: 'failsafe', uniqueKeys: false });
  return search(contents, alternativesOf(jsonSchema()), isWanted);
}

function search(
  node: unknown,
  forms: readonly JsonSchema[],
  isWanted: ScalarPredicate,
): SchemaContext | undefined {
  if (isScalar(node)) return isWanted(node) ? { forms } : undefined;
  if (isSeq(node)) {
    const ofItems = forms.flatMap(({ items }) =>
      items === undefined ? [] : alternativesOf(items),
    );
    return firstOf(node.items, (item) => search(item, ofItems, isWanted));
  }
  if (!isMap(node)) return undefined;
  return firstOf(node.items, ({ key, value }) => {
    if (!isScalar(key) || !isWanted(key))
      return search(value, propertySchemas(forms, String(key)), isWanted);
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
function alternativesOf(schema: JsonSchema): readonly JsonSchema[] {
  return [schema, ...(schema.anyOf ?? []).flatMap(alternativesOf)];
}

function propertySchemas(forms: readonly JsonSchema[], key: string): readonly JsonSchema[] {
  return forms.flatMap(({ properties = {} }) =>
    Object.hasOwn(properties, key) ? alternativesOf(properties[key]!) : [],
  );
}

function suggestKeys(
  forms: readonly JsonSchema[],
  present: readonly string[],
): readonly Suggestion[] {
  const keys = new Set(forms.flatMap(({ properties = {} }) => Object.keys(properties)));
  return [...keys]
    .filter((key) => !present.includes(key))
    .map((word) => ({
      word,
      isKey: true,
      meaning: descriptionOf(propertySchemas(forms, word)) ?? '',
    }));
}

function suggestValues(forms: readonly JsonSchema[]): readonly Suggestion[] {
  const words = forms.flatMap((form) => [
    ...(form.enum ?? []),
    ...(form.type === 'boolean' ? ['true', 'false'] : []),
    ...(form.default === undefined ? [] : [String(form.default)]),
  ]);
  return [...new Set(words)].map((word) => {
    const meaning = descriptionOf(propertySchemas(forms, word)) ?? descriptionOf(forms) ?? '';
    return { word, isKey: false, meaning };
  });
}

function descriptionOf(forms: readonly JsonSchema[]): string | undefined {
  const form = forms.find(({ description }) => description !== undefined);
  if (form === undefined) return undefined;
  const { description, 'x-range': range } = form;
  const mentionsRange = range === undefined || description!.includes(range);
  return mentionsRange ? description : `${description} Range: ${range}.`;
}
