/** Collects edits to the text of a bundle. */
export interface Editor {
  insert(position: number, text: string): void;
  replace(range: { start: number; end: number }, text: string): void;
  wrap(start: number, end: number, open: string, close: string): () => void;
}
