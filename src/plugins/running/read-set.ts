/** The values that a property has read. */

/** A place in the states, such as `log.length`, and the only value that it had. */
export interface ConstantRead {
  readonly path: string;
  readonly value: string;
}

export const AN_OBJECT = 'an object';
export const MISSING = 'missing';
const PATHS_MAX = 100;
const READ_LENGTH_MAX = 200;

/** The reads of one property. Whether they varied does not depend on their order or grouping. */
export class ReadSet {
  hasVaried = false;
  /** Whether the property has asked for the states, and not only which nodes are running. */
  wantsStates = false;
  private readonly values = new Map<string, string>();

  add(path: string, value: string): void {
    if (this.hasVaried) return;
    const known = this.values.getOrInsert(path, value);
    // What is too large to keep may have varied.
    const isLarge = this.values.size > PATHS_MAX || path.length + value.length > READ_LENGTH_MAX;
    this.hasVaried = known !== value || isLarge;
  }

  addAll(constants: readonly ConstantRead[] | undefined): void {
    if (constants === undefined) this.hasVaried = true;
    for (const { path, value } of constants ?? []) this.add(path, value);
  }

  get constants(): readonly ConstantRead[] | undefined {
    return this.hasVaried
      ? undefined
      : Array.from(this.values, ([path, value]) => ({ path, value }));
  }
}

/** Omits the states themselves, and each object into which the property has looked. */
export function leavesOf(reads: readonly ConstantRead[]): ConstantRead[] {
  const isEntered = (path: string) =>
    path === '' || reads.some((each) => each.path !== path && each.path.startsWith(path));
  return reads.filter(({ path, value }) => value !== AN_OBJECT || !isEntered(path));
}
