import { nearestWord } from '../../src/common/nearest-word';

test.each([
  ['crsh', 'crash'],
  ['crash', 'crash'],
  ['heall', 'heal'],
  ['explode', undefined],
  ['rnu', 'run'],
  ['rxu', undefined],
  // Up to half of the letters may differ.
  ['xxal', 'heal'],
  ['xxxl', undefined],
])('for %s, suggests %s', (word, meant) => {
  expect(nearestWord(word, ['crash', 'heal', 'pause', 'run'])).toBe(meant);
});

test('suggests nothing if there are no candidates', () => {
  expect(nearestWord('x', [])).toBeUndefined();
});
