/** The groups and their items keep their order. */
export function groupsOf<T>(
  items: readonly T[],
  keyOf: (item: T, index: number) => unknown,
): T[][] {
  return [...Map.groupBy(items, keyOf).values()];
}
