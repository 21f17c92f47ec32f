/**
 * Makes an object of the library a handle: test runners and `console.log` print its `toJSON()`, and
 * comparisons see only the given fields. Otherwise they would walk the whole simulator.
 */
export function presentAsHandle<T extends { toJSON(): object }>(
  handle: T,
  shown: readonly (keyof T)[],
): void {
  for (const key of Object.keys(handle) as (keyof T)[])
    if (!shown.includes(key)) Object.defineProperty(handle, key, { enumerable: false });
  const value = handle.toJSON.bind(handle);
  Object.defineProperty(handle, Symbol.for('nodejs.util.inspect.custom'), { value });
}
