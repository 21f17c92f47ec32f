/**
 * Keeps the ids of fault steps or operations unique, and generates ids for those that have none.
 */
export class UniqueIds {
  private readonly taken = new Set<string>();
  /** The next suffix to try for each name, which avoids quadratic time when many share a name. */
  private readonly copies = new Map<string, number>();

  /** Reserves a name. Returns false if it was already taken. */
  reserve(name: string): boolean {
    const isFree = !this.taken.has(name);
    this.taken.add(name);
    return isFree;
  }

  /** Reserves and returns a unique variant of a name: `crash at 5s`, then `crash at 5s (2)`. */
  generate(name: string): string {
    let copy = this.copies.get(name) ?? 1;
    const nth = () => (copy === 1 ? name : `${name} (${copy})`);
    while (!this.reserve(nth())) copy++;
    const made = nth();
    this.copies.set(name, copy + 1);
    return made;
  }
}
