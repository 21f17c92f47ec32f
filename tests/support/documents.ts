/** Lists the documentation pages and extracts their code blocks. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './cli-program';

/** The README and all pages except the generated API reference, relative to the repository root. */
export const DOCUMENTS = [
  'README.md',
  ...readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md') && !name.startsWith('api/'))
    .map((name) => `docs/${name}`)
    .sort(),
];

export interface CodeBlock {
  /** The text after the opening fence, such as `sh` or `ts fails`. */
  readonly info: string;
  readonly content: string;
  /** The file name given in a comment on the first line, if any. */
  readonly file: string | undefined;
}

export function readDocument(document: string): string {
  return readFileSync(join(ROOT, document), 'utf8');
}

export function codeBlocksOf(document: string): CodeBlock[] {
  const fences = [...readDocument(document).matchAll(/^```(\w[\w ]*)\n(.*?)^```$/gms)];
  return fences.map(([, info = '', content = '']) => {
    const [, file] = /^(?:\/\/|#) ([\w.-]+\.\w+)\n/.exec(content) ?? [];
    return { info, content, file };
  });
}

/** Splits a `console` block into its commands and the output shown for each. */
export function transcriptsOf(content: string): { command: string; output: string }[] {
  return content
    .split(/^\$ /m)
    .slice(1)
    .map((entry) => {
      const [command = '', ...output] = entry.split('\n');
      return { command, output: output.join('\n') };
    });
}

/**
 * Returns the excerpts of `shown` that do not occur, in order, as whole lines of `printed`. A line
 * with only `...` separates excerpts.
 */
export function missingExcerpts(shown: string, printed: string): string[] {
  const text = `\n${printed}`;
  let offset = 0;
  return shown.split(/^\.\.\.\n/m).filter((excerpt) => {
    const index = text.indexOf(`\n${excerpt}`, offset);
    if (index >= 0) offset = index + excerpt.length;
    return index < 0;
  });
}
