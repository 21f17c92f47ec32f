/** The format-independent input to the schema: a tree of maps, lists and scalar leaves. */

/** Keys and indexes that lead to a value, such as `['faults', 0, 'at']`. */
export type Path = readonly (string | number)[];

/**
 * A scalar value in a parsed file. Calling it returns the original text, so `007` stays `007`. It
 * is a function instead of an object because zod would treat any object as a map.
 */
export interface Leaf {
  (): string;
  readonly path: Path;
  /**
   * True if this is a placeholder that error recovery substituted for an invalid value. Every
   * scalar type accepts a placeholder.
   */
  readonly isStandIn?: true;
  /** True if the file has programs, whose host names may stand wherever a node may. */
  readonly mayNameHost?: true;
}

export function isLeaf(value: unknown): value is Leaf {
  return typeof value === 'function';
}

/** A parsed value: a scalar, a list or a map. `undefined` represents a key without a value. */
export type Tree = Leaf | readonly Tree[] | { readonly [key: string]: Tree } | undefined;

/** A validation error or warning. */
export interface Problem {
  readonly path: Path;
  /**
   * The offset in the file at which to report the problem. It is used when `path` cannot locate the
   * problem, as with a syntax error.
   */
  readonly offset?: number;
  /** True if the key is invalid, rather than its value. */
  readonly isOfKey?: boolean;
  /** True for a warning that the key does not apply. */
  readonly isIgnored?: boolean;
  /** A required key that is missing from the map at `path`. Error recovery adds it. */
  readonly lacks?: string;
  /** A key that conflicts with another, which error recovery should remove. */
  readonly spare?: string;
  /**
   * The path of another value that this error depends on. If that value is itself invalid, this
   * error is not reported.
   */
  readonly basis?: Path;
  readonly text: string;
}
