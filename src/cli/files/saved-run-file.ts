/** Reads the files of a saved run: run.json is loaded whole, and the events file line by line. */

import { closeSync, fstatSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readSavedRun, RUN_BYTES_MAX, RUN_FILE, type SavedRun } from '../../history/saved-run';
import { escapeControlCharacters, InputError } from '../../common/input-error';
import { decodeText, Utf8Converter } from '../../common/text-encoding';
import { unreadable } from '../../common/system-error';
import { describePlugins, NO_PLUGINS, type Plugins } from '../../scenario/builder/plugins';
import { hasPlugins } from '../../scenario/model/under-test';
import { changedVersions, mapApps, withPrograms } from '../../scenario/builder/programs';
import { programLoader } from '../../inputs/app-programs';
import { VERSION } from '../../common/bundle';
import { warn } from '../terminal/terminal';
import { pluginDigestOf } from './plugin-sources';

/** A saved run and its location. */
export interface SavedRunFile {
  /** Path of the run.json. */
  readonly file: string;
  readonly directory: string;
  readonly saved: SavedRun;
  /** Whether a program of `apps` differs from the one that the run was made with. */
  readonly hasChangedProgram: boolean;
  /** Whether a plug-in, or a file that it imports, is known to differ in the same way. */
  readonly hasChangedPlugin: boolean;
}

/**
 * Reads and validates the run.json of a saved run.
 * @param given a directory written by `--save`, or the run.json in it
 * @param plugins the plug-ins that the run was made with
 * @throws InputError if the path does not exist or is not a valid saved run
 */
export function readSavedRunFile(given: string, plugins: Plugins = NO_PLUGINS): SavedRunFile {
  const stats = statSync(given, { throwIfNoEntry: false });
  const file = stats?.isDirectory() === true ? join(given, RUN_FILE) : given;
  if (stats?.isFile() === true && !isSavedRunPath(given)) {
    throw new InputError(
      given,
      `not a saved run: pass a directory written by "run --save", or its ${RUN_FILE}`,
    );
  }
  const directory = dirname(file);
  const saved = readSavedRun(file, decodeText(file, readBytes(file)), plugins);
  const load = programLoader(directory);
  const scenario = mapApps(saved.scenario, (app) => withPrograms(app, load));
  const changed = (scenario.apps ?? []).flatMap((app, i) =>
    changedVersions(app, saved.scenario.apps![i]!),
  );
  for (const run of new Set(changed.map((app) => app.run)))
    warn(escapeControlCharacters(`warning: ${run} or its imports changed after the run was saved`));
  const { pluginDigest } = saved;
  const hasChangedPlugin = pluginDigest !== undefined && pluginDigest !== pluginDigestOf(scenario);
  if (hasChangedPlugin) {
    const names = escapeControlCharacters(describePlugins(scenario) ?? 'a plug-in');
    warn(`warning: ${names} or its imports changed after the run was saved`);
  }
  const hasChangedProgram = changed.length > 0;
  return { file, directory, saved: { ...saved, scenario }, hasChangedProgram, hasChangedPlugin };
}

/** Says why the replay of a saved run differs from it, provided that its run.json is unedited. */
export function explainDivergence(kept: SavedRunFile): string {
  const { ringsim, scenario } = kept.saved;
  if (kept.hasChangedPlugin || kept.hasChangedProgram)
    return 'Your code has changed since the run was saved, so the replay differs.';
  if (ringsim !== VERSION)
    return `This version of ringsim (${VERSION}) does not reproduce the saved run.`;
  const cause = hasPlugins(scenario.cluster)
    ? 'Check whether a package that your plug-in imports has changed, and whether the plug-in reads anything outside the simulation.'
    : 'This is a bug in ringsim.';
  return `The replay diverged from the saved run. ${cause}`;
}

function readBytes(file: string): Uint8Array {
  return withFile(file, (descriptor) => {
    const { size } = fstatSync(descriptor);
    if (size > RUN_BYTES_MAX)
      throw new InputError(
        file,
        `the file exceeds the size limit of ${RUN_BYTES_MAX} bytes for a saved run`,
      );
    const buffer = Buffer.alloc(size);
    let length = 0;
    for (let read = -1; read !== 0 && length < size; length += read) {
      read = readSync(descriptor, buffer, length, size - length, null);
    }
    return buffer.subarray(0, length);
  });
}

const CHUNK_BYTES = 1 << 16;
/**
 * Maximum length of a line in the events file. Any valid event fits, because key and value sizes
 * are limited.
 */
const LINE_BYTES_MAX = 1 << 20;
const LINE_FEED = 10;

/** Reads a file of any size line by line. */
export class FileLineReader {
  /** The 1-based line number of the most recently returned line. */
  line = 0;
  private readonly descriptor: number;
  private readonly buffer = Buffer.alloc(CHUNK_BYTES);
  private readonly converter = new Utf8Converter();
  private readonly decoder = new TextDecoder('utf-8', { fatal: true });
  /** Bytes that were read and converted to UTF-8 but not yet returned. */
  private rest: Uint8Array = new Uint8Array();
  private isAtEnd = false;

  /**
   * Opens the file for reading.
   * @throws InputError if the file cannot be opened
   */
  constructor(private readonly file: string) {
    this.descriptor = openRegularFile(file);
  }

  /**
   * Returns the next line, or undefined at the end of the file.
   * @throws InputError if the line exceeds 1 MiB or is not valid text, or if reading fails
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
          `the line exceeds the limit of ${LINE_BYTES_MAX} bytes`,
        );
      }
      if (found >= 0) return this.decodeLine(parts);
    }
    return parts.length === 0 ? undefined : this.decodeLine(parts);
  }

  close(): void {
    closeSync(this.descriptor);
  }

  private decodeLine(parts: readonly Uint8Array[]): string {
    this.line++;
    try {
      return this.decoder.decode(Buffer.concat(parts)).replace(/\r$/, '');
    } catch {
      throw new InputError(`${this.file}:${this.line}`, 'not UTF-8 text');
    }
  }

  /** Refills the buffer. Returns false at the end of the file. */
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
  const descriptor = openRegularFile(file);
  try {
    return use(descriptor);
  } catch (error) {
    throw error instanceof InputError ? error : unreadable(file, error);
  } finally {
    closeSync(descriptor);
  }
}

/** Opens only regular files, because reading a device or a pipe could block forever. */
function openRegularFile(file: string): number {
  try {
    if (!statSync(file).isFile()) throw new InputError(file, 'not a file');
    return openSync(file, 'r');
  } catch (error) {
    throw error instanceof InputError ? error : unreadable(file, error);
  }
}

/** Whether the path is a readable directory without a run.json. */
export function lacksRunFile(given: string): boolean {
  try {
    return !readdirSync(given).includes(RUN_FILE);
  } catch {
    return false;
  }
}

/** True if the path looks like a saved run: a directory or a `.json` file. */
export function isSavedRunPath(given: string): boolean {
  const isDirectory = statSync(given, { throwIfNoEntry: false })?.isDirectory() === true;
  return isDirectory || given.endsWith('.json');
}
