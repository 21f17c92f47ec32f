/** Finds the logs to grade in a directory that has one subdirectory per student. */

import { type Dirent, opendirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { scenarioInFileName } from '../grade/detect-scenario';
import { InputError } from '../../common/input-error';
import { describeSystemError } from '../../common/system-error';

/** Maximum number of students in a class, and of directory entries per student. */
const ENTRIES_MAX = 10_000;
/** Maximum depth searched below a student's directory. */
const DEPTH_MAX = 3;
const LINK = 'symbolic links are not followed';
export const ARCHIVE = /(\.(zip|tar|tgz|gz|bz2|xz|zst|7z|rar))+$/i;
export const PACKED = 'an archive; extract it first';

export interface FoundLog {
  readonly path: string;
  /** Why the log cannot be graded, if that is known before reading it. */
  readonly problem?: string;
}

export interface Student {
  readonly name: string;
  readonly logs: readonly FoundLog[];
}

export interface SkippedEntry {
  readonly path: string;
  readonly why: string;
}

export interface Submissions {
  readonly students: readonly Student[];
  /** The entries of a class that belong to no student, and those of a student that may hide logs. */
  readonly skipped: readonly SkippedEntry[];
}

/**
 * Returns the students and their logs, sorted by name. A directory that directly contains logs, or
 * subdirectories named after scenarios, is treated as a single student.
 * @throws InputError if the directory cannot be read, has too many entries or contains no logs
 */
export function findSubmissions(directory: string): Submissions {
  const found = listSubmissions(directory);
  const logs = found.students.flatMap((student) => student.logs);
  if (logs.some(({ path }) => isLog(path))) return found;
  const fix = logs.some(({ problem }) => problem === PACKED)
    ? 'extract the archives first'
    : 'pass a directory that contains dbg.log files or one subdirectory of logs per student';
  throw new InputError(directory, `no logs found; ${fix}`);
}

function listSubmissions(directory: string): Submissions {
  let all;
  try {
    all = new DirectoryLister().list(directory);
  } catch (error) {
    throw new InputError(directory, `cannot be read: ${describeSystemError(error, directory)}`);
  }
  const entries = all.filter((entry) => !isHidden(entry));
  const directories = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  // Decide whether the directory belongs to one student or has a subdirectory per student. One
  // subdirectory name that merely contains a scenario name is not conclusive: `team-update`
  // contains `update` but may be a team's name.
  const isOne =
    entries.some((entry) => !entry.isDirectory() && isLog(entry.name)) ||
    directories.some((name) => scenarioInFileName(name) === name.toLowerCase()) ||
    (directories.length > 0 && directories.every((name) => scenarioInFileName(name) !== undefined));
  const skipped: SkippedEntry[] = [];
  if (isOne) {
    const logs = findLogs(directory, skipped);
    return { students: [{ name: basename(resolve(directory)), logs }], skipped };
  }
  const students: Student[] = [];
  for (const entry of all) {
    const path = join(directory, entry.name);
    const name = entry.name.replace(ARCHIVE, '');
    if (isHidden(entry)) skipped.push({ path, why: 'hidden' });
    else if (entry.isDirectory())
      students.push({ name: entry.name, logs: findLogs(path, skipped) });
    else if (entry.isSymbolicLink())
      students.push({ name: entry.name, logs: [{ path, problem: LINK }] });
    else if (name === entry.name) skipped.push({ path, why: 'not a directory' });
    else if (directories.includes(name)) skipped.push({ path, why: `an archive beside ${name}` });
    else students.push({ name, logs: [{ path, problem: PACKED }] });
  }
  return { students, skipped };
}

/** An archive from macOS keeps the attributes of its files in `__MACOSX`. */
function isHidden({ name }: Dirent): boolean {
  return name.startsWith('.') || name === '__MACOSX';
}

/** Whether a file is a log to grade: any `.log` file except stats.log and msgcount.log. */
function isLog(name: string): boolean {
  return /\.log$/i.test(name) && !/(^|[^a-z])(stats|msgcount)([^a-z]|$)/i.test(name);
}

/**
 * Finds all logs of one student. If a subdirectory is unreadable, records the error and continues.
 * @param skipped receives the entries that may hold logs, but are not searched
 */
function findLogs(directory: string, skipped: SkippedEntry[]): FoundLog[] {
  const search = new DirectoryLister();
  const logs: FoundLog[] = [];
  const visit = (path: string, depth: number): void => {
    let entries: Dirent[] = [];
    try {
      entries = search.list(path).filter((entry) => !isHidden(entry));
    } catch (error) {
      logs.push({ path, problem: describeSystemError(error, path) });
    }
    for (const entry of entries) {
      const inside = join(path, entry.name);
      if (entry.isDirectory()) {
        if (depth < DEPTH_MAX) visit(inside, depth + 1);
        else skipped.push({ path: inside, why: `more than ${DEPTH_MAX} levels deep` });
      } else if (isLog(entry.name)) {
        logs.push({ path: inside, ...(entry.isSymbolicLink() ? { problem: LINK } : {}) });
      } else if (entry.isSymbolicLink()) skipped.push({ path: inside, why: LINK });
      else if (ARCHIVE.test(entry.name)) skipped.push({ path: inside, why: PACKED });
    }
  };
  visit(directory, 0);
  return logs.length > 0 ? logs : [{ path: directory, problem: 'contains no .log file' }];
}

class DirectoryLister {
  private left = ENTRIES_MAX;

  /** Lists a directory, sorted by code unit so that the order is locale-independent. */
  list(directory: string): Dirent[] {
    const entries: Dirent[] = [];
    const open = opendirSync(directory);
    try {
      for (let entry = open.readSync(); entry !== null; entry = open.readSync()) {
        if (--this.left < 0)
          throw new Error(
            `the directory exceeds the limit of ${ENTRIES_MAX} files; pass a directory that contains only logs`,
          );
        entries.push(entry);
      }
    } finally {
      open.closeSync();
    }
    return entries.sort((a, b) => (a.name < b.name ? -1 : 1));
  }
}
