import { formatExplanation } from '../../../src/analysis/explain/format-explanation';

test('a variable replaces the flag, but not the same text in a key', () => {
  const lines = ['read "--event 1"', { before: 'read "--event 2": ', event: 3, after: '.' }];
  expect(formatExplanation([{ title: 'Reads', lines }], {}, 'EXPLAIN')).toEqual([
    'Reads:',
    '  read "--event 1"',
    '  read "--event 2": EXPLAIN=3.',
  ]);
});

test('steps replace the causal chain, whatever their titles', () => {
  const lines = [{ id: 7, time: 5, text: 'n1 crashed' }];
  const chain = { role: 'chain', title: 'A', lines } as const;
  const steps = { role: 'steps', title: 'B', lines } as const;
  expect(formatExplanation([chain], {})).toEqual(['A:', '  tick 5     event 7      n1 crashed']);
  expect(formatExplanation([steps, chain], {})).toEqual(['B:', '  tick 5   n1 crashed']);
});
