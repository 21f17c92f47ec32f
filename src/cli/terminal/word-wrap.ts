/** Wraps lines to the terminal width. */

import { wordsOf, wrapWords } from '../../common/word-wrap';
import { CLI_NAME } from './cli-name';
import { detectShell } from '../../shell/detect-shell';

/**
 * Matches a line's indentation and, if present, a leading label that is followed by two or more
 * spaces.
 */
const LABEL = /^ *(?:\S+(?: \S+)* {2,})?/;
const LABEL_MAX = 20;
/** Indentation of continuation lines when there is no label. */
const INDENT = 2;

/**
 * Matches one POSIX shell argument as quoted by `quoteShellArg`, including any spaces inside
 * quotes.
 */
const WORD = /(?:"\$\(printf '[^']*'\)"|'[^']*'|\\.|[^\s'"\\])+/g;
const CONTINUATION = ' \\';

/**
 * Wraps a line at spaces. A ringsim command at the end of the line moves to a new line if it does
 * not fit, and is wrapped with shell line continuations so that it can still be pasted.
 * @param widthOf returns the display width of a string
 */
export function wrapTerminalLine(
  line: string,
  columns: number,
  widthOf: (text: string) => number,
): string[] {
  if (widthOf(line) <= columns) return [line];
  const [{ length }] = LABEL.exec(line)!;
  const label = length <= LABEL_MAX ? length : 0;
  const indent = ' '.repeat(label || INDENT);
  const blank = line.indexOf(` ${CLI_NAME} `, Math.max(0, label - 1));
  const command = blank < 0 ? undefined : line.slice(blank + 1);
  const [first, ...rest] = wordsOf(line.slice(label, blank < 0 ? undefined : blank + 1));
  const words = [line.slice(0, label) + first!, ...rest];
  if (command === undefined) return wrapWords(words, columns, { indent, widthOf });
  const parts = first === '' ? [words[0]! + command] : [...words, command];
  const lines = wrapWords(parts, columns, { indent, widthOf });
  const before = lines.pop()!.slice(0, -command.length);
  return [...lines, ...wrapCommand(before, command, columns, widthOf)];
}

/** Wraps a command that follows the prefix `before`, using POSIX line continuations. */
function wrapCommand(
  before: string,
  command: string,
  columns: number,
  widthOf: (text: string) => number,
): string[] {
  const words = command.match(WORD) ?? [];
  // Wrap commands only for POSIX shells, because other shells have different quoting rules.
  const isKnown = detectShell() === 'posix' && words.join(' ') === command;
  if (!isKnown || widthOf(before + command) <= columns) return [before + command];
  const indent = ' '.repeat(widthOf(before) + INDENT);
  const lines: string[] = [];
  let last = before;
  for (const [i, word] of words.entries()) {
    const isLast = i === words.length - 1;
    const longer = i === 0 ? last + word : `${last} ${word}`;
    if (i === 0 || widthOf(longer) + (isLast ? 0 : CONTINUATION.length) <= columns) {
      last = longer;
    } else {
      lines.push(last + CONTINUATION);
      last = indent + word;
    }
  }
  return [...lines, last];
}
