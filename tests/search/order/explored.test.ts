import {
  distinctStatesOf,
  mergeExplored,
  NOTHING_EXPLORED,
  STATE_HASHES,
} from '../../../src/search/coverage/explored';
import { Stream } from '../../../src/simulation/random';

test.each([
  [200, 0],
  [30_000, 0.18],
])('two seeds that share a part of %i states count them within %d', (length, error) => {
  const draw = new Stream(1, 2);
  const states = Array.from({ length }, () => draw.below(STATE_HASHES));
  const all = [
    { states: states.slice(0, 0.8 * length), neverArrived: ['a', 'b'] },
    { states: states.slice(0.2 * length), neverArrived: ['b', 'c'] },
  ]
    .map((each) => ({ ...NOTHING_EXPLORED, schedules: 1, ...each }))
    .reduce(mergeExplored, NOTHING_EXPLORED);
  expect(Math.abs(distinctStatesOf(all) / length - 1)).toBeLessThanOrEqual(error);
  expect(all).toMatchObject({ schedules: 2, neverArrived: ['b'] });
});
