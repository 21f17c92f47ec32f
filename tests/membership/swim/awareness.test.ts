import { applyDelta, scaleTimeout } from '../../../src/membership/swim/awareness';

test('the health score stays between 0 and max - 1, and each point adds one base timeout', () => {
  expect(scaleTimeout(1000, 0)).toBe(1000);
  expect(scaleTimeout(1000, 3)).toBe(4000);
  expect(applyDelta(0, -1, 8)).toBe(0);
  expect(applyDelta(0, 3, 8)).toBe(3);
  expect(applyDelta(3, 100, 8)).toBe(7);
  expect(applyDelta(7, -1, 8)).toBe(6);
});

test('the health score is always 0 if the maximum is 1', () => {
  expect(applyDelta(0, 5, 1)).toBe(0);
});
