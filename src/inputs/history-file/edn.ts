/** Parses EDN into plain values: keywords become strings, and lists become arrays. */

import { EDNListParser } from 'edn-data/dist/parse';
import { InputError } from '../../common/input-error';

/** A parsed value, and the line on which it ends. */
export interface Located {
  readonly value: unknown;
  readonly line: number | undefined;
}

/** The limit on nesting. Comparing and printing values is recursive. */
const DEPTH_MAX = 100;

/**
 * Parses a sequence of EDN values.
 * @param placeOf formats the location of a line, starting at 1, for an error message
 * @throws InputError if the text is not EDN
 */
export function parseEdn(lines: readonly string[], placeOf: (line: number) => string): Located[] {
  const parser = new EDNListParser({
    mapAs: 'object',
    keywordAs: 'string',
    listAs: 'array',
    objectKeysAs: 'string',
    // Dates cannot be compared by content.
    tagHandlers: { inst: (text) => text },
  });
  // The parser reads the elements of one list, so enclose the text in a list.
  parser.next('(');
  const values: Located[] = [];
  let lastComplete = 0;
  for (const [i, text] of lines.entries()) {
    try {
      // The line break ends the last value, and the space makes the parser return it.
      for (const value of parser.next(`${text}\n `)) values.push({ value, line: i + 1 });
    } catch (error) {
      const problem = error instanceof TypeError ? 'unmatched "]"' : (error as Error).message;
      throw new InputError(placeOf(i + 1), `invalid EDN: ${problem}`);
    }
    if (parser.isDone()) throw new InputError(placeOf(i + 1), 'invalid EDN: unmatched ")"');
    if (parser.stack.length === 0 && parser.state === '') lastComplete = i + 1;
  }
  if (lastComplete === lines.length) return values;
  throw new InputError(placeOf(lastComplete + 1), 'invalid EDN: a bracket or string is not closed');
}

/** Parses a line that holds at least one EDN value. */
export function parseEdnLine(text: string, place: string): unknown[] {
  const values = parseEdn([text], () => place).map(({ value }) => value);
  if (values.length === 0) throw new InputError(place, 'expected a value, such as nil, 0 or "a"');
  return values;
}

/** Parses text that holds exactly one EDN value. */
export function parseEdnValue(text: string, place: string): unknown {
  const [value, ...more] = parseEdnLine(text, place);
  if (more.length > 0) throw new InputError(place, 'expected one value; put a string in quotes');
  requireShallow(value, place);
  return value;
}

/** @throws InputError if lists and maps are nested too deeply */
export function requireShallow(value: unknown, place: string, depth = 0): void {
  if (typeof value !== 'object' || value === null) return;
  if (depth > DEPTH_MAX)
    throw new InputError(place, `lists and maps are nested more than ${DEPTH_MAX} levels deep`);
  for (const part of Object.values(value)) requireShallow(part, place, depth + 1);
}
