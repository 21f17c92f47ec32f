import { scaleOf } from '../../../src/cli/charts/scale';

test.each([
  ['round numbers around the values', [321.4, 336.2], ['320', '325', '330', '335', '340']],
  ['as many decimals for each', [1.82, 2.74], ['1.8', '2.0', '2.2', '2.4', '2.6', '2.8']],
  ['nothing between whole values', [3, 4, 4], ['3', '4']],
  ['nothing finer than the values', [0.019, 0.02], ['0.019', '0.020']],
  ['a single value alone', [19, 19], ['19']],
  ['nothing where there is no value', [], []],
])('a scale has %s', (_, values, texts) => {
  const { at, ticks } = scaleOf(values);
  expect(ticks.map(({ text }) => text)).toEqual(texts);
  for (const { at: place, text } of ticks) expect(at(Number(text))).toBeCloseTo(place);
  for (const value of values) expect(at(value)).toBeGreaterThanOrEqual(0);
});
