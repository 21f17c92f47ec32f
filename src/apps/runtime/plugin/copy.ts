/** Copies data as a real transport or disk would, because ordinary code reuses what it has sent. */
export function copy<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copy) as T;
  if (value.constructor !== Object) {
    const { toJSON } = value as { toJSON?: () => T };
    if (typeof toJSON === 'function') return copy(toJSON.call(value));
    // The field's type decides whether it may hold a Map, for example.
    if (Symbol.toStringTag in value) return value;
  }
  const result = { ...value };
  for (const key in result) if (typeof result[key] === 'object') result[key] = copy(result[key]);
  return result;
}
