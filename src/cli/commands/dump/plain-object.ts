/**
 * Reads the entries of a plain `{"key": "value"}` file one at a time. `JSON.parse` would hold the
 * whole file in memory, and does not report line numbers.
 */

import { quoteInput } from '../../../common/input-error';
import { type DumpEntry, FormatError, parseEntry } from './dump-format';
import type { TextScanner } from './text-scanner';

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const NUMBER_OR_BOOLEAN = /^(?:true|false|-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?)$/;

export function* plainEntries(scanner: TextScanner): Generator<DumpEntry, void> {
  if (!scanner.accept('{')) {
    throw new FormatError(
      'the file must be uncompressed UTF-8 text that contains either a dump or one JSON object of keys and values',
    );
  }
  if (!scanner.accept('}')) {
    do {
      const key = takeString(scanner);
      expect(scanner, ':', '":" after the key');
      yield parseEntry({ key, value: takeValue(scanner, key) });
    } while (scanner.accept(','));
    expect(scanner, '}', '"," or "}"');
  }
  if (scanner.peek() !== undefined) {
    throw new FormatError(
      'unexpected text after the JSON object; a dump must start with its header and have one object per line',
    );
  }
}

/** Consumes a string, or a number or boolean, which is returned as it is spelled. */
function takeValue(scanner: TextScanner, key: string): string {
  const first = scanner.peek();
  if (first === '"' || first === undefined) return takeString(scanner);
  const word = scanner.takeUntil((byte) => ',} \t\r'.includes(String.fromCharCode(byte)));
  if (NUMBER_OR_BOOLEAN.test(word)) return word;
  throw new FormatError(
    `the value of ${quoteInput(key)} must be a string, number or boolean; to store JSON as text, convert the file with: jq 'map_values(tostring)'`,
  );
}

function takeString(scanner: TextScanner): string {
  expect(scanner, '"', 'a string in double quotes');
  let isEscaped = false;
  const content = scanner.takeUntil((byte) => {
    const isEnd = byte === QUOTE && !isEscaped;
    isEscaped = byte === BACKSLASH && !isEscaped;
    return isEnd;
  });
  if (scanner.isAtLineEnd())
    throw new FormatError('a string has no closing quote; the file is truncated or damaged');
  scanner.accept('"');
  try {
    return JSON.parse(`"${content}"`) as string;
  } catch {
    throw new FormatError('a string contains an invalid escape or an unescaped control character');
  }
}

function expect(scanner: TextScanner, character: string, description: string): void {
  if (scanner.accept(character)) return;
  const cause = scanner.peek() === undefined ? '; the file is truncated' : '';
  throw new FormatError(`expected ${description}${cause}`);
}
