/**
 * Copies the arrays, plain objects, maps, sets and bytes in a value, so that a caller cannot change
 * the original. An instance of any other class may have private state, and is not copied.
 */
export function deepCopy<T>(value: T, copies = new Map<unknown, unknown>()): T {
  if (typeof value !== 'object' || value === null) return value;
  if (copies.has(value)) return copies.get(value) as T;
  const copyOf = (part: unknown) => deepCopy(part, copies);
  const remember = <Copy>(copy: Copy): Copy & T => {
    copies.set(value, copy);
    return copy as Copy & T;
  };
  if (value instanceof Uint8Array) return remember(Uint8Array.prototype.slice.call(value));
  if (value instanceof Map) {
    const copy = remember(new Map());
    for (const [key, item] of value) copy.set(copyOf(key), copyOf(item));
    return copy;
  }
  if (value instanceof Set) {
    const copy = remember(new Set());
    for (const item of value) copy.add(copyOf(item));
    return copy;
  }
  if (Array.isArray(value)) {
    const copy = remember<unknown[]>([]);
    for (const item of value) copy.push(copyOf(item));
    return copy;
  }
  // A plain object may come from another realm, which has its own `Object.prototype`.
  const prototype = Reflect.getPrototypeOf(value);
  if (prototype !== null && Reflect.getPrototypeOf(prototype) !== null) return value;
  // Spreading, unlike assignment, also copies a key named `__proto__`.
  // It gives the copy this realm's `Object.prototype`, which strict comparisons require.
  const copy = remember({ ...value } as Record<string, unknown>);
  const fields: Record<string, unknown> = copy;
  for (const key of Object.keys(fields)) fields[key] = copyOf(fields[key]);
  return copy;
}
