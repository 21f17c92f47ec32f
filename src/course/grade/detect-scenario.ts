/** Infers which course scenario produced a log when the user does not specify one. */

import type { LogEntry } from '../dbg-log';
import type { Rubric } from '../../scenario/model/scenario';
import { COURSE_TESTS, type CourseTest } from '../../scenario/sections/workload';

/** The scenarios that ship with the course. All have ten nodes. */
export const COURSE_RUBRICS = {
  singlefailure: { part: 'membership', failures: 'single', drops: false },
  multifailure: { part: 'membership', failures: 'multi', drops: false },
  msgdropsinglefailure: { part: 'membership', failures: 'single', drops: true },
  create: { part: 'store', test: 'CREATE' },
  read: { part: 'store', test: 'READ' },
  update: { part: 'store', test: 'UPDATE' },
  delete: { part: 'store', test: 'DELETE' },
} as const satisfies Readonly<Record<string, Rubric>>;
export const COURSE_NODES = 10;
export type CourseName = keyof typeof COURSE_RUBRICS;

/**
 * The course's two assignments, worth 90 points each. Scenarios are listed in the order in which
 * the submission scripts number their logs: `dbg.0.log`, `dbg.1.log` and so on.
 */
export const ASSIGNMENTS = {
  membership: ['singlefailure', 'multifailure', 'msgdropsinglefailure'],
  store: ['create', 'delete', 'read', 'update'],
} as const satisfies Readonly<Record<string, readonly CourseName[]>>;
export type Assignment = keyof typeof ASSIGNMENTS;
export const ASSIGNMENT_POINTS = 90;

export interface DetectedScenario {
  readonly name: CourseName;
  /** The reason why this scenario was inferred, such as `several nodes fail`. */
  readonly why: string;
}

const NAMES = Object.keys(COURSE_RUBRICS) as CourseName[];
const OPERATION = new RegExp(`(${COURSE_TESTS.join('|')}) OPERATION`, 'i');

/**
 * Advice printed when a log shows a single node failure. The log does not reveal whether messages
 * were dropped, so it is graded with the stricter no-loss rubric unless the user says otherwise.
 */
const DROPS = 'if messages were dropped, say so in the file name or with --scenario';

/** Returns the scenario named in a file name such as `dbg.read.log`, if it names exactly one. */
export function scenarioInFileName(name: string): CourseName | undefined {
  const words = name.toLowerCase().split(/[^a-z]+/);
  const named = NAMES.filter((scenario) => words.includes(scenario));
  return named.length === 1 ? named[0] : undefined;
}

/** Returns the index in a submission log name such as `dbg.2.log`. */
export function submissionIndex(name: string): number | undefined {
  const [, digit] = /^dbg\.([0-9])\.log$/i.exec(name) ?? [];
  return digit === undefined ? undefined : Number(digit);
}

/** Infers the course scenario from a log. Call `add` with each log entry, then call `scenario`. */
export class ScenarioDetector {
  private readonly operations = new Set<CourseTest>();
  private failed: string | undefined;
  private isSingle = true;
  private isStore = false;

  add({ address, text }: LogEntry): void {
    const operation = OPERATION.exec(text)?.[1];
    if (operation !== undefined) this.operations.add(operation.toUpperCase() as CourseTest);
    else if (text.startsWith('APP MP2')) this.isStore = true;
    else if (text.includes('Node failed at time')) {
      this.failed ??= address;
      if (this.failed !== address) this.isSingle = false;
    }
  }

  /**
   * Returns the scenario that most likely produced the log. Read, update or delete operations
   * identify the scenario directly. Creates do not, because every store scenario begins with them.
   * For a log with only creates, the file name takes precedence, so that a truncated read test is
   * not graded as a complete create test.
   * @param named the scenario in the log's file name, if any
   * @param number the index in the log's file name, if any
   */
  scenario(named: CourseName | undefined, number?: number): DetectedScenario | undefined {
    const [test, ...more] = [...this.operations].filter((operation) => operation !== 'CREATE');
    if (test !== undefined && more.length === 0) {
      return { name: test.toLowerCase() as CourseName, why: `it has ${test} operations` };
    }
    if (named !== undefined) return { name: named, why: 'the file name says so' };
    const numbered = this.numbered(number);
    if (numbered !== undefined)
      return { name: numbered, why: `it is submission log number ${number}` };
    if (test !== undefined) return undefined;
    if (this.operations.size > 0) return { name: 'create', why: 'it has only CREATE operations' };
    if (this.failed === undefined || this.isStore) return undefined;
    return this.isSingle
      ? { name: 'singlefailure', why: `one node fails; ${DROPS}` }
      : { name: 'multifailure', why: 'several nodes fail' };
  }

  /**
   * Returns the scenario that a submission's `dbg.<number>.log` should contain, or undefined if the
   * log's contents contradict it.
   */
  private numbered(number = NaN): CourseName | undefined {
    if (this.isStore || this.operations.size > 0) return ASSIGNMENTS.store[number];
    const name = ASSIGNMENTS.membership[number];
    const isPossible = this.failed === undefined || this.isSingle === (name !== 'multifailure');
    return isPossible ? name : undefined;
  }
}
