import { RingLayout, spread } from '../../../src/viewer/ring/layout';
import { murmur3 } from '../../../src/host/base/murmur3';

const spreadOf = (turns: number[], gap: number) => {
  const angles = spread(new Map(turns.entries()), gap);
  return turns.map((_, i) => Number((((angles.get(i)! % 1) + 1) % 1).toFixed(6)));
};

test('moves only the angles that are too close, and centers them', () => {
  expect(spreadOf([0.5, 0.5, 0.2], 0.1)).toEqual([0.45, 0.55, 0.2]);
  expect(spreadOf([0.99, 0.01, 0.4], 0.1)).toEqual([0.95, 0.05, 0.4]);
});

test.each([2, 3, 10, 30, 100])('keeps %i nodes apart and in the order of their tokens', (count) => {
  for (const width of [0.01, 0.6, 1]) {
    const turns = Array.from({ length: count }, (_, i) => (width * murmur3(`n${i}`)) / 2 ** 32);
    const layout = new RingLayout(
      520,
      420,
      new Map(turns.sort((a, b) => a - b).entries()),
      [],
      true,
    );
    let sum = 0;
    for (let i = 0; i < count; i++) {
      const next = (i + 1) % count;
      const a = layout.points.get(i)!;
      const b = layout.points.get(next)!;
      expect(Math.hypot(a.x - b.x, a.y - b.y)).toBeGreaterThan(2 * layout.nodeRadius);
      sum += (layout.angles.get(next)! - layout.angles.get(i)! + 2) % 1;
    }
    expect(sum).toBeCloseTo(1);
  }
});
