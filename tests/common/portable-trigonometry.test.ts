import { portableTrigonometry } from '../../src/common/portable-trigonometry';

const SIZES = [
  0,
  1e-300,
  1e-9,
  0.3,
  0.5,
  0.999,
  1,
  1.001,
  2,
  Math.PI,
  10,
  700,
  1e6,
  1e12,
  Infinity,
];
const VALUES = [...SIZES, ...SIZES.map((size) => -size), NaN];

test.each(Object.entries(portableTrigonometry))('%s agrees with the engine', (name, portable) => {
  const native = Reflect.get(Math, name) as typeof portable;
  const pairs = VALUES.flatMap((a) => (native.length === 1 ? [[a]] : VALUES.map((b) => [a, b])));
  const wrong = pairs.filter((values) => {
    const expected = native(...values);
    const actual = portable(...values);
    return !Object.is(actual, expected) && !(Math.abs(actual / expected - 1) < 1e-15);
  });
  expect(wrong).toEqual([]);
});

test('whole results are exact', () => {
  const { cbrt, hypot, sin, cos, atan2 } = portableTrigonometry;
  const roots = Array.from({ length: 1000 }, (_, i) => i);
  expect(roots.map((root) => cbrt!(root ** 3))).toEqual(roots);
  expect([hypot!(3, 4), sin!(Math.PI / 2), cos!(Math.PI), atan2!(1, 1) / Math.PI]).toEqual([
    5, 1, -1, 0.25,
  ]);
});
