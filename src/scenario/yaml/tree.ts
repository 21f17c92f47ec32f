/** The format-independent input to the schema: a tree of maps, lists and scalar leaves. */

/** Keys and indices that lead to a value: `faults`, 0, `at`. */
export type Path = readonly (string | number)[];

/**
 * A scalar: gives its text as it was written, whatever that looks like, so that `007` stays `007`.
 * It is a function because to a schema every object is a map.
 */
export interface Leaf {
  (): string;
  readonly path: Path;
  /** True for what stands in for a value that is wrong: any kind of value may be it, none is known. */
  readonly isStandIn?: true;
}

export function isLeaf(value: unknown): value is Leaf {
  return typeof value === 'function';
}

/** `undefined` where there is a key without a value. */
export type Tree = Leaf | readonly Tree[] | { readonly [key: string]: Tree } | undefined;

/** Something wrong, and what is. */
export interface Problem {
  readonly path: Path;
  /** Where no value has this path: where it is in the text. */
  readonly offset?: number;
  /** True where the key is wrong, not its value. */
  readonly isOfKey?: boolean;
  /** The key that the map there lacks, or has beside another of which it should have one only. */
  readonly lacks?: string;
  readonly spare?: string;
  /** What else this was concluded from. */
  readonly basis?: Path;
  readonly text: string;
}
