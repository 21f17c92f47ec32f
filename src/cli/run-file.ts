/** Reads kept runs from disk: their run.json whole, their events a line at a time. */

import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readSavedRun, RUN_BYTES_MAX, type SavedRun } from '../history/saved-run';
import { PROTOCOLS, type Protocols } from '../node/membership/protocols';
import { InputError } from '../scenario/input-error';
import { textOf, Utf8Converter } from '../scenario/text-encoding';
import { reasonOf } from './system-error';

export const RUN_FILE = 'run.json';
export const EVENTS_FILE = 'events.ndjson';

/** A run that was kept, and where. */
export interface KeptRun {
  /** The run.json. */
  readonly file: string;
  readonly folder: string;
  readonly saved: SavedRun;
}

/**
 * @param given a folder that `--save` made, or the run.json in it
 * @param protocols those that it may name
 * @throws InputError where there is none, or it is no run
 */
export function readKeptRun(given: string, protocols: Protocols = PROTOCOLS): KeptRun {
  const stats = statSync(given, { throwIfNoEntry: false });
  const file = stats?.isDirectory() === true ? join(given, RUN_FILE) : given;
  if (stats?.isFile() === true && !isKeptRun(given)) {
    throw new InputError(given, `not a saved run: give a folder of run --save, or its ${RUN_FILE}`);
  }
  return {
    file,
    folder: dirname(file),
    saved: readSavedRun(file, textOf(file, bytesOf(file)), protocols),
  };
}

function bytesOf(file: string): Uint8Array {
  return withFile(file, (descriptor) => {
    const { size } = fstatSync(descriptor);
    if (size > RUN_BYTES_MAX) throw new InputError(file, `larger than ${RUN_BYTES_MAX} bytes`);
    const buffer = Buffer.alloc(size);
    let length = 0;
    for (let read = -1; read !== 0 && length < size; length += read) {
      read = readSync(descriptor, buffer, length, size - length, null);
    }
    return buffer.subarray(0, length);
  });
}

const CHUNK_BYTES = 1 << 16;
/** An event is smaller: keys and values have their bounds. */
const LINE_BYTES_MAX = 1 << 20;
const LINE_FEED = 10;

/** The lines of a file, one by one, however large it is. */
export class LineFile {
  /** Of the line that was given last, from 1. */
  line = 0;
  private readonly descriptor: number;
  private readonly buffer = Buffer.alloc(CHUNK_BYTES);
  private readonly converter = new Utf8Converter();
  private readonly decoder = new TextDecoder('utf-8', { fatal: true });
  /** What is left of what was read, in UTF-8. */
  private rest: Uint8Array = new Uint8Array();
  private isAtEnd = false;

  /** @throws InputError where it cannot be read */
  constructor(private readonly file: string) {
    this.descriptor = opened(file);
  }

  /**
   * The next line; undefined after the last.
   * @throws InputError for one of more than a megabyte or that is no text, or where reading fails
   */
  next(): string | undefined {
    const parts: Uint8Array[] = [];
    let length = 0;
    while (this.rest.length > 0 || this.fill()) {
      const { rest } = this;
      const found = rest.indexOf(LINE_FEED);
      const end = found < 0 ? rest.length : found;
      parts.push(Buffer.from(rest.subarray(0, end)));
      length += end;
      this.rest = rest.subarray(found < 0 ? end : found + 1);
      if (length > LINE_BYTES_MAX) {
        throw new InputError(
          `${this.file}:${this.line + 1}`,
          `longer than ${LINE_BYTES_MAX} bytes`,
        );
      }
      if (found >= 0) return this.give(parts);
    }
    return parts.length === 0 ? undefined : this.give(parts);
  }

  close(): void {
    closeSync(this.descriptor);
  }

  private give(parts: readonly Uint8Array[]): string {
    this.line++;
    try {
      return this.decoder.decode(Buffer.concat(parts)).replace(/\r$/, '');
    } catch {
      throw new InputError(`${this.file}:${this.line}`, 'not UTF-8 text');
    }
  }

  /** Reads on; false where there is nothing more. */
  private fill(): boolean {
    try {
      while (this.rest.length === 0 && !this.isAtEnd) {
        const length = readSync(this.descriptor, this.buffer, 0, CHUNK_BYTES, null);
        this.isAtEnd = length === 0;
        this.rest = this.isAtEnd
          ? this.converter.finish()
          : this.converter.add(this.buffer.subarray(0, length));
      }
      return this.rest.length > 0;
    } catch (error) {
      throw unreadable(this.file, error);
    }
  }
}

function withFile<T>(file: string, use: (descriptor: number) => T): T {
  const descriptor = opened(file);
  try {
    return use(descriptor);
  } catch (error) {
    throw error instanceof InputError ? error : unreadable(file, error);
  } finally {
    closeSync(descriptor);
  }
}

/** Files alone: a device, or a pipe that nobody feeds, may never end. */
function opened(file: string): number {
  try {
    if (!statSync(file).isFile()) throw new InputError(file, 'not a file');
    return openSync(file, 'r');
  } catch (error) {
    throw error instanceof InputError ? error : unreadable(file, error);
  }
}

function unreadable(file: string, error: unknown): InputError {
  return new InputError(file, `cannot be read: ${reasonOf(error)}`);
}

/** True for what `readKeptRun` takes: a folder, or a file that is named as its run is. */
export function isKeptRun(given: string): boolean {
  const isFolder = statSync(given, { throwIfNoEntry: false })?.isDirectory() === true;
  return isFolder || given.endsWith('.json');
}
