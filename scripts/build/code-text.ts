/** Helpers for generating TypeScript source text. */

const WIDTH = 92;

/** Wraps lines in braces and indents them. */
export function block(lines: readonly string[]): string {
  return lines.length === 0 ? '{}' : `{\n${lines.join('\n').replace(/^(?=.)/gm, '  ')}\n}`;
}

/** Formats a doc comment, wrapping long text. */
export function docstring(text: string): string {
  if (text.length <= WIDTH) return `/** ${text} */`;
  const lines = text.match(new RegExp(`.{1,${WIDTH}}(?: |$)`, 'g')) ?? [];
  return ['/**', ...lines.map((line) => ` * ${line.trimEnd()}`), ' */'].join('\n');
}
