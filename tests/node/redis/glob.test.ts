import { matchesGlob } from '../../../src/node/redis/commands/glob';

test.each([
  ['hello', 'h?llo', true],
  ['hllo', 'h?llo', false],
  ['heeeello', 'h*llo', true],
  ['hello', '*', true],
  ['', '*', true],
  ['', '?', false],
  ['hello', 'h[ae]llo', true],
  ['hillo', 'h[ae]llo', false],
  ['hbllo', 'h[^e]llo', true],
  ['hello', 'h[^e]llo', false],
  ['hbllo', 'h[a-c]llo', true],
  ['hbllo', 'h[c-a]llo', true],
  ['h*llo', 'h\\*llo', true],
  ['hello', 'h\\*llo', false],
  ['a]b', 'a[\\]]b', true],
  ['user:1:name', 'user:*:name', true],
  ['user:1:names', 'user:*:name', false],
  ['hello', 'hello*', true],
  ['hello', 'hell', false],
  ['ab', 'a[b', true],
])('%j matches %j: %j', (text, pattern, expected) => {
  expect(matchesGlob(text, pattern)).toBe(expected);
});

test('a pattern with many stars does not take exponential time', () => {
  expect(matchesGlob('a'.repeat(1000), `${'a*'.repeat(500)}b`)).toBe(false);
});
