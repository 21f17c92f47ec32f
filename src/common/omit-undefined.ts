type DefinedFields<T> = { [K in keyof T]?: Exclude<T[K], undefined> };

/** Returns a copy without the fields whose value is undefined. */
export function omitUndefined<T extends object>(fields: T): DefinedFields<T> {
  const entries = Object.entries(fields) as [string, unknown][];
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined)) as DefinedFields<T>;
}

/** Applies a function to a value unless the value is undefined. */
export function mapDefined<A, B>(value: A | undefined, make: (value: A) => B): B | undefined {
  return value === undefined ? undefined : make(value);
}
