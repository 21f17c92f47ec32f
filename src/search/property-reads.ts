/** Collects the values that properties read, to find those that tested nothing. */

/** A place in the states, such as `log.length`, and the only value that it had. */
export interface ConstantRead {
  readonly path: string;
  readonly value: string;
}

export interface PropertyReads {
  readonly property: string;
  /** Everything that the property read. Undefined if any of it varied, or may have. */
  readonly constants?: readonly ConstantRead[] | undefined;
}

export const AN_OBJECT = 'an object';
const PATHS_MAX = 100;
const READ_LENGTH_MAX = 200;
const SHOWN_MAX = 3;

/** The reads of one property. Whether they varied does not depend on their order or grouping. */
export class ReadSet {
  hasVaried = false;
  private readonly values = new Map<string, string>();

  add(path: string, value: string): void {
    if (this.hasVaried) return;
    const known = this.values.get(path) ?? value;
    this.values.set(path, value);
    // What is too large to keep may have varied.
    const isLarge = this.values.size > PATHS_MAX || path.length + value.length > READ_LENGTH_MAX;
    this.hasVaried = known !== value || isLarge;
  }

  addAll(constants: PropertyReads['constants']): void {
    if (constants === undefined) this.hasVaried = true;
    for (const { path, value } of constants ?? []) this.add(path, value);
  }

  get constants(): PropertyReads['constants'] {
    return this.hasVaried
      ? undefined
      : Array.from(this.values, ([path, value]) => ({ path, value }));
  }
}

export function mergeReads(all: readonly PropertyReads[]): PropertyReads[] {
  const sets = new Map<string, ReadSet>();
  for (const { property, constants } of all) {
    if (!sets.has(property)) sets.set(property, new ReadSet());
    sets.get(property)!.addAll(constants);
  }
  return Array.from(sets, ([property, { constants }]) => ({ property, constants }));
}

/** Returns a warning for each property that read no state, or only values that never varied. */
export function vacuityWarnings(all: readonly PropertyReads[]): string[] {
  return all.flatMap(({ property, constants }) => {
    if (constants === undefined) return [];
    const start = `The property ${property} may have tested nothing: it read`;
    // An object is worth naming only if the property did not look inside.
    const leaves = constants.filter(
      ({ path, value }) =>
        path !== '' &&
        (value !== AN_OBJECT ||
          !constants.some((each) => each.path !== path && each.path.startsWith(path))),
    );
    const state = constants.find(({ path, value }) => path === '' && value !== AN_OBJECT);
    if (state !== undefined) return `${start} states that were always ${state.value}.`;
    if (leaves.length === 0)
      return `${start} no field of any node's state. Its first argument is a Map of inspect() results.`;
    const shown = leaves
      .slice(0, SHOWN_MAX)
      .map(({ path, value }) => `\`${path}\`, which was always ${value}`);
    if (leaves.length > SHOWN_MAX)
      shown.push(`${leaves.length - SHOWN_MAX} more that never varied`);
    return `${start} only ${shown.join(', and ')}. Check the names against inspect(), and that the protocol makes progress.`;
  });
}
