/** Parses EDN into plain values: keywords become strings, and lists become arrays. */

import { EDNListParser } from 'edn-data/dist/parse';
import { InputError } from '../../common/input-error';

/** A parsed value, and the line on which it ends. */
export interface Located {
  readonly value: unknown;
  readonly line: number | undefined;
}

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

/** Parses text that holds one EDN value, and ignores anything after that value. */
export function parseEdnValue(text: string, place: string): unknown {
  const [first] = parseEdn([text], () => place);
  if (first === undefined) throw new InputError(place, 'expected a value, such as nil, 0 or "a"');
  return first.value;
}
