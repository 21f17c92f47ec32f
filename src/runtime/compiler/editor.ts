import type { AnyNode, BlockStatement, Program } from 'acorn';

/** Collects edits to the text of a bundle. */
export interface Editor {
  readonly code: string;
  /** Groups statements by their scope in the output, where libraries have their own. */
  scopesOf(block: Program | BlockStatement): AnyNode[][];
  /** Returns the edit, whose text can still be changed. */
  insert(position: number, text: string): { text: string };
  replace(range: { start: number; end: number }, text: string): void;
  /** Starts or ends a range of text that goes after the bundle. */
  moveOut(position: number): void;
  wrap(start: number, end: number, open: string, close: string): () => void;
}
