import * as fc from 'fast-check';
import { type LogFilter, matchesFilter } from '../../src/course/log-filter';
import { anyCharacter } from '../support/any-character';
import { scaledTrials } from '../support/trials';

const ENTRY = {
  address: '5.0.0.0:0',
  time: 150,
  text: 'READ OPERATION KEY: 07sZ5 VALUE: v at time: 150',
};

const matches = (filter: LogFilter, text = ENTRY.text) => matchesFilter({ ...ENTRY, text }, filter);

test('an empty filter matches everything', () => {
  expect(matches({})).toBe(true);
  expect(matches({}, '')).toBe(true);
});

test('filters by the logging node, not by nodes named in the text', () => {
  expect(matches({ node: 5 })).toBe(true);
  expect(matches({ node: 4 })).toBe(false);
  expect(matches({ node: 2 }, 'Node 2.0.0.0:0 joined at time 150')).toBe(false);
  expect(matchesFilter({ ...ENTRY, address: 'nobody' }, { node: 5 })).toBe(false);
});

test.each([
  [{ from: 150 }, true],
  [{ from: 151 }, false],
  [{ to: 150 }, true],
  [{ to: 149 }, false],
  [{ from: 150, to: 150 }, true],
  [{ from: 0, to: 1000 }, true],
])('filters by an inclusive tick range: %j', (filter, expected) => {
  expect(matches(filter)).toBe(expected);
});

test.each([
  ['sz5', true],
  ['SZ5', true],
  ['operation key', true],
  ['.*', false],
  ['07sZ5  ', false],
  ['', true],
])('filters by literal text, ignoring case: %j', (grep, expected) => {
  expect(matches({ grep })).toBe(expected);
});

const linesWithKey = (key: string) => [
  `CREATE OPERATION KEY: ${key} VALUE: value82 at time: 100`,
  `DELETE OPERATION KEY: ${key} at time: 150`,
  `server: create success at time 101, transID=1, key=${key}, value=value82`,
  `coordinator: delete fail at time 152, transID=1, key=${key}`,
];

test('filters by the whole key in every line format', () => {
  for (const text of linesWithKey('07sZ5')) {
    expect(matches({ key: '07sZ5' }, text)).toBe(true);
    for (const other of ['07sZ', '7sZ5', '07sZ55', '07sz5', 'value82', 'KEY', '']) {
      expect(matches({ key: other }, text)).toBe(false);
    }
  }
});

test('a key filter does not match other text', () => {
  for (const text of ['07sZ5', 'Trying to join...', 'key=07sZ5', 'KEY: 07sZ5 at time: 1']) {
    expect(matches({ key: '07sZ5' }, text)).toBe(false);
  }
});

test('a key may contain any characters', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: anyCharacter, minLength: 1 }), (key) => {
      for (const text of linesWithKey(key)) expect(matches({ key }, text)).toBe(true);
    }),
    { seed: 1, numRuns: scaledTrials(1000) },
  );
});
