/** The format-independent input to the schema: a tree of maps, lists and scalar leaves. */

/** Keys and indexes that lead to a value, such as `['faults', 0, 'at']`. */
export type Path = readonly (string | number)[];

/**
 * A scalar. Calling it returns the original text, so `007` stays `007`.
 * It is a function because zod would treat any object as a map.
 */
export interface Leaf {
  (): string;
  readonly path: Path;
  /** Marks a placeholder for an invalid value. Every scalar type accepts it without an error. */
  readonly isStandIn?: true;
}

export function isLeaf(value: unknown): value is Leaf {
  return typeof value === 'function';
}

/** A parsed value: a scalar, a list or a map. `undefined` represents a key without a value. */
export type Tree = Leaf | readonly Tree[] | { readonly [key: string]: Tree } | undefined;

/** A validation error or warning. */
export interface Problem {
  readonly path: Path;
  /** Offset in the text, for problems whose path does not lead to a value. */
  readonly offset?: number;
  /** True if the key is invalid, rather than its value. */
  readonly isOfKey?: boolean;
  /** A key that error recovery should add to the map at `path`. */
  readonly lacks?: string;
  /** A key that conflicts with another, which error recovery should remove. */
  readonly spare?: string;
  /** The path of another value that this problem was inferred from. */
  readonly basis?: Path;
  readonly text: string;
}
