/** Detects the format of a history file and splits the file into entries. */

import { InputError, quoteInput } from '../../common/input-error';
import { type Located, parseEdn, parseEdnLine } from './edn';

/** A line such as `3 :ok :read 5`, alone or after the prefix of Jepsen's logger. */
const LOG_LINE = /^(.*jepsen\.\S+\s+(?:-\s+)?|\s*)(\d+|:nemesis)\s+:(\w+)\s+:?(\S+)\s*(.*)$/;
const LOGGED_OPERATION = /jepsen\.util\b.*\s:(invoke|ok|fail|info)\b/;
const IS_BLANK = /^\s*(;|$)/;

/**
 * Returns the entries of a history in EDN, JSON or Jepsen's log format, in file order.
 * @throws InputError if the text has none of these formats
 */
export function parseEntries(file: string, text: string): Located[] {
  const lines = text.split(/\r\n|\n|\r/);
  const first = lines.findIndex((line) => !IS_BLANK.test(line));
  if (first < 0) return [];
  if (/^\s*(\[\s*)?\{\s*"/.test(text)) return parseJson(file, text, lines);
  if (/^\s*([[(]\s*([{#;\])]|$)|[{#])/.test(lines[first]!))
    return parseEdnEntries(file, lines, first);
  if (lines.some((line) => LOG_LINE.test(line))) return parseLog(file, lines);
  throw new InputError(
    `${file}:${first + 1}`,
    `expected a history in EDN, JSON or Jepsen's log format, but found ${quoteInput(lines[first]!)}`,
  );
}

function parseJson(file: string, text: string, lines: readonly string[]): Located[] {
  const parse = (json: string, place: string): unknown => {
    try {
      return JSON.parse(json);
    } catch (error) {
      throw new InputError(place, `invalid JSON: ${(error as Error).message}`);
    }
  };
  if (text.trimStart().startsWith('['))
    return (parse(text, file) as unknown[]).map((value) => ({ value, line: undefined }));
  return lines.flatMap((json, i) =>
    json.trim() === '' ? [] : { value: parse(json, `${file}:${i + 1}`), line: i + 1 },
  );
}

/** @param first the index of the first line that is neither blank nor a comment */
function parseEdnEntries(file: string, lines: string[], first: number): Located[] {
  const placeOf = (line: number) => `${file}:${line}`;
  // Remove an enclosing vector or list, so that the parser reports the line of each entry.
  if (/^\s*[[(]/.test(lines[first]!)) {
    const last = lines.findLastIndex((line) => !IS_BLANK.test(line));
    const end = /[\])]\s*(;[^"]*)?$/.exec(lines[last]!);
    if (end === null)
      throw new InputError(placeOf(last + 1), 'invalid EDN: the history has no closing bracket');
    lines[last] = lines[last]!.slice(0, end.index);
    lines[first] = lines[first]!.replace(/[[(]/, '');
  }
  // Jepsen may write each entry as a tagged record, such as `#jepsen.history.Op{...}`.
  return parseEdn(lines, placeOf).map(({ value, line }) => ({
    value: (value as { readonly val?: unknown } | null)?.val ?? value,
    line,
  }));
}

function parseLog(file: string, lines: readonly string[]): Located[] {
  // A console log also has other messages, and repeats operations in its final report.
  const isConsoleLog = lines.some((line) => LOG_LINE.exec(line)?.[1]?.includes('jepsen'));
  return lines.flatMap((text, i) => {
    const place = `${file}:${i + 1}`;
    const [, prefix, process, type, f, rest] = LOG_LINE.exec(text) ?? [];
    if (prefix === undefined && (isConsoleLog ? LOGGED_OPERATION.test(text) : !IS_BLANK.test(text)))
      throw new InputError(place, 'expected an operation such as "3 :invoke :write 5"');
    if (prefix?.includes('jepsen') !== isConsoleLog || process === ':nemesis') return [];
    // A tab separates the value from an error message, which need not be EDN.
    const [values, message] = rest!.trimEnd().split('\t');
    const [value, error = message] = parseEdnLine(values!, place);
    return { value: { process: Number(process), type, f, value, error }, line: i + 1 };
  });
}
