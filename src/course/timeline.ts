/** The timeline of the course's store scenarios: 100 inserts, then one of four tests. */

import type { FaultStep, ReplicaRank } from '../scenario/model/fault-plan';
import type { OperationName } from '../hash-table/messages/store-messages';
import type { Stream } from '../simulation/random';
import type { CourseTest, OperationStep, Script } from '../scenario/sections/workload';

/** The ticks at which the course's inserts and tests run. */
export const COURSE_TIMES = { insert: 100, t1: 150, t2: 175, t3part1: 225, t3part2: 275, t4: 285 };

const PAIRS = 100;
const KEY_LENGTH = 5;
const VALUES = 100;
const DELETED = 50;
const NEW_VALUE = 'newValue';
export const INVALID_KEY = 'invalidKey';
const INVALID_VALUE = 'invalidValue';
const LETTERS = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

interface Pair {
  readonly key: string;
  readonly value: string;
}

export interface CourseTimeline extends Script {
  readonly faults: readonly FaultStep[];
}

/** Builds the timeline of a test, generating its key-value pairs from `stream`. */
export function courseTimeline(test: CourseTest, stream: Stream): CourseTimeline {
  const pairs = generatePairs(stream);
  const inserts = pairs.map(({ key, value }, i): OperationStep => {
    const announce = i === 0 ? ['', `Sent ${PAIRS} create messages to the ring`] : [];
    const step = { at: COURSE_TIMES.insert, operation: 'create' as const, key, value };
    return { id: `insert ${i + 1}`, ...step, announce };
  });
  const { operations, faults } = testSteps(test, pairs);
  const start = `Doing ${test.toLowerCase()} test at time: ${COURSE_TIMES.t1}`;
  const announcements = [{ at: COURSE_TIMES.t1, lines: ['', start] }];
  return { announcements, operations: [...inserts, ...operations], faults };
}

type TestSteps = Omit<CourseTimeline, 'announcements'>;

function testSteps(test: CourseTest, pairs: readonly Pair[]): TestSteps {
  switch (test) {
    case 'CREATE':
      return { operations: [], faults: [] };
    case 'DELETE':
      return { operations: deleteSteps(pairs.slice(1, 1 + DELETED)), faults: [] };
    case 'READ':
      return failureSteps('read', pairs[0]!, 'Reading', '');
    case 'UPDATE': {
      const pair = { key: pairs[1]!.key, value: NEW_VALUE };
      return failureSteps('update', pair, 'Updating', INVALID_VALUE);
    }
  }
}

function deleteSteps(pairs: readonly Pair[]): OperationStep[] {
  const at = COURSE_TIMES.t1;
  const valid = pairs.map(({ key, value }, i): OperationStep => {
    const lines = ['', doing(`Deleting ${DELETED} valid keys`)];
    const step = { at, operation: 'delete' as const, key, value };
    return { id: `delete ${i + 1}`, ...step, announce: i === 0 ? lines : [] };
  });
  const announce = ['', doing('Deleting an invalid key')];
  const invalid = { at, operation: 'delete' as const, key: INVALID_KEY, value: '' };
  return [...valid, { id: 'delete invalid', ...invalid, announce }];
}

/** Builds tests T1 to T5 of the read and update scenarios, which read or write `pair`. */
function failureSteps(
  operation: OperationName,
  pair: Pair,
  verb: 'Reading' | 'Updating',
  invalidValue: string,
): TestSteps {
  const { t1, t2, t3part1, t3part2, t4 } = COURSE_TIMES;
  const valid = doing(`${verb} a valid key`);
  // To match the course's output, the update test prints "a valid key" even when it updates the
  // invalid key.
  const invalid = operation === 'update' ? valid : doing(`${verb} an invalid key`);
  const step = (id: string, at: number, announce: string[]): OperationStep => ({
    id,
    at,
    operation,
    ...pair,
    announce,
  });
  const crash = (id: string, at: number, replica: ReplicaRank): FaultStep => ({
    id,
    at,
    crash: { replica, of: pair.key },
    announce: ['', 'Failed a replica node'],
  });
  const notReplica = {
    crash: { noReplicaOf: pair.key },
    announce: ['', 'Failed a non-replica node'],
  };
  return {
    operations: [
      step('T1', t1, ['', valid]),
      step('T2', t2, ['', valid]),
      step('T3 part 1', t3part1, ['', valid]),
      step('T3 part 2', t3part2, ['', valid]),
      step('T4', t4, ['', valid]),
      {
        id: 'T5',
        at: t4,
        operation,
        key: INVALID_KEY,
        value: invalidValue,
        announce: ['', invalid],
      },
    ],
    faults: [
      crash('T2 tertiary', t2, 'tertiary'),
      crash('T3 tertiary', t3part1, 'tertiary'),
      crash('T3 secondary', t3part1, 'secondary'),
      { id: 'T4 other', at: t4, ...notReplica },
    ],
  };
}

function doing(what: string): string {
  return `${what}.... ... .. . .`;
}

/** Generates pairs with distinct keys, sorted by key in byte order. */
function generatePairs(stream: Stream): Pair[] {
  const values = new Map<string, string>();
  const lowercase = new Set<string>();
  while (values.size < PAIRS) {
    const key = Array.from({ length: KEY_LENGTH }, () => LETTERS[stream.below(LETTERS.length)]);
    const text = key.join('');
    const value = `value${stream.below(VALUES)}`;
    if (lowercase.has(text.toLowerCase()) || misleadsGraders(text)) continue;
    lowercase.add(text.toLowerCase());
    values.set(text, value);
  }
  const keys = [...values.keys()].sort();
  return keys.map((key) => ({ key, value: values.get(key)! }));
}

const TIMES = Object.values(COURSE_TIMES).map(String).slice(1);
/** Words that appear in the log lines of store operations, in lowercase. `#` stands for a digit. */
const FIXED_TEXTS = [
  'create',
  'read',
  'update',
  'delete',
  'operation',
  'success',
  'server',
  'coordinator',
  'transid',
  'value##',
  'newvalue',
  'invalidkey',
  'invalidvalue',
];

/**
 * Whether a key would cause false matches in the course's graders, which search whole log lines for
 * keys and times. This happens if the key is a substring of a word in `FIXED_TEXTS`, ignoring case,
 * or if the key contains the tick number at which a course test starts, such as `150`.
 */
function misleadsGraders(key: string): boolean {
  if (TIMES.some((time) => key.includes(time))) return true;
  const lowercase = key.toLowerCase().replace(/[0-9]/g, '#');
  return FIXED_TEXTS.some((text) => text.includes(lowercase));
}
