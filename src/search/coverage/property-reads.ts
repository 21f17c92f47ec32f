/** Collects the values that properties read, to find those that tested nothing. */

import { type ConstantRead, leavesOf, ReadSet } from '../../plugins/running/read-set';

export interface PropertyReads {
  readonly property: string;
  /** Everything that the property read. Undefined if any of it varied, or may have. */
  readonly constants?: readonly ConstantRead[] | undefined;
}

const SHOWN_MAX = 3;

export function mergeReads(all: readonly PropertyReads[]): PropertyReads[] {
  const sets = new Map<string, ReadSet>();
  for (const { property, constants } of all)
    sets.getOrInsertComputed(property, () => new ReadSet()).addAll(constants);
  return Array.from(sets, ([property, { constants }]) => ({ property, constants }));
}

/** Returns a warning for each property that read no state, or only values that never varied. */
export function vacuityWarnings(all: readonly PropertyReads[]): string[] {
  return all.flatMap(({ property, constants }) => {
    if (constants === undefined) return [];
    const start = `The property ${property} may have tested nothing: it read`;
    const leaves = leavesOf(constants);
    if (leaves.length === 0) return `${start} no field of any node's state.`;
    if (leaves[0]!.path === '') return `${start} states that were always ${leaves[0]!.value}.`;
    const shown = leaves
      .slice(0, SHOWN_MAX)
      .map(({ path, value }) => `\`${path}\`, which was always ${value}`);
    if (leaves.length > SHOWN_MAX)
      shown.push(`${leaves.length - SHOWN_MAX} more that never varied`);
    return `${start} only ${shown.join(', and ')}. Check the names against inspect(), and that the protocol makes progress.`;
  });
}
