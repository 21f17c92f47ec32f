type Given<T> = { [K in keyof T]?: Exclude<T[K], undefined> };

/** Returns a copy without the fields whose value is undefined. */
export function given<T extends object>(fields: T): Given<T> {
  const entries = Object.entries(fields) as [string, unknown][];
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined)) as Given<T>;
}

/** Applies a function to a value unless the value is undefined. */
export function made<A, B>(value: A | undefined, make: (value: A) => B): B | undefined {
  return value === undefined ? undefined : make(value);
}
