import * as fc from 'fast-check';
import {
  parseSize,
  parseRate,
  parsePercentage,
  formatInterval,
  formatPercentage,
  parseTime,
  formatDurationLiteral,
} from '../../src/common/quantities';
import { scaledTrials } from '../support/trials';

test.each([
  ['15s', { micros: 15_000_000 }],
  ['2.5ms', { micros: 2500 }],
  ['100us', { micros: 100 }],
  ['5min', { micros: 300_000_000 }],
  ['1.5h', { micros: 5_400_000_000 }],
  ['2d', { micros: 172_800_000_000 }],
  ['1 week', { micros: 604_800_000_000 }],
  ['12 sec', { micros: 12_000_000 }],
  ['2 minutes', { micros: 120_000_000 }],
  ['3 hours', { micros: 10_800_000_000 }],
  ['0s', { micros: 0 }],
  ['1 s', { micros: 1_000_000 }],
  ['1e3ms', { micros: 1_000_000 }],
  ['7 ticks', { ticks: 7 }],
  ['1tick', { ticks: 1 }],
  // 4.35 * 1e6 is 4349999.999999999.
  ['4.35s', { micros: 4_350_000 }],
])('parses the duration %s', (text, time) => {
  expect(parseTime(text)).toEqual(time);
});

test.each([
  '',
  '15',
  's',
  '-1s',
  '1m',
  '1 month',
  '1S',
  '.5s',
  '1s ',
  'NaNs',
  '0x1s',
  '1,5s',
  '１s',
])('rejects %j as a duration', (text) => {
  expect(parseTime(text)).toBeUndefined();
});

test.each([
  ['50/s', { count: 50, per: { micros: 1_000_000 } }],
  ['3/day', { count: 3, per: { micros: 86_400_000_000 } }],
  ['1/20ms', { count: 1, per: { micros: 20_000 } }],
  ['3/1000 ticks', { count: 3, per: { ticks: 1000 } }],
])('parses the rate %s', (text, rate) => {
  expect(parseRate(text)).toEqual(rate);
});

test.each(['50', '50s', '0/s', '1/0s', '/s', '1/', '50 per s', '-1/s'])(
  'rejects %j as a rate',
  (text) => {
    expect(parseRate(text)).toBeUndefined();
  },
);

test.each([
  ['1400B', 1400],
  ['4KiB', 4096],
  ['4kB', 4000],
  ['2KB', 2000],
  ['100 bytes', 100],
  ['2GB', 2_000_000_000],
  ['1GiB', 1_073_741_824],
  ['1.5MB', 1_500_000],
  ['1MiB', 1_048_576],
])('%s is %d bytes', (text, bytes) => {
  expect(parseSize(text)).toBe(bytes);
});

test.each(['1400', '4 kb', '-1B', 'B'])('rejects %j as a size', (text) => {
  expect(parseSize(text)).toBeUndefined();
});

test.each([
  ['1%', 0.01],
  ['2.5 %', 0.025],
  ['0%', 0],
  ['100%', 1],
  // 0.07 * 100 is 7.000000000000001, and 29 / 100 is 0.29.
  ['7%', 0.07],
  ['29%', 0.29],
])('parses the percentage %s', (text, share) => {
  expect(parsePercentage(text)).toBe(share);
});

test.each(['1', '%', '-1%', '1%%', '1 percent'])('rejects %j as a percentage', (text) => {
  expect(parsePercentage(text)).toBeUndefined();
});

test.each([
  [0.01, '1%'],
  [0.07, '7%'],
  [1, '100%'],
  [0, '0%'],
])('formats %d as %s', (share, text) => {
  expect(formatPercentage(share)).toBe(text);
});

test('every percentage round-trips exactly', async () => {
  await fc.assert(
    fc.property(fc.double({ min: 0, max: 1, noNaN: true }), (share) => {
      expect(parsePercentage(formatPercentage(share))).toBe(share);
    }),
    { numRuns: scaledTrials(2000), examples: [[0.1 + 0.2], [1 / 3], [5e-324], [1 - 2 ** -53]] },
  );
});

test.each([
  [60_000, 1000, '1min'],
  [59_999, 1000, '59999ms'],
  [5000, 1000, '5s'],
  [1, 100, '100us'],
  [0, 1000, '0s'],
  [36_000_000, 100, '1h'],
  [172_800, 1_000_000, '48h'],
  [2.5, 1000, '2500us'],
  [1 / 3, 1000, '0.3333333333333333 ticks'],
  [700, undefined, '700 ticks'],
  [1, undefined, '1 tick'],
])('formats %d ticks of %d us as %s', (ticks, micros, text) => {
  expect(formatDurationLiteral(ticks, micros)).toBe(text);
});

test('every whole number of ticks round-trips', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 0, max: 0x7fff_ffff }),
      fc.integer({ min: 10, max: 1_000_000 }),
      (ticks, micros) => {
        const time = parseTime(formatDurationLiteral(ticks, micros))!;
        expect('ticks' in time ? time.ticks : time.micros / micros).toBe(ticks);
      },
    ),
    { numRuns: scaledTrials(2000) },
  );
});

test.each([
  [1000 / 60, '60/s'],
  [10_000 / 3, '3/10s'],
  [50, '1/50 ticks'],
  [Math.PI, `1/${Math.PI} ticks`],
])('an interval of %d ticks is the rate %s', (ticks, text) => {
  expect(formatInterval(ticks, (count) => formatDurationLiteral(count, 1000))).toBe(text);
});

test('a percentage with every digit has no exponent', () => {
  expect(formatPercentage(0.09999999999999999)).toBe('9.999999999999999%');
});
