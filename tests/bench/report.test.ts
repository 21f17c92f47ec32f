import { median, withRanges } from '../../bench/report';

test('the median of an even number of values is the mean of the middle two', () => {
  expect([median([10, 1, 2]), median([10, 1, 2, 4])]).toEqual([2, 3]);
});

test('each figure that differs between rounds becomes a range', () => {
  const rounds = ['1,020 ms, 9.5 MB, 3 runs', '980 ms, 10.5 MB, 3 runs', '990 ms, 9.9 MB, 3 runs'];
  expect(withRanges(rounds)).toBe('980–1,020 ms, 9.5–10.5 MB, 3 runs');
});
