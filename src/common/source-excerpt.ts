/** Number of lines shown before and after the marked line. */
const CONTEXT_LINES = 3;
const LINE_MAX = 200;

export type SourceExcerpt = readonly { readonly text: string; readonly isMarked?: boolean }[];

/** Formats the numbered lines around a line of a source file, under the heading `name:line`. */
export function formatSourceExcerpt(name: string, source: string, line: number): SourceExcerpt {
  const first = Math.max(1, line - CONTEXT_LINES);
  const lines = source
    .trimEnd()
    .split(/\r?\n/)
    .slice(first - 1, line + CONTEXT_LINES);
  const indent = Math.min(...lines.map((text) => text.search(/\S/)).filter((at) => at >= 0));
  const numbered = lines.map((text, i) => {
    const isMarked = first + i === line;
    const margin = `${isMarked ? '>' : ' '} ${String(first + i).padStart(3)}`;
    return { text: `${margin}  ${text.slice(indent, LINE_MAX)}`, isMarked };
  });
  return [{ text: `${name}:${line}` }, ...numbered];
}
