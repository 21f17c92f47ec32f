/** Prints a value for the message of an assertion: one item on each line, and sorted keys. */

import { keysOf } from '../utilities/deep-equal';

/** A longer string is split at its line breaks. */
const STRING_WIDTH = 76;

function quoted(text: string): string {
  const quote = ["'", '"', '`'].find((each) => !text.includes(each)) ?? "'";
  const escaped = JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"');
  return quote + escaped.replaceAll(quote, `\\${quote}`) + quote;
}

function showPrimitive(value: unknown, depth: number): string {
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'string') return Object.is(value, -0) ? '-0' : String(value);
  const lines = value.length > STRING_WIDTH - 2 * depth ? value.split(/(?<=\n)/) : [value];
  return lines.map(quoted).join(' +\n  ');
}

/** Returns the text of an object that needs no braces unless it has properties. */
function atomOf(value: object): string | undefined {
  if (typeof value === 'function')
    return `[Function${value.name ? `: ${value.name}` : ' (anonymous)'}]`;
  if (value instanceof Date)
    return Number.isNaN(value.getTime()) ? 'Invalid Date' : value.toISOString();
  if (value instanceof RegExp || value instanceof URL) return String(value);
  if (value instanceof Error) return `[${Error.prototype.toString.call(value)}]`;
  const box = [Number, String, Boolean].find((type) => value instanceof type);
  return box && `[${box.name}: ${showPrimitive(value.valueOf(), 0)}]`;
}

function prefixOf(value: object, size: number | undefined): string {
  const type = (Object.getPrototypeOf(value) as object | null)?.constructor;
  if (type === undefined) return '[Object: null prototype] ';
  if (type.name === 'Object' || type.name === 'Array') return '';
  const tag: unknown = Reflect.get(value, Symbol.toStringTag);
  const suffix = typeof tag === 'string' && tag !== type.name ? ` [${tag}]` : '';
  return `${type.name}${size === undefined ? '' : `(${size})`}${suffix} `;
}

/** @param path the objects that contain the value */
export function showValue(value: unknown, path: readonly unknown[] = []): string {
  if (Object(value) !== value) return showPrimitive(value, path.length);
  if (path.includes(value)) return '[Circular *1]';
  const object = value as object;
  const show = (inner: unknown) => showValue(inner, [...path, value]);
  const isList = Array.isArray(value) || (ArrayBuffer.isView(value) && 'length' in value);
  let items: string[] | undefined;
  if (isList) items = Array.from(value as unknown[], show);
  else if (value instanceof Set) items = Array.from(value, show).sort();
  else if (value instanceof Map)
    items = Array.from(value, (entry) => entry.map(show).join(' => ')).sort();
  const properties = keysOf(object).map((key) => {
    const isPlain = typeof key === 'symbol' || /^[a-z_]\w*$/i.test(key);
    return `${isPlain ? String(key) : quoted(key)}: ${show(Reflect.get(object, key))}`;
  });
  const lines = [...(items ?? []), ...properties.sort()].join(',\n');
  const atom = atomOf(object);
  if (atom !== undefined && lines === '') return atom;
  const body = lines && `\n${lines.replace(/^/gm, '  ')}\n`;
  const prefix = atom === undefined ? prefixOf(object, items?.length) : `${atom} `;
  return prefix + (isList ? `[${body}]` : `{${body}}`);
}
