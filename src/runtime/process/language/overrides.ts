/** The methods of shared built-ins that a process replaces during its turns. */

interface Override {
  readonly owner: Record<string, unknown>;
  readonly key: string;
  /** The version that is not in place. */
  other: unknown;
}

const overrides: Override[] = [];
let areInPlace = false;

export function override(owner: object, methods: Record<string, unknown>): void {
  for (const [key, other] of Object.entries(methods)) {
    const added = { owner: owner as Override['owner'], key, other };
    overrides.push(added);
    if (areInPlace) swap(added);
  }
}

export function useOverrides(inPlace: boolean): void {
  if (inPlace !== areInPlace) overrides.forEach(swap);
  areInPlace = inPlace;
}

function swap(each: Override): void {
  const present = each.owner[each.key];
  each.owner[each.key] = each.other;
  each.other = present;
}
