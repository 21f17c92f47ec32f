/** Edits the text of a valid scenario in place, so that its comments and layout stay as they are. */

import {
  isMap,
  isScalar,
  isSeq,
  type ParsedNode,
  parseDocument,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { InputError } from '../../../common/input-error';
import { NULL } from './document';

const INDENT = '  ';

/** The value of a new key: text on the key's line, or a list with one item. */
type NewValue = { readonly inline: string } | { readonly item: string };

/**
 * Adds an item to the end of the list at `path`, and creates the list if it is missing.
 * @param item YAML in flow style, on one line
 * @throws InputError if an alias or an anchor is in the way
 */
export function appendItem(text: string, path: readonly string[], item: string): string {
  const value = item.startsWith('{') ? { item } : { inline: `[${item}]` };
  return edit(text, path, value, (list) => {
    if (!isSeq(list)) throw sharedValueError(path);
    const last = list.items.at(-1)?.range;
    return list.flow === true
      ? addToFlow(text, list, last, item)
      : addLines(text, list.range[1], columnOf(text, list.range[0]), [`- ${item}`]);
  });
}

/**
 * Sets the value at `path`.
 * @param value YAML in flow style, on one line
 * @throws InputError if an alias or an anchor is in the way
 */
export function setValue(text: string, path: readonly string[], value: string): string {
  return edit(text, path, { inline: value }, ({ range: [from, to] }) => {
    // A block scalar includes its line break.
    const end = from + text.slice(from, to).trimEnd().length;
    return text.slice(0, from) + value + text.slice(end);
  });
}

/** Writes any string as a scalar that fits on one line and has no invisible characters. */
export function quoteScalar(text: string): string {
  if (/^\w[\w-]*$/.test(text) && !NULL.test(text)) return text;
  return JSON.stringify(text).replace(/(?! )[\p{C}\p{Z}]/gu, (character) => {
    const code = character.codePointAt(0)!.toString(16);
    return code.length > 4 ? `\\U${code.padStart(8, '0')}` : `\\u${code.padStart(4, '0')}`;
  });
}

/** Calls `change` with the node at `path`, or adds `value` there if there is no node. */
function edit(
  text: string,
  path: readonly string[],
  value: NewValue,
  change: (found: ParsedNode) => string,
): string {
  let node = parseDocument(text, { schema: 'failsafe' }).contents!;
  for (const [depth, name] of path.entries()) {
    if (!isMap(node)) throw sharedValueError(path);
    const map: YAMLMap.Parsed = node;
    const find = (key: string) => map.items.find((it) => isScalar(it.key) && it.key.value === key);
    const found = find(name)?.value;
    if (found === undefined && find('<<') === undefined)
      return addKey(text, map, path.slice(depth), value);
    if (found === undefined || found === null || found.anchor !== undefined)
      throw sharedValueError(path);
    if (found.range[0] === found.range[1])
      return fillKey(text, map, found.range[0], path.slice(depth + 1), value);
    node = found;
  }
  return change(node);
}

function sharedValueError(path: readonly string[]): InputError {
  const problem = 'is written with an anchor or an alias; write it out, or edit it by hand';
  return new InputError(path.join('.'), problem);
}

function addKey(text: string, map: YAMLMap.Parsed, keys: readonly string[], value: NewValue) {
  if (map.flow !== true)
    return addLines(text, map.range[1], columnOf(text, map.range[0]), blockOf(keys, value));
  const last = map.items.at(-1);
  const range = last && ([last.key.range[0], (last.value ?? last.key).range[1]] as const);
  return addToFlow(text, map, range, `${keys[0]!}: ${flowOf(keys.slice(1), value)}`);
}

/** Gives a value to a key of `map` that has none. `at` is the offset after its colon. */
function fillKey(
  text: string,
  map: YAMLMap.Parsed,
  at: number,
  keys: readonly string[],
  value: NewValue,
): string {
  if (map.flow === true || (keys.length === 0 && 'inline' in value)) {
    const colon = text.lastIndexOf(':', at - 1) + 1;
    return insert(text, colon, ` ${flowOf(keys, value)}`);
  }
  // Align the item with steps that are commented out, so that they can be enabled again.
  const [, indent] = /^.*\n( *)# - /.exec(text.slice(at)) ?? [];
  const column = columnOf(text, map.range[0]);
  const isAligned = indent !== undefined && keys.length === 0 && indent.length >= column;
  const deeper = isAligned ? indent.length : column + INDENT.length;
  return addLines(text, at, deeper, blockOf(keys, value));
}

function blockOf([key, ...rest]: readonly string[], value: NewValue): string[] {
  if (key === undefined) return ['item' in value ? `- ${value.item}` : value.inline];
  if (rest.length === 0 && 'inline' in value) return [`${key}: ${value.inline}`];
  return [`${key}:`, ...blockOf(rest, value).map((line) => INDENT + line)];
}

function flowOf([key, ...rest]: readonly string[], value: NewValue): string {
  if (key !== undefined) return `{ ${key}: ${flowOf(rest, value)} }`;
  return 'item' in value ? `[${value.item}]` : value.inline;
}

/** Adds an entry between brackets. It gets a line of its own if the last entry ends its line. */
function addToFlow(
  text: string,
  collection: YAMLMap.Parsed | YAMLSeq.Parsed,
  last: readonly [number, number, number?] | undefined,
  entry: string,
): string {
  if (last === undefined) return insert(text, collection.range[0] + 1, entry);
  const [from, to] = last;
  const [rest, comma] = /^[ \t]*(,?)[ \t]*(#.*)?\n/.exec(text.slice(to)) ?? [];
  if (rest === undefined) return insert(text, to, `, ${entry}`);
  const added = addLines(text, to, columnOf(text, from), [entry + comma!]);
  return comma === '' ? insert(added, to, ',') : added;
}

/** Adds lines below the one that contains the character before `end`. */
function addLines(text: string, end: number, column: number, lines: readonly string[]): string {
  const added = lines.map((line) => `${' '.repeat(column)}${line}\n`).join('');
  const lineBreak = text.indexOf('\n', end - 1);
  return lineBreak === -1 ? `${text}\n${added}` : insert(text, lineBreak + 1, added);
}

function columnOf(text: string, offset: number): number {
  return offset - (text.slice(0, offset).lastIndexOf('\n') + 1);
}

function insert(text: string, at: number, added: string): string {
  return text.slice(0, at) + added + text.slice(at);
}
