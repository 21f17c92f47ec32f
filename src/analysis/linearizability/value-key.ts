/** Compares states and values by content. */

export type TextKey = (text: string) => string;

/**
 * Returns a string that two values share only if they have the same content. Returns undefined if
 * the value contains a function, a symbol or a class instance, whose content may be hidden.
 * @param textKey returns the key of a string
 */
export function valueKey(value: unknown, textKey: TextKey = JSON.stringify): string | undefined {
  if (typeof value === 'string') return textKey(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'function' || typeof value === 'symbol') return undefined;
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return listKey('', value, textKey);
  // `instanceof` would reject objects from another realm, such as a Jest test.
  const tag = Object.prototype.toString.call(value);
  if (tag === '[object Map]' || tag === '[object Set]')
    return listKey(tag, [...(value as Iterable<unknown>)], textKey);
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) return undefined;
  const fields: unknown[] = [];
  for (const name of Object.keys(value).sort()) fields.push(name, Reflect.get(value, name));
  return listKey('#', fields, textKey);
}

function listKey(prefix: string, items: readonly unknown[], textKey: TextKey): string | undefined {
  const keys = items.map((item) => valueKey(item, textKey));
  return keys.includes(undefined) ? undefined : `${prefix}[${keys.join()}]`;
}

export function isSameValue(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object') return a === b;
  const key = valueKey(a);
  return key === undefined ? a === b : key === valueKey(b);
}
