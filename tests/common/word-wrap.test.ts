import { wordsOf, wrapWords, type WrapOptions } from '../../src/common/word-wrap';

test.each<[string, WrapOptions, string[]]>([
  ['', {}, ['']],
  ['ab cd ef', {}, ['ab cd', 'ef']],
  ['ab cd ef gh', { indent: '  ' }, ['ab cd', '  ef', '  gh']],
  ['a bcdefgh i', {}, ['a', 'bcdefgh', 'i']],
  ['a bcdefgh i', { splitsLongWords: true }, ['a', 'bcdef', 'gh i']],
  ['  abcdef', { splitsLongWords: true }, ['  abc', 'def']],
  ['😀😀😀', { splitsLongWords: true }, ['😀😀', '😀']],
  ['a b', { widthOf: ({ length }) => 2 * length }, ['a', 'b']],
])('wraps %j with %j to five columns', (text, options, lines) => {
  expect(wrapWords(wordsOf(text), 5, options)).toEqual(lines);
});
