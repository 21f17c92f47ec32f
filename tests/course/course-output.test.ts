import { CourseOutput } from '../../src/course/course-output';
import { HistoryBuilder } from '../support/history-builder';
import { type CourseScenario, recorded, shipped } from '../support/course-runs';

const STARTS = [3, 2, 1, 0, 7, 6, 5, 4, 9, 8].map(
  (i) => `${i}-th introduced node is assigned with the address: ${i + 1}:0`,
);
const INSERTED = 'Sent 100 create messages to the ring';
const READING = 'Reading a valid key.... ... .. . .';
const UPDATING = 'Updating a valid key.... ... .. . .';
const REPLICA = 'Failed a replica node';
const OTHER = 'Failed a non-replica node';

/** The store scenarios print these after the node starts, each preceded by an empty line. */
const MESSAGES: Partial<Record<CourseScenario, readonly string[]>> = {
  create: [INSERTED, 'Doing create test at time: 150'],
  delete: [
    INSERTED,
    'Doing delete test at time: 150',
    'Deleting 50 valid keys.... ... .. . .',
    'Deleting an invalid key.... ... .. . .',
  ],
  read: [
    INSERTED,
    'Doing read test at time: 150',
    READING,
    REPLICA,
    READING,
    REPLICA,
    REPLICA,
    READING,
    READING,
    OTHER,
    READING,
    'Reading an invalid key.... ... .. . .',
  ],
  update: [
    INSERTED,
    'Doing update test at time: 150',
    UPDATING,
    REPLICA,
    UPDATING,
    REPLICA,
    REPLICA,
    UPDATING,
    UPDATING,
    OTHER,
    UPDATING,
    UPDATING,
  ],
};

test.each(['singlefailure', 'multifailure', 'msgdropsinglefailure'] as const)(
  '%s prints the starts and nothing else',
  (name) => {
    expect(recorded(shipped(name), '1').printed).toEqual(STARTS);
  },
);

test.each(['create', 'read', 'update', 'delete'] as const)(
  '%s prints what the course’s program prints, line by line',
  (name) => {
    const messages = MESSAGES[name]!.flatMap((line) => ['', line]);
    expect(recorded(shipped(name), '1').printed).toEqual([...STARTS, ...messages]);
  },
);

test('a large cluster lists only its first 100 starts', () => {
  const printed: string[] = [];
  const output = new CourseOutput(shipped('read'), (line) => printed.push(line));
  new HistoryBuilder(output).starts(...Array.from({ length: 1000 }, (_, i) => i + 1));
  expect(printed).toHaveLength(101);
  expect(printed.slice(99)).toEqual([
    '99-th introduced node is assigned with the address: 100:0',
    '... (no more than 100 starts are listed)',
  ]);
});
