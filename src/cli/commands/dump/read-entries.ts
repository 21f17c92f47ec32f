/** Reads the input of `restore`: a dump, or a plain JSON object. */

import { InputError } from '../../../common/input-error';
import {
  type DumpEntry,
  FormatError,
  isBodyLine,
  isHeader,
  LINE_BYTES_MAX,
  parseLine,
} from './dump-format';
import { plainEntries } from './plain-object';
import { type ReadAt, TextScanner } from './text-scanner';

/** How much of the first line is examined. A plain object can be one huge line. */
const FIRST_LINE_BYTES_MAX = LINE_BYTES_MAX / 2;
const NO_HEADER =
  'this line belongs to a dump, but the header line of the dump is missing; restore the whole dump, or to import the fields as keys, put each on its own line';

/**
 * Yields the entries of a file in order. The file is known to be valid only after the last entry.
 * @param name the file name for error messages
 * @throws InputError with the line number if the file is malformed or truncated
 */
export function* readEntries(name: string, read: ReadAt): Generator<DumpEntry, void> {
  let scanner = new TextScanner(read);
  try {
    const first = scanner.peek() === '{' ? takeFirstLine(scanner) : '';
    if (isHeader(first)) yield* dumpEntries(scanner);
    else if (isBodyLine(first)) throw new FormatError(NO_HEADER);
    else {
      scanner = new TextScanner(read);
      yield* plainEntries(scanner);
    }
  } catch (error) {
    if (error instanceof FormatError)
      throw new InputError(`${name}:${scanner.line}`, error.message);
    throw error;
  }
}

function takeFirstLine(scanner: TextScanner): string {
  let length = 0;
  // Stop only at an ASCII byte, so that no character is split.
  return scanner.takeUntil((byte) => ++length > FIRST_LINE_BYTES_MAX && byte < 0x80);
}

function* dumpEntries(scanner: TextScanner): Generator<DumpEntry, void> {
  for (let keys = 0; scanner.peek() !== undefined; keys++) {
    const parsed = parseLine(scanner.takeUntil());
    if (typeof parsed !== 'number') {
      yield parsed;
      continue;
    }
    if (parsed !== keys) {
      throw new FormatError(
        `the last line reports ${parsed} keys, but the file contains ${keys}; if you edited the file, update the "keys" field`,
      );
    }
    if (scanner.peek() === undefined) return;
    throw new FormatError('unexpected text after the trailer; restore each dump separately');
  }
  throw new FormatError('the dump ends here without its trailer; the file is truncated');
}
