import { createRow } from '../../../src/course/grade/rubric-row';

const WORDS = {
  test: 'join',
  purpose: 'every node learns of every other node',
  of: 10,
  expected: 'all',
  found: 'some',
};
const NONE = { count: 0, first: [] };

test('a row with full marks has no explanation', () => {
  const explain = jest.fn();
  expect(createRow(WORDS, 10, explain)).toEqual({
    ...WORDS,
    points: 10,
    missing: NONE,
    instead: NONE,
  });
  expect(explain).not.toHaveBeenCalled();
});

test('a row that lost points lists missing and unexpected lines', () => {
  const graded = createRow(WORDS, 4, ({ missing, instead }) => {
    missing.add(' A [t] APP');
    instead.add(' 1.0.0.0:0 [0] APE', 3);
  });
  expect(graded).toEqual({
    ...WORDS,
    points: 4,
    missing: { count: 1, first: [{ text: ' A [t] APP' }] },
    instead: { count: 1, first: [{ text: ' 1.0.0.0:0 [0] APE', line: 3 }] },
  });
});

test('text from a log is truncated and its control characters are escaped', () => {
  const hostile = `\u001b[2J\n\u0000\u009b31m${'x'.repeat(10_000)}`;
  const graded = createRow(
    { ...WORDS, found: hostile, expected: hostile },
    0,
    ({ missing, instead }) => {
      missing.add(hostile);
      instead.addEntry({ address: hostile, time: NaN, text: hostile, line: 1 });
    },
  );
  const texts = [
    graded.found,
    graded.expected,
    graded.missing.first[0]!.text,
    graded.instead.first[0]!.text,
  ];
  for (const text of texts) {
    expect(text).toMatch(/^[ -~]+$/);
    expect(text.length).toBeLessThan(300);
  }
});
