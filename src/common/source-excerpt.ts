/** Number of lines shown before and after the marked line. */
const CONTEXT_LINES = 3;
const LINE_MAX = 200;

/** Formats the numbered lines around a line of a source file, under the heading `name:line`. */
export function formatSourceExcerpt(name: string, source: string, line: number): string {
  const first = Math.max(1, line - CONTEXT_LINES);
  const lines = source
    .trimEnd()
    .split(/\r?\n/)
    .slice(first - 1, line + CONTEXT_LINES);
  const indent = Math.min(...lines.map((text) => text.search(/\S/)).filter((at) => at >= 0));
  const numbered = lines.map((text, i) => {
    const marker = first + i === line ? '>' : ' ';
    return `${marker} ${String(first + i).padStart(3)}  ${text.slice(indent, LINE_MAX)}`;
  });
  return [`${name}:${line}`, ...numbered].join('\n');
}
