/** A student's program: a copy of its folder, built and run as the course's graders do it. */

import { closeSync, existsSync, fstatSync, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { InputError, InputErrors } from '../scenario/input-error';
import { copyFolder } from './copy-folder';
import { beforeEnding } from './ending';
import { reasonOf } from './system-error';
import { type Ended, type Limits, runGroup } from './process-group';

/** A run takes a tenth of a second, and its log a megabyte at most. */
export const RUN_LIMITS: Limits = { seconds: 30, megabytes: 256 };
const BUILD_LIMITS: Limits = { seconds: 600, megabytes: 256 };
const ERRORS_SHOWN = 5;
/** Of what was written to stderr, the beginning or the end that is looked at. */
const ERROR_BYTES = 1 << 16;
/** What sh ends with where it may not run a program, or finds none. */
const [NOT_RUN, NOT_FOUND] = [126, 127];
/** Exit codes above it are signals, as a shell tells them. */
const CODE_MAX = 128;

/** Temporary folders, which go when this program ends. */
const folders = new Set<string>();

function removeFolders(): void {
  // What was only just ended may have written a last file.
  for (const folder of folders) rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  folders.clear();
}

/** How a run of the program went. */
export interface ProgramRun {
  /** Where its log is, if it wrote one. */
  readonly log: string | undefined;
  /** Why it earns nothing, whatever its log has. */
  readonly failure: string | undefined;
  readonly isTooLate: boolean;
  /** The last line that it wrote to stderr, where it did not end well. */
  readonly said: string;
}

export class CourseProgram {
  /** For whatever is made of the program. */
  readonly folder: string;
  private readonly copy: string;
  private readonly errors: string;
  /** The second in which the last run ended. */
  private lastSecond = NaN;

  /** @param original the folder of its Makefile */
  constructor(private readonly original: string) {
    beforeEnding(removeFolders);
    try {
      this.folder = mkdtempSync(join(tmpdir(), 'ringsim-'));
    } catch (error) {
      throw new InputError(tmpdir(), `cannot be written: ${reasonOf(error)}`);
    }
    folders.add(this.folder);
    this.copy = join(this.folder, 'program');
    this.errors = join(this.folder, 'errors.txt');
  }

  /** @throws InputError where the folder cannot be copied, or the program does not build */
  async build(): Promise<void> {
    const { original, copy, errors } = this;
    try {
      copyFolder(original, copy);
    } catch (error) {
      throw new InputError(original, `cannot be copied: ${reasonOf(error)}`);
    }
    // A make that runs this program is not that of the student; errors are looked for in English.
    const own = Object.entries(process.env).filter(([name]) => !/^(MAKE|MFLAGS)/.test(name));
    const env = { ...Object.fromEntries(own), LC_ALL: 'C' };
    // Graders do not mind where there is nothing to clean.
    await runGroup(['make', 'clean'], copy, errors, env, BUILD_LIMITS);
    const ended = await runGroup(['make'], copy, errors, env, BUILD_LIMITS);
    if (ended.code === NOT_FOUND) throw new InputError('make', 'is not installed');
    if (ended.code !== 0) {
      const why = failureOf(ended, BUILD_LIMITS) ?? `make ended with exit code ${ended.code}`;
      throw new InputErrors([`${original}: does not build: ${why}`, ...this.firstErrors()]);
    }
    if (existsSync(join(copy, 'Application'))) return;
    throw new InputError(original, 'its make builds no Application');
  }

  /**
   * Runs it once. The course's programs draw by the clock's second, so each run begins in a later one
   * than that in which the last has ended: no two draw the same, however slow the machine is.
   * @param scenario the name of a file in `testcases`, without its ending
   */
  async run(scenario: string, limits: Limits): Promise<ProgramRun> {
    const log = join(this.copy, 'dbg.log');
    rmSync(log, { recursive: true, force: true });
    while (secondNow() === this.lastSecond) await pause(1000 - (Date.now() % 1000));
    const command = ['./Application', `./testcases/${scenario}.conf`];
    const ended = await runGroup(command, this.copy, this.errors, process.env, limits);
    this.lastSecond = secondNow();
    if (ended.code === NOT_RUN) {
      const help = 'make it executable, or set TMPDIR to a folder where programs may run';
      throw new InputError(this.original, `its Application may not be run: ${help}`);
    }
    const hasLog = existsSync(log);
    const failure = failureOf(ended, limits) ?? (hasLog ? undefined : 'wrote no dbg.log');
    const said = ended.code === 0 ? '' : (linesOf(this.errors, 'end').at(-1) ?? '');
    return { log: hasLog ? log : undefined, failure, isTooLate: ended.isTooLate, said };
  }

  /** Removes all that was made. */
  remove(): void {
    removeFolders();
  }

  /** The compiler's and the linker's; where there are none, what was said last. */
  private firstErrors(): string[] {
    // A linker names files by their whole path, which nobody but this program knows.
    const lines = linesOf(this.errors, 'start').map((line) => line.replaceAll(`${this.copy}/`, ''));
    const errors = lines.filter((line) => /\berror:|undefined (reference|symbol)/i.test(line));
    return errors.length > 0 ? errors.slice(0, ERRORS_SHOWN) : lines.slice(-ERRORS_SHOWN);
  }
}

function failureOf({ code, signal, isTooLate }: Ended, limits: Limits): string | undefined {
  if (isTooLate) return `did not end within ${limits.seconds} s`;
  if (signal === 'SIGXFSZ') return `wrote a file of more than ${limits.megabytes} MB`;
  if (signal !== null) return `crashed (${signal})`;
  return code !== null && code > CODE_MAX ? `crashed (exit code ${code})` : undefined;
}

/** Lines with anything in them. */
function linesOf(file: string, which: 'start' | 'end'): string[] {
  const descriptor = openSync(file, 'r');
  try {
    const { size } = fstatSync(descriptor);
    const buffer = Buffer.alloc(Math.min(size, ERROR_BYTES));
    const from = which === 'start' ? 0 : size - buffer.length;
    const length = readSync(descriptor, buffer, 0, buffer.length, from);
    const lines = buffer.toString('utf8', 0, length).split('\n');
    return lines.map((line) => line.trim()).filter((line) => line !== '');
  } finally {
    closeSync(descriptor);
  }
}

function secondNow(): number {
  return Math.floor(Date.now() / 1000);
}
