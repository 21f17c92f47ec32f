/** Reads the files of a saved run: run.json is loaded whole, and the events file line by line. */

import { closeSync, fstatSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readSavedRun, RUN_BYTES_MAX, RUN_FILE, type SavedRun } from '../../history/saved-run';
import { escapeControlCharacters, InputError } from '../../common/input-error';
import { decodeText, encodingOf } from '../../common/decode-text';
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
const LINE_LENGTH_MAX = 1 << 20;
const LINE_FEED = 10;

/** Reads a file of any size line by line. */
export class FileLineReader {
  /** The 1-based line number of the most recently returned line. */
  line = 0;
  private readonly descriptor: number;
  private readonly buffer = Buffer.alloc(CHUNK_BYTES);
  private decoder: InstanceType<typeof TextDecoder> | undefined;
  /** Bytes that were read but not yet decoded. */
  private bytes = this.buffer.subarray(0, 0);
  /** Text that was decoded but not yet returned. */
  private rest = '';

  /**
   * Opens the file for reading.
   * @throws InputError if the file cannot be opened
   */
  constructor(private readonly file: string) {
    this.descriptor = openRegularFile(file);
  }

  /**
   * Returns the next line, or undefined at the end of the file.
   * @throws InputError if the line is too long or is not valid text, or if reading fails
   */
  next(): string | undefined {
    let text = '';
    let piece: string | undefined = this.rest;
    while (piece !== undefined && !piece.includes('\n')) {
      text += piece;
      if (text.length > LINE_LENGTH_MAX)
        throw this.damage(`the line exceeds the limit of ${LINE_LENGTH_MAX} characters`);
      piece = this.decodeMore();
    }
    if (piece === undefined && text === '') return undefined;
    const [end = ''] = piece?.split('\n', 1) ?? [];
    this.rest = piece?.slice(end.length + 1) ?? '';
    this.line++;
    return (text + end).replace(/\r$/, '');
  }

  close(): void {
    closeSync(this.descriptor);
  }

  /**
   * Returns undefined at the end of the file. Stops at a line feed, so that invalid bytes are
   * reported with their own line.
   */
  private decodeMore(): string | undefined {
    if (this.bytes.length === 0) this.bytes = this.read();
    const { bytes } = this;
    const piece = bytes.subarray(0, bytes.indexOf(LINE_FEED) + 1 || bytes.length);
    this.bytes = bytes.subarray(piece.length);
    this.decoder ??= new TextDecoder(encodingOf(bytes), { fatal: true });
    try {
      const text = this.decoder.decode(piece, { stream: piece.length > 0 });
      return piece.length > 0 ? text : undefined;
    } catch {
      throw this.damage(`not ${this.decoder.encoding.toUpperCase()} text`);
    }
  }

  private read() {
    try {
      return this.buffer.subarray(0, readSync(this.descriptor, this.buffer, 0, CHUNK_BYTES, null));
    } catch (error) {
      throw unreadable(this.file, error);
    }
  }

  private damage(problem: string): InputError {
    return new InputError(`${this.file}:${this.line + 1}`, problem);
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
