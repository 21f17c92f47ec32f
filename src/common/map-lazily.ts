/** Like `Array.prototype.map`, for a caller that may need only the first items. */
export function* mapLazily<T, U>(items: Iterable<T>, change: (item: T) => U): Iterable<U> {
  for (const item of items) yield change(item);
}
