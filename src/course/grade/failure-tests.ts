/**
 * Grades tests T1 to T5 of the read and update scenarios. Like the course's graders, it sorts the
 * logged operations by time. Each test's window lasts until the next operation, except that T4 and
 * T5 extend to the end of the log.
 */

import { COURSE_TIMES } from '../timeline';
import { inWords } from './budget';
import { type Explanation, row, type RubricRow } from './rubric-row';
import {
  addEntries,
  naming,
  type OperationLine,
  type OutcomeLine,
  type StoreLines,
} from './store-lines';
import { missingOutcomes, operationPattern, type Pattern } from './store-patterns';

const INVALID_KEY = 'invalidKey';

interface FailureTest {
  readonly test: string;
  readonly of: number;
  /** The tick at which the course's programs issue the operation. */
  readonly time: number;
  /** The line counts that earn the points. */
  readonly allowed: readonly number[];
  /** Number of servers expected to log the result, in addition to the coordinator. */
  readonly servers: number;
  readonly result: 'success' | 'fail';
  readonly what: string;
}

const { t1, t2, t3part1, t3part2, t4 } = COURSE_TIMES;
const PASSES = { result: 'success', what: 'success lines with its key and value' } as const;
/** In the order in which their operations are issued. */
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
const [T4, T5] = [4, 5];

/** The operation and log lines that a test examines. */
interface Subject {
  readonly asked: Pattern;
  /** The lines that count toward the test, before filtering by time window. */
  readonly counted: readonly OutcomeLine[];
  /** Other lines that are allowed in the window. */
  readonly beside: readonly OutcomeLine[];
  /** If set, the reason why no line can count. */
  readonly problem?: string | undefined;
}

export function failureRows(operation: 'read' | 'update', lines: StoreLines): RubricRow[] {
  const times = lines.operations.map(({ entry }) => entry.time).filter((time) => time >= 0);
  times.sort((a, b) => a - b);
  const subjects = subjectsOf(operation, times, lines);
  return TESTS.map((test, i) => failureRow(test, i, times, subjects[i]!, lines));
}

/** T1 to T4 use the key of T1. Those that must succeed also use its value. */
function subjectsOf(
  operation: 'read' | 'update',
  times: readonly number[],
  lines: StoreLines,
): Subject[] {
  const ofT1 = lines.operationsWith(times[0]);
  const [first, ...more] = ofT1;
  const { key, value } = first ?? {};
  const all = lines.successes.concat(lines.fails);
  const passing = naming(value, naming(key, lines.successes));
  const isFound = more.length === 0;
  const passes = {
    asked: { operation, key, value },
    counted: isFound ? passing : [],
    beside: naming(INVALID_KEY, all),
    problem: isFound
      ? undefined
      : `no unique key, because ${ofT1.length} operation lines contain ${times[0]}`,
  };
  const timeOut = {
    // A failed read logs no value.
    asked: { operation, key, value: operation === 'read' ? '' : value },
    counted: naming(lines.operationsWith(times[2])[0]?.key, lines.fails),
    // The one surviving replica may still log a success.
    beside: passing.filter(({ folded }) => folded.includes('server')),
  };
  const invalid = {
    asked: invalidAsked(operation),
    counted: naming(INVALID_KEY, lines.fails),
    beside: naming(key, all),
  };
  return [passes, passes, timeOut, passes, passes, invalid];
}

function invalidAsked(operation: string): Pattern {
  return { operation, key: INVALID_KEY, value: operation === 'read' ? '' : 'invalidValue' };
}

function failureRow(
  { test, of, time, allowed, servers, result, what }: FailureTest,
  place: number,
  times: readonly number[],
  { asked, counted, beside, problem }: Subject,
  lines: StoreLines,
): RubricRow {
  const from = times[place];
  const to = place >= T4 ? Infinity : times[place + 1];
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
    found: inLog() + inWords(lines.beyond),
  };
  const isEarned = allowed.includes(found.length) && lines.beyond === 0;
  return row(words, isEarned ? of : 0, (explanation) => {
    const [least = 0] = allowed;
    const most = allowed.at(-1) ?? 0;
    explainOperations(asked.operation, place, lines.operations, explanation);
    // A timeout can be logged at any tick.
    const pattern = { ...asked, time: servers === 0 ? undefined : (from ?? time) };
    const lacking = missingOutcomes(pattern, result, servers, found);
    for (const line of lacking.slice(0, Math.max(0, least - found.length))) {
      explanation.missing.add(line);
    }
    const usual = new Set([...beside, ...(found.length > most ? [] : found)]);
    const all = within(from, to, lines.successes.concat(lines.fails));
    addEntries(
      explanation.instead,
      all.filter((line) => !usual.has(line)),
    );
  });
}

/** Reports missing and extra operations, which shift the time windows of all later tests. */
function explainOperations(
  operation: string,
  place: number,
  operations: readonly OperationLine[],
  { missing, instead }: Explanation,
): void {
  if (operations.length === TESTS.length) return;
  const rest = [...operations];
  for (const [i, { time }] of TESTS.entries()) {
    const isInvalid = i === T5;
    const found = rest.findIndex(
      ({ entry, key }) => entry.time === time && (key === INVALID_KEY) === isInvalid,
    );
    if (found >= 0) rest.splice(found, 1);
    else if (i <= place + (place >= T4 ? 0 : 1)) {
      const asked = isInvalid ? invalidAsked(operation) : { operation };
      missing.add(operationPattern({ ...asked, time }));
    }
  }
  for (const { entry } of rest) instead.addEntry(entry);
}

function within(from = NaN, to = NaN, lines: readonly OutcomeLine[]): OutcomeLine[] {
  return lines.filter(({ entry: { time } }) => time >= from && time < to);
}
