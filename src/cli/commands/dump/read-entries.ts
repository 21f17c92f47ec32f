/** Reads the input of `restore`: a dump, or a plain JSON object. */

import { createHash } from 'node:crypto';
import { InputError } from '../../../common/input-error';
import {
  CHECKSUM,
  type DumpEntry,
  FormatError,
  isBodyLine,
  type Header,
  LINE_BYTES_MAX,
  parseHeader,
  parseLine,
} from './dump-format';
import { plainEntries } from './plain-object';
import { type ReadAt, TextScanner } from './text-scanner';

/** How much of the first line is examined. A plain object can be one huge line. */
const FIRST_LINE_BYTES_MAX = LINE_BYTES_MAX / 2;
const NO_HEADER =
  'this line belongs to a dump, but the header line of the dump is missing; restore the whole dump, or to import the fields as keys, put each on its own line';
const WRONG_CHECKSUM =
  'the dump does not match its checksum, so it is damaged or has been edited; use another copy, or pass --skip-checksum to restore it as it is';

/**
 * Yields the entries of a file in order. The file is known to be valid only after the last entry.
 * @param name the file name for error messages
 * @throws InputError with the line number if the file is malformed, truncated or damaged
 */
export function* readEntries(
  name: string,
  read: ReadAt,
  verifiesChecksum: boolean,
): Generator<DumpEntry, void> {
  let scanner = new TextScanner(read);
  try {
    const first = scanner.peek() === '{' ? takeFirstLine(scanner) : '';
    const header = parseHeader(first);
    if (header !== undefined) yield* dumpEntries(scanner, first, header, verifiesChecksum);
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

function* dumpEntries(
  scanner: TextScanner,
  firstLine: string,
  { hasChecksum }: Header,
  verifiesChecksum: boolean,
): Generator<DumpEntry, void> {
  // Space around a line does not count, so a dump may have been saved with CRLF line endings.
  const hash = createHash(CHECKSUM).update(`${firstLine.trimEnd()}\n`);
  for (let keys = 0; scanner.peek() !== undefined; keys++) {
    const line = scanner.takeUntil();
    const parsed = parseLine(line);
    if ('key' in parsed) {
      if (verifiesChecksum) hash.update(`${line.trimEnd()}\n`);
      yield parsed;
      continue;
    }
    if (parsed.keys !== keys) {
      throw new FormatError(
        `the last line reports ${parsed.keys} keys, but the file contains ${keys}; if you edited the file, update the "keys" field`,
      );
    }
    const isProtected = hasChecksum || parsed.checksum !== undefined;
    if (verifiesChecksum && isProtected && parsed.checksum !== hash.digest('hex'))
      throw new FormatError(WRONG_CHECKSUM);
    if (scanner.peek() === undefined) return;
    throw new FormatError('unexpected text after the trailer; restore each dump separately');
  }
  throw new FormatError('the dump ends here without its trailer; the file is truncated');
}
