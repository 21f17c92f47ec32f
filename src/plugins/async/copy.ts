/** Copies data as a real transport or disk would, because ordinary code reuses what it has sent. */
export function copy<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copy) as T;
  if (value.constructor !== Object) {
    const { toJSON } = value as { toJSON?: () => T };
    if (typeof toJSON === 'function') return copy(toJSON.call(value));
    if (value instanceof Error)
      return copyInto({ name: value.name, message: value.message }, value) as T;
    // The field's type decides whether it may hold a Map, for example.
    if (Symbol.toStringTag in value) return value;
  }
  return copyInto({}, value) as T;
}

/** Copies all fields but one. A loop is several times faster than spread and rest syntax. */
export function copyInto<T extends object>(target: T, source: object, omitted?: string): T {
  for (const key in source) {
    if (key === omitted || !Object.prototype.hasOwnProperty.call(source, key)) continue;
    // An assignment to this name would change the prototype.
    if (key === '__proto__')
      Object.defineProperty(target, key, { writable: true, enumerable: true });
    (target as Fields)[key] = copy((source as Fields)[key]);
  }
  return target;
}

type Fields = Record<string, unknown>;
