/** `Map.groupBy`, which Node.js 20 lacks. The groups and their items keep their order. */
export function groupBy<T, Key>(
  items: readonly T[],
  keyOf: (item: T, index: number) => Key,
): Map<Key, T[]> {
  const groups = new Map<Key, T[]>();
  for (const [index, item] of items.entries()) {
    const key = keyOf(item, index);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}

export function groupsOf<T>(
  items: readonly T[],
  keyOf: (item: T, index: number) => unknown,
): T[][] {
  return [...groupBy(items, keyOf).values()];
}
