/** Grades the create and delete tests, which require four success lines per key. */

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

const SERVERS = 3;
/** A successful operation logs one line per server and one on the coordinator. */
const LINES_PER_OPERATION = SERVERS + 1;
/**
 * Maximum number of operations to grade, because searching every line for every key takes quadratic
 * time. The course uses 100 operations.
 */
const OPERATIONS_MAX = 1000;

export function createRows(lines: StoreLines): RubricRow[] {
  const create = { operation: 'create', time: COURSE_TIMES.insert };
  return [gradeAllKeys(create, lines.operations, lines.operations.length, lines)];
}

export function deleteRows(lines: StoreLines): RubricRow[] {
  const deletion = { operation: 'delete', time: COURSE_TIMES.t1 };
  const valid = lines.operations.filter(({ key }) => key !== INVALID_KEY);
  // The delete test also deletes one nonexistent key, which must fail. Exclude that operation from
  // the count, even if the log omits it.
  const count = Math.max(0, lines.operations.length - 1);
  return [gradeAllKeys(deletion, valid, count, lines), gradeInvalidDelete(deletion, lines)];
}

/**
 * Grades the operations on valid keys. The log must have exactly four success lines for each key,
 * and no other success lines.
 * @param operations the operations whose keys to search for
 * @param count the number of operations that must have success lines
 */
function gradeAllKeys(
  template: LinePattern,
  operations: readonly OperationLine[],
  count: number,
  { successes, fails, discarded }: StoreLines,
): RubricRow {
  const needed = LINES_PER_OPERATION * count;
  // Run the expensive per-key search only if the total number of success lines is correct.
  const isSearched = successes.length === needed && discarded === 0 && count <= OPERATIONS_MAX;
  const wrong = isSearched
    ? operations.filter(({ key }) => linesContaining(key, successes).length !== LINES_PER_OPERATION)
    : [];
  const names = wrong.slice(0, 3).map(({ key }) => key);
  const but = wrong.length === 0 ? '' : `, but not ${LINES_PER_OPERATION} for ${names.join(', ')}`;
  const of = count <= OPERATIONS_MAX ? '' : ` for ${operations.length} operations`;
  const words = {
    test: template.operation,
    of: 3,
    expected:
      count === 0
        ? 'at least one operation, with 4 success lines for each'
        : `${Math.min(needed, LINES_PER_OPERATION * OPERATIONS_MAX)} success lines, ${LINES_PER_OPERATION} for each key`,
    found: `${successes.length} success lines${of}${but}${describeDiscarded(discarded)}`,
  };
  const isEarned = isSearched && count > 0 && wrong.length === 0;
  return createRow(words, isEarned ? words.of : 0, (lines) => {
    explainKeys(template, operations, successes, lines);
    // If every logged operation is on a valid key, report the delete of the nonexistent key as
    // missing.
    if (operations.length > count) {
      lines.missing.add(operationPattern({ ...template, key: INVALID_KEY, value: '' }));
    }
    addEntries(
      lines.instead,
      fails.filter(({ lowercase }) => !lowercase.includes('invalidkey')),
    );
  });
}

function explainKeys(
  template: LinePattern,
  operations: readonly OperationLine[],
  successes: readonly OutcomeLine[],
  { missing, instead }: RowExplanation,
): void {
  const byKey = groupedByKey(successes);
  const named = new Set(operations.map(({ key }) => key));
  for (const [key, lines] of byKey) {
    if (named.has(key)) continue;
    // This key has all of its success lines but no `OPERATION` line, so report that line as
    // missing.
    if (lines.length === LINES_PER_OPERATION && key !== INVALID_KEY)
      missing.add(operationPattern({ ...template, key }));
    else addEntries(instead, lines);
  }
  if (operations.length === 0) missing.add(operationPattern(template));
  for (const { entry, key, value } of operations) {
    // Report any repeated operation on the same key as unexpected.
    if (!named.delete(key)) {
      instead.addEntry(entry);
      continue;
    }
    const lines = byKey.get(key) ?? [];
    if (lines.length > LINES_PER_OPERATION) addEntries(instead, lines);
    if (lines.length >= LINES_PER_OPERATION) continue;
    const pattern = { ...template, key, value };
    for (const line of missingOutcomes(pattern, 'success', SERVERS, lines)) missing.add(line);
  }
}

function gradeInvalidDelete(
  template: LinePattern,
  { successes, fails, discarded }: StoreLines,
): RubricRow {
  const lines = linesContaining(INVALID_KEY, fails);
  const isEarned = lines.length === LINES_PER_OPERATION && discarded === 0;
  const words = {
    test: 'delete invalid',
    of: 4,
    expected: `${LINES_PER_OPERATION} fail lines for ${INVALID_KEY}`,
    found: `${lines.length} fail lines${describeDiscarded(discarded)}`,
  };
  return createRow(words, isEarned ? words.of : 0, ({ missing, instead }) => {
    if (lines.length > LINES_PER_OPERATION) addEntries(instead, lines);
    else {
      const pattern = { ...template, key: INVALID_KEY };
      for (const line of missingOutcomes(pattern, 'fail', SERVERS, lines)) missing.add(line);
    }
    addEntries(instead, linesContaining(INVALID_KEY, successes));
    // Report failed deletes of any other key as unexpected, because those keys exist.
    addEntries(
      instead,
      fails.filter((line) => !lines.includes(line)),
    );
  });
}

function groupedByKey(lines: readonly OutcomeLine[]): Map<string, OutcomeLine[]> {
  return Map.groupBy(lines, ({ entry }) => /key=([^,]*)/i.exec(entry.text)?.[1] ?? '');
}
