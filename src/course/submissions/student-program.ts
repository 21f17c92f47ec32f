/** Builds and runs a temporary copy of a student's program, as the course's graders do. */

import { closeSync, existsSync, fstatSync, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { InputError, InputErrors } from '../../common/input-error';
import { copyDirectory } from '../../os/copy-directory';
import { onExit } from '../../os/exit-hooks';
import { describeSystemError } from '../../common/system-error';
import { type ProcessExit, type ProcessLimits, runInProcessGroup } from '../../os/process-group';
import { buildEnvironment } from './student-environment';

/**
 * Resource limits for one run of a student's program. They are generous: a typical run takes 0.1 s
 * and logs at most 1 MB.
 */
export const RUN_LIMITS: ProcessLimits = { seconds: 30, megabytes: 256 };
const BUILD_LIMITS: ProcessLimits = { seconds: 600, megabytes: 256 };
const ERRORS_SHOWN = 5;
/** Number of bytes read from the start or the end of the captured stderr. */
const ERROR_BYTES = 1 << 16;
/** Exit codes of sh for a program that is not executable or not found. */
const NOT_EXECUTABLE = 126;
const NOT_FOUND = 127;
/**
 * Highest normal exit code. A shell reports a process killed by a signal as 128 plus the signal
 * number.
 */
const CODE_MAX = 128;

/** Temporary directories to remove on exit. */
const directories = new Set<string>();

function removeDirectories(): void {
  // Retry the removal, because a process that was just killed may still be creating a file.
  for (const directory of directories)
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  directories.clear();
}

export interface ProgramRun {
  /** Path of the dbg.log, if the program wrote one. */
  readonly log: string | undefined;
  /** If set, the reason why the run earns no points regardless of its log. */
  readonly failure: string | undefined;
  readonly isTimedOut: boolean;
  /** The last line of stderr if the program exited abnormally, otherwise empty. */
  readonly lastError: string;
}

export class StudentProgram {
  /** Temporary directory for the copy of the student's program and all of its output. */
  readonly directory: string;
  private readonly copy: string;
  private readonly errors: string;
  /** Unix time, in whole seconds, at which the previous run ended. */
  private lastSecond = NaN;

  /**
   * Creates a temporary directory in which to build and run a student's program.
   * @param original the directory that contains the program's Makefile
   */
  constructor(private readonly original: string) {
    onExit(removeDirectories);
    try {
      this.directory = mkdtempSync(join(tmpdir(), 'ringsim-'));
    } catch (error) {
      throw new InputError(tmpdir(), `cannot be written: ${describeSystemError(error)}`);
    }
    directories.add(this.directory);
    this.copy = join(this.directory, 'program');
    this.errors = join(this.directory, 'errors.txt');
  }

  /**
   * Copies the student's program to the temporary directory and builds it with make.
   * @throws InputError if the directory cannot be copied or the build fails
   */
  async build(): Promise<void> {
    const { original, copy, errors } = this;
    try {
      copyDirectory(original, copy);
    } catch (error) {
      throw new InputError(original, `cannot be copied: ${describeSystemError(error)}`);
    }
    const env = buildEnvironment();
    // Like the course's graders, ignore a failing `make clean`.
    await runInProcessGroup(['make', 'clean'], copy, errors, env, BUILD_LIMITS);
    const ended = await runInProcessGroup(['make'], copy, errors, env, BUILD_LIMITS);
    if (ended.code === NOT_FOUND) throw new InputError('make', 'is not installed');
    if (ended.code !== 0) {
      const why = describeFailure(ended, BUILD_LIMITS) ?? `make exited with code ${ended.code}`;
      throw new InputErrors([`${original}: build failed: ${why}`, ...this.firstErrors()]);
    }
    if (existsSync(join(copy, 'Application'))) return;
    throw new InputError(original, 'make did not produce a program named Application');
  }

  /**
   * Runs the student's program once. These programs seed their random number generator with the
   * time in seconds, so this first waits for the clock to advance to avoid reusing the previous
   * seed.
   * @param scenario the name of a file in `testcases`, without its extension
   */
  async run(scenario: string, limits: ProcessLimits): Promise<ProgramRun> {
    const log = join(this.copy, 'dbg.log');
    rmSync(log, { recursive: true, force: true });
    while (secondNow() === this.lastSecond) await pause(1000 - (Date.now() % 1000));
    const command = ['./Application', `./testcases/${scenario}.conf`];
    const env = buildEnvironment();
    const ended = await runInProcessGroup(command, this.copy, this.errors, env, limits);
    this.lastSecond = secondNow();
    if (ended.code === NOT_EXECUTABLE) {
      const help =
        'make the file executable, or set TMPDIR to a directory that is not mounted noexec';
      throw new InputError(this.original, `cannot execute Application: ${help}`);
    }
    const hasLog = existsSync(log);
    const failure =
      describeFailure(ended, limits) ?? (hasLog ? undefined : 'did not write dbg.log');
    const lastError = ended.code === 0 ? '' : (readLines(this.errors, 'end').at(-1) ?? '');
    return { log: hasLog ? log : undefined, failure, isTimedOut: ended.isTimedOut, lastError };
  }

  /** Removes the temporary directories. */
  remove(): void {
    removeDirectories();
  }

  /**
   * Returns the first compiler and linker errors or, if there are none, the last lines of stderr.
   */
  private firstErrors(): string[] {
    // The linker prints absolute paths; strip the temporary directory, which means nothing to the
    // user.
    const lines = readLines(this.errors, 'start').map((line) =>
      line.replaceAll(`${this.copy}/`, ''),
    );
    const errors = lines.filter((line) => /\berror:|undefined (reference|symbol)/i.test(line));
    return errors.length > 0 ? errors.slice(0, ERRORS_SHOWN) : lines.slice(-ERRORS_SHOWN);
  }
}

function describeFailure(
  { code, signal, isTimedOut }: ProcessExit,
  limits: ProcessLimits,
): string | undefined {
  if (isTimedOut) return `timed out after ${limits.seconds} s`;
  if (signal === 'SIGXFSZ') return `exceeded the ${limits.megabytes} MB file size limit`;
  if (signal !== null) return `crashed (${signal})`;
  return code !== null && code > CODE_MAX ? `crashed (exit code ${code})` : undefined;
}

/** Returns the non-empty lines at the start or the end of a file. */
function readLines(file: string, which: 'start' | 'end'): string[] {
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
