import { formatMetricValue } from '../../src/charts/scale';
import { formatFixedPercent, formatPercent, formatShortPercent } from '../../src/common/percent';

test.each([
  [0, '0.0%', '0%', '0%'],
  [1, '100.0%', '100%', '100%'],
  [0.5, '50.0%', '50%', '50%'],
  [0.29, '29.0%', '29%', '29%'],
  [2 / 3, '66.7%', '66.6%', '67%'],
  [0.999, '99.9%', '99.9%', '99.9%'],
  [29_992 / 29_993, '99.997%', '99.996%', '99.997%'],
  [1 / 29_993, '0.003%', '0.003%', '0.0033%'],
  [0.1 + 0.2 + 0.7 - 1e-16, '100.0%', '100%', '100%'],
])('formats %d', (share, fixed, roundedDown, significant) => {
  expect(formatFixedPercent(share)).toBe(fixed);
  expect(formatShortPercent(share, 1, Math.floor)).toBe(roundedDown);
  expect(formatPercent(share, 2)).toBe(significant);
});

test('no format turns a part into all or none', () => {
  const formats = [
    formatFixedPercent,
    (share: number) => formatShortPercent(share, 0, Math.ceil),
    (share: number) => formatShortPercent(share, 0, Math.floor),
    (share: number) => formatPercent(share, 2),
    (share: number) => formatMetricValue(100 * share),
  ];
  for (let whole = 2; whole < 1e9; whole = Math.ceil(1.3 * whole))
    for (const format of formats) {
      expect(parseFloat(format(1 / whole))).toBeGreaterThan(0);
      expect(parseFloat(format((whole - 1) / whole))).toBeLessThan(100);
    }
});
