import { formatExplanation } from '../../src/explain/render/format-explanation';

test('a variable replaces the flag, but not the same text in a key', () => {
  const lines = ['read "--event 1"', { before: 'read "--event 2": ', event: 3, after: '.' }];
  expect(formatExplanation([{ title: 'Reads', lines }], {}, 'EXPLAIN')).toEqual([
    'Reads:',
    '  read "--event 1"',
    '  read "--event 2": EXPLAIN=3.',
  ]);
});

test('steps replace the causal chain', () => {
  const lines = [{ id: 7, time: 5, text: 'n1 crashed' }];
  const chain = { role: 'chain', title: 'A', lines } as const;
  const lists = { circumstances: [], changes: [], sent: [], effects: [], actions: [] };
  const crash = { event: 7, lastEvent: 7, time: 5, node: 'n1', input: 'crash', distance: 0 };
  const story = { headline: '', reads: [], steps: [{ ...lists, ...crash, isEssential: true }] };
  expect(formatExplanation([chain], {})).toEqual(['A:', '  tick 5     event 7      n1 crashed']);
  expect(formatExplanation([{ role: 'steps', code: 'built-in', story }, chain], {})).toEqual([
    'Steps, in the order in which they took effect:',
    ' 1  tick 5  n1  crash',
  ]);
});
