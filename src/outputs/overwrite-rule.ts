/**
 * The rule for every file that a command or the library writes: it replaces only an empty file, or an
 * unedited output of the same format.
 */

import {
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { InputError } from '../common/input-error';
import { unwritable } from '../common/system-error';
import { digestOf } from '../history/canonical-json';

/** How much of each end of a data file identifies it. The file itself can exceed the memory. */
const END_BYTES = 4096;

export interface OutputFormat {
  /** What an error message calls such a file, such as `an event log`. */
  readonly name: string;
  /** Whether ringsim wrote this file in this format, and it shows no edit. */
  readonly isOwn: (path: string) => boolean;
  /** Appends the checksum that `isOwn` requires. */
  readonly seal?: (text: string) => string;
}

/** A format that has comments. Its last line is a checksum, which reveals any edit. */
export function sealedFormat(name: string, opening: string, closing = ''): OutputFormat {
  const sealOf = (text: string) =>
    `${opening}ringsim checksum ${digestOf([name, text])}${closing}\n`;
  const seal = (text: string) => text + sealOf(text);
  const isOwn = (path: string) => {
    const { tail } = readEnds(path);
    if (!tail.includes('ringsim checksum')) return false;
    const text = readFileSync(path, 'utf8');
    return text === seal(text.slice(0, -sealOf('').length));
  };
  return { name, isOwn, seal };
}

/** A format that other programs parse, and that has no room for a checksum. */
export function dataFormat(name: string, start: RegExp, end: RegExp): OutputFormat {
  const isOwn = (path: string) => {
    const { head, tail } = readEnds(path);
    return start.test(head) && end.test(tail);
  };
  return { name, isOwn };
}

/** Whether writing to a path destroys nothing of the user's. */
export function mayOverwrite(path: string, format: OutputFormat): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats === undefined || (stats.isFile() && (stats.size === 0 || format.isOwn(path)));
}

/**
 * @param place the flag or function that names the output
 * @throws InputError unless the rule allows writing to the path
 */
export function requireMayOverwrite(place: string, path: string, format: OutputFormat): void {
  try {
    if (mayOverwrite(path, format)) return;
  } catch (error) {
    throw unwritable(place, error);
  }
  // Earlier releases wrote no checksum, so their files look edited.
  const writer = format.seal === undefined ? 'ringsim' : 'a release after 0.13';
  throw new InputError(
    place,
    `${path} was edited, or is not ${format.name} that ${writer} wrote; move or delete it, or choose a different path`,
  );
}

/**
 * Writes a whole file and its missing directories, if the rule allows it.
 * @throws InputError if the file cannot be written
 */
export function writeOutput(
  place: string,
  path: string,
  format: OutputFormat,
  text: string,
  mode?: number,
): void {
  requireMayOverwrite(place, path, format);
  try {
    mkdirSync(dirname(path), { recursive: true });
    // A write sets the mode only of a new file.
    if (mode !== undefined && existsSync(path)) chmodSync(path, mode);
    writeFileSync(path, format.seal?.(text) ?? text, { mode });
  } catch (error) {
    throw unwritable(place, error);
  }
}

export function readEnds(path: string): { head: string; tail: string } {
  const descriptor = openSync(path, 'r');
  const read = (position: number) => {
    const bytes = Buffer.alloc(END_BYTES);
    return bytes.toString('utf8', 0, readSync(descriptor, bytes, 0, END_BYTES, position));
  };
  try {
    return { head: read(0), tail: read(Math.max(0, statSync(path).size - END_BYTES)) };
  } finally {
    closeSync(descriptor);
  }
}
