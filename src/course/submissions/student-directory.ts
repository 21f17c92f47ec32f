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

export interface FoundLog {
  readonly path: string;
  /** Why the log cannot be graded, if that is known before reading it. */
  readonly problem?: string;
}

export interface Student {
  readonly name: string;
  readonly logs: readonly FoundLog[];
}

/**
 * Returns the students and their logs, sorted by name. A directory that directly contains logs, or
 * subdirectories named after scenarios, is treated as a single student.
 * @throws InputError if the directory cannot be read, has too many entries or contains no logs
 */
export function findStudents(directory: string): Student[] {
  const students = listStudents(directory);
  if (students.some(({ logs }) => logs.some(({ path }) => isLog(path)))) return students;
  throw new InputError(
    directory,
    'no logs found; pass a directory that contains dbg.log files or one subdirectory of logs per student',
  );
}

function listStudents(directory: string): Student[] {
  let entries;
  try {
    entries = new DirectoryLister().list(directory).filter((entry) => !isOtherFile(entry));
  } catch (error) {
    throw new InputError(directory, `cannot be read: ${describeSystemError(error, directory)}`);
  }
  const directories = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  // Decide whether the directory belongs to one student or has a subdirectory per student. One
  // subdirectory name that merely contains a scenario name is not conclusive: `team-update`
  // contains `update` but may be a team's name.
  const isOne =
    entries.some((entry) => !entry.isDirectory() && isLog(entry.name)) ||
    directories.some((name) => scenarioInFileName(name) === name.toLowerCase()) ||
    (directories.length > 0 && directories.every((name) => scenarioInFileName(name) !== undefined));
  if (isOne) return [{ name: basename(resolve(directory)), logs: findLogs(directory) }];
  return entries.map((entry) => {
    const path = join(directory, entry.name);
    const logs = entry.isDirectory() ? findLogs(path) : [{ path, problem: LINK }];
    const none = { path, problem: 'contains no .log file' };
    return { name: entry.name, logs: logs.length === 0 ? [none] : logs };
  });
}

/**
 * True for a file that is neither a log nor a possible student directory, such as a class roster.
 */
function isOtherFile(entry: Dirent): boolean {
  return !entry.isDirectory() && !entry.isSymbolicLink() && !isLog(entry.name);
}

/** Whether a file is a log to grade: any `.log` file except stats.log and msgcount.log. */
function isLog(name: string): boolean {
  return /\.log$/i.test(name) && !/(^|[^a-z])(stats|msgcount)([^a-z]|$)/i.test(name);
}

/**
 * Finds all logs of one student. If a subdirectory is unreadable, records the error and continues.
 */
function findLogs(directory: string): FoundLog[] {
  const search = new DirectoryLister();
  const logs: FoundLog[] = [];
  const visit = (path: string, depth: number): void => {
    let entries: Dirent[] = [];
    try {
      entries = search.list(path);
    } catch (error) {
      logs.push({ path, problem: describeSystemError(error, path) });
    }
    for (const entry of entries) {
      const inside = join(path, entry.name);
      if (entry.isDirectory()) {
        if (depth < DEPTH_MAX) visit(inside, depth + 1);
      } else if (isLog(entry.name)) {
        logs.push({ path: inside, ...(entry.isSymbolicLink() ? { problem: LINK } : {}) });
      }
    }
  };
  visit(directory, 0);
  return logs;
}

class DirectoryLister {
  private left = ENTRIES_MAX;

  /**
   * Lists a directory without hidden entries, sorted by code unit so that the order is
   * locale-independent.
   */
  list(directory: string): Dirent[] {
    const entries: Dirent[] = [];
    const open = opendirSync(directory);
    try {
      for (let entry = open.readSync(); entry !== null; entry = open.readSync()) {
        if (--this.left < 0)
          throw new Error(
            `the directory exceeds the limit of ${ENTRIES_MAX} files; pass a directory that contains only logs`,
          );
        if (!entry.name.startsWith('.')) entries.push(entry);
      }
    } finally {
      open.closeSync();
    }
    return entries.sort((a, b) => (a.name < b.name ? -1 : 1));
  }
}
