/** Grades a dbg.log file, whose content is untrusted. */

import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { type Grade, type GradedScenario, Grader } from '../grade/grade';
import {
  COURSE_NODES,
  COURSE_RUBRICS,
  scenarioInFileName,
  submissionIndex,
  ScenarioDetector,
} from '../grade/detect-scenario';
import type { LogEntry } from '../dbg-log';
import { DbgLogReader, type LineCount } from '../dbg-log-reader';
import { InputError } from '../../common/input-error';
import { unreadable } from '../../common/system-error';
import type { NamedScenario } from '../../scenario/formats/conf/read';
import { ARCHIVE, PACKED } from './student-directory';

const LOG_BYTES_MAX = 2 ** 32;
const CHUNK_BYTES = 1 << 18;
/** Prevents `open` from blocking on a FIFO. Windows has neither the flag nor FIFOs. */
const NONBLOCKING = (constants as Partial<typeof constants>).O_NONBLOCK ?? 0;

export interface GradedLog {
  readonly log: string;
  readonly scenario: string;
  /** A short description of how the log was matched to its scenario. */
  readonly why: string;
  readonly nodes: number;
  readonly grade: Grade;
  readonly outOfForm: LineCount;
  readonly tooLong: LineCount;
}

/** Called after each chunk with the number of bytes read. */
type OnRead = (bytes: number) => Promise<void>;

/**
 * Grades one log file against the course's rubric.
 * @param given the log's scenario; undefined to detect it from the log
 * @throws InputError if the log cannot be read or its scenario cannot be detected
 */
export async function gradeLog(
  log: string,
  given: NamedScenario | undefined,
  onRead: OnRead,
): Promise<GradedLog> {
  if (ARCHIVE.test(log)) throw new InputError(log, PACKED);
  const descriptor = openLog(log);
  try {
    const chosen =
      given === undefined
        ? await detectScenario(log, descriptor, onRead)
        : { ...given.scenario, why: given.file };
    const { name: scenario, why, rubric, cluster } = chosen;
    const grader = new Grader({ rubric, cluster });
    const { malformed, tooLong } = await readLog(descriptor, onRead, (entry) => {
      grader.add(entry);
    });
    const grade = grader.grade();
    return { log, scenario, why, nodes: cluster.nodes, grade, outOfForm: malformed, tooLong };
  } catch (error) {
    throw error instanceof InputError ? error : unreadable(log, error);
  } finally {
    closeSync(descriptor);
  }
}

/** Reads the log to detect which scenario produced it. Grading reads the log a second time. */
async function detectScenario(
  log: string,
  descriptor: number,
  onRead: OnRead,
): Promise<GradedScenario & { readonly name: string; readonly why: string }> {
  const detector = new ScenarioDetector();
  const { entries } = await readLog(descriptor, onRead, (entry) => {
    detector.add(entry);
  });
  const path = resolve(log);
  const named = scenarioInFileName(basename(path)) ?? scenarioInFileName(basename(dirname(path)));
  const found = detector.scenario(named, submissionIndex(basename(path)));
  if (found === undefined) {
    const problem =
      entries === 0
        ? 'not a valid dbg.log: expected lines such as " 1.0.0.0:0 [0] APP"'
        : 'cannot determine which scenario produced this log from its file name or contents';
    throw new InputError(log, `${problem}; to grade it anyway, add --scenario FILE.conf`);
  }
  // Grade against the course's fixed cluster size. Taking the size from the log would let a student
  // earn points more easily by running fewer nodes.
  return { ...found, rubric: COURSE_RUBRICS[found.name], cluster: { nodes: COURSE_NODES } };
}

/** Opens a log without blocking and checks its file type and size. */
function openLog(log: string): number {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(log, constants.O_RDONLY | NONBLOCKING);
    const stats = fstatSync(descriptor);
    if (!stats.isFile()) throw new InputError(log, 'not a regular file');
    if (stats.size > LOG_BYTES_MAX) {
      throw new InputError(
        log,
        `the file exceeds the size limit of ${LOG_BYTES_MAX} bytes for a log file`,
      );
    }
    return descriptor;
  } catch (error) {
    if (descriptor !== undefined) closeSync(descriptor);
    throw error instanceof InputError ? error : unreadable(log, error);
  }
}

/**
 * Reads a log in chunks. It stops at the file's initial size, so that it finishes even if the file
 * keeps growing.
 */
async function readLog(
  descriptor: number,
  onRead: OnRead,
  onEntry: (entry: LogEntry) => void,
): Promise<DbgLogReader> {
  const reader = new DbgLogReader(onEntry);
  const chunk = new Uint8Array(CHUNK_BYTES);
  const { size } = fstatSync(descriptor);
  for (let position = 0; position < size;) {
    const length = readSync(descriptor, chunk, 0, Math.min(size - position, CHUNK_BYTES), position);
    if (length === 0) break;
    reader.add(chunk.subarray(0, length));
    position += length;
    await onRead(length);
  }
  reader.finish();
  return reader;
}
