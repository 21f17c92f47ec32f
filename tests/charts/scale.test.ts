import { scaleOf } from '../../src/charts/scale';

test.each([
  ['round numbers around the values', [321.4, 336.2], ['320', '325', '330', '335', '340']],
  [
    'the same number of decimals on every tick',
    [1.82, 2.74],
    ['1.8', '2.0', '2.2', '2.4', '2.6', '2.8'],
  ],
  ['no fractional ticks for integer values', [3, 4, 4], ['3', '4']],
  ['no more precision than the values', [0.019, 0.02], ['0.019', '0.020']],
  ['one tick for a single value', [19, 19], ['19']],
  ['no ticks if there are no values', [], []],
])('a scale has %s', (_, values, texts) => {
  const { at, ticks } = scaleOf(values);
  expect(ticks.map(({ text }) => text)).toEqual(texts);
  for (const { at: place, text } of ticks) expect(at(Number(text))).toBeCloseTo(place);
  for (const value of values) expect(at(value)).toBeGreaterThanOrEqual(0);
});
