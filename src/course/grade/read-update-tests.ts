/**
 * Grades tests T1 to T5 of the read and update scenarios. Like the course's graders, it sorts the
 * logged operations by time. Each test's window lasts until the next operation, except that T4 and
 * T5 extend to the end of the log.
 */

import { COURSE_TIMES, INVALID_KEY } from '../timeline';
import { describeDiscarded } from './grading-budget';
import { type RowExplanation, createRow, type RubricRow } from './rubric-row';
import {
  addEntries,
  linesContaining,
  type OperationLine,
  type OutcomeLine,
  type StoreLines,
} from './store-lines';
import { missingOutcomes, operationPattern, type LinePattern } from './store-patterns';

interface FailureTest {
  readonly test: string;
  readonly of: number;
  /** The tick at which the course's programs issue the operation. */
  readonly time: number;
  /** The test passes if the number of matching log lines is one of these values. */
  readonly allowed: readonly number[];
  /** Number of servers expected to log the result, in addition to the coordinator. */
  readonly servers: number;
  readonly result: 'success' | 'fail';
  readonly what: string;
}

const { t1, t2, t3part1, t3part2, t4 } = COURSE_TIMES;
const PASSES = { result: 'success', what: 'success lines with its key and value' } as const;
/**
 * The tests of the read and update scenarios, in the order in which their operations are issued.
 */
const TESTS: readonly FailureTest[] = [
  { test: 'T1', of: 3, time: t1, allowed: [3, 4], servers: 3, ...PASSES },
  { test: 'T2', of: 9, time: t2, allowed: [3], servers: 2, ...PASSES },
  {
    test: 'T3 part 1',
    of: 9,
    time: t3part1,
    allowed: [1],
    servers: 0,
    result: 'fail',
    what: 'fail line with its key',
  },
  { test: 'T3 part 2', of: 10, time: t3part2, allowed: [3, 4], servers: 3, ...PASSES },
  { test: 'T4', of: 6, time: t4, allowed: [3, 4], servers: 3, ...PASSES },
  {
    test: 'T5',
    of: 3,
    time: t4,
    allowed: [3, 4],
    servers: 3,
    result: 'fail',
    what: `fail lines for ${INVALID_KEY}`,
  },
];
const T4 = 4;
const T5 = 5;

/** The operation and log lines that a test examines. */
interface Subject {
  readonly template: LinePattern;
  /** The lines that count toward the test, before filtering by time window. */
  readonly counted: readonly OutcomeLine[];
  /** Lines that do not count toward the test but are not reported as unexpected either. */
  readonly tolerated: readonly OutcomeLine[];
  /** If set, the reason why no log line can count toward the test. */
  readonly problem?: string | undefined;
}

export function failureRows(operation: 'read' | 'update', lines: StoreLines): RubricRow[] {
  const times = lines.operations.map(({ entry }) => entry.time).filter((time) => time >= 0);
  times.sort((a, b) => a - b);
  const subjects = subjectsOf(operation, times, lines);
  return TESTS.map((test, i) => failureRow(test, i, times, subjects[i]!, lines));
}

/**
 * Selects the log lines that each test examines. Tests T1 to T4 match lines by the key that T1
 * used. Tests that expect success also match on T1's value.
 */
function subjectsOf(
  operation: 'read' | 'update',
  times: readonly number[],
  lines: StoreLines,
): Subject[] {
  const ofT1 = lines.operationsWith(times[0]);
  const [first, ...more] = ofT1;
  const { key, value } = first ?? {};
  const all = lines.successes.concat(lines.fails);
  const passing = linesContaining(value, linesContaining(key, lines.successes));
  const isFound = more.length === 0;
  const passes = {
    template: { operation, key, value },
    counted: isFound ? passing : [],
    tolerated: linesContaining(INVALID_KEY, all),
    problem: isFound
      ? undefined
      : `no unique key, because ${ofT1.length} operation lines contain ${times[0]}`,
  };
  const timeOut = {
    // A failed read logs no value.
    template: { operation, key, value: operation === 'read' ? '' : value },
    counted: linesContaining(lines.operationsWith(times[2])[0]?.key, lines.fails),
    // Two of the three replicas are down in this test, but the third may still log a success.
    tolerated: passing.filter(({ lowercase }) => lowercase.includes('server')),
  };
  const invalid = {
    template: invalidKeyPattern(operation),
    counted: linesContaining(INVALID_KEY, lines.fails),
    tolerated: linesContaining(key, all),
  };
  return [passes, passes, timeOut, passes, passes, invalid];
}

function invalidKeyPattern(operation: string): LinePattern {
  return { operation, key: INVALID_KEY, value: operation === 'read' ? '' : 'invalidValue' };
}

function failureRow(
  { test, of, time, allowed, servers, result, what }: FailureTest,
  index: number,
  times: readonly number[],
  { template, counted, tolerated, problem }: Subject,
  lines: StoreLines,
): RubricRow {
  const from = times[index];
  const to = index >= T4 ? Infinity : times[index + 1];
  const found = within(from, to, counted);
  const inLog = () => {
    if (from === undefined) return 'no operation';
    if (to === undefined) return 'no later operation to end the time window of this test';
    return problem ?? `${found.length}`;
  };
  const words = {
    test,
    of,
    expected: `${allowed.join(' or ')} ${what} from time ${from ?? time}`,
    found: inLog() + describeDiscarded(lines.discarded),
  };
  const isEarned = allowed.includes(found.length) && lines.discarded === 0;
  return createRow(words, isEarned ? of : 0, (explanation) => {
    const [least = 0] = allowed;
    const most = allowed.at(-1) ?? 0;
    explainOperations(template.operation, index, lines.operations, explanation);
    // If no server replies, the coordinator times out, so do not require a specific tick.
    const pattern = { ...template, time: servers === 0 ? undefined : (from ?? time) };
    const lacking = missingOutcomes(pattern, result, servers, found);
    for (const line of lacking.slice(0, Math.max(0, least - found.length))) {
      explanation.missing.add(line);
    }
    const usual = new Set([...tolerated, ...(found.length > most ? [] : found)]);
    const all = within(from, to, lines.successes.concat(lines.fails));
    addEntries(
      explanation.instead,
      all.filter((line) => !usual.has(line)),
    );
  });
}

/**
 * Reports missing and extra `OPERATION` lines. They matter because each test's time window is
 * derived from the order of these lines.
 */
function explainOperations(
  operation: string,
  index: number,
  operations: readonly OperationLine[],
  { missing, instead }: RowExplanation,
): void {
  if (operations.length === TESTS.length) return;
  const rest = [...operations];
  for (const [i, { time }] of TESTS.entries()) {
    const isInvalid = i === T5;
    const found = rest.findIndex(
      ({ entry, key }) => entry.time === time && (key === INVALID_KEY) === isInvalid,
    );
    if (found >= 0) rest.splice(found, 1);
    else if (i <= index + (index >= T4 ? 0 : 1)) {
      const template = isInvalid ? invalidKeyPattern(operation) : { operation };
      missing.add(operationPattern({ ...template, time }));
    }
  }
  for (const { entry } of rest) instead.addEntry(entry);
}

function within(from = NaN, to = NaN, lines: readonly OutcomeLine[]): OutcomeLine[] {
  return lines.filter(({ entry: { time } }) => time >= from && time < to);
}
