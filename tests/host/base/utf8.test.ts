import * as fc from 'fast-check';
import { utf8Bytes, utf8Length, utf8Text } from '../../../src/host/base/utf8';
import { anyCharacter } from '../../support/any-character';
import { scaledTrials } from '../../support/trials';

const wellFormed = fc.string({ unit: anyCharacter });

test('any text round-trips, and utf8Length() equals the encoded length', async () => {
  const property = fc.property(wellFormed, (text) => {
    const bytes = utf8Bytes(text);
    expect(utf8Length(text)).toBe(bytes.length);
    expect(utf8Text(bytes)).toBe(text);
  });
  await fc.assert(property, { seed: 6, numRuns: scaledTrials(500) });
});

test('a byte order mark is preserved', () => {
  expect([...utf8Bytes('\ufeffa')]).toEqual([0xef, 0xbb, 0xbf, 0x61]);
  expect(utf8Text(utf8Bytes('\ufeffa'))).toBe('\ufeffa');
});

test.each(['\ud800', '\udfff', 'a\udc00b', '\udc00\ud800', '\ud83d\ud83d\ude00'])(
  'the lone surrogate in %j is rejected',
  (text) => {
    expect(() => utf8Bytes(text)).toThrow(RangeError);
  },
);

test.each<readonly [string, readonly number[]]>([
  ['a stray continuation byte', [0x80]],
  ['a truncated two-byte sequence', [0xc3]],
  ['a truncated three-byte sequence', [0xe2, 0x82]],
  ['a truncated four-byte sequence', [0xf0, 0x9f, 0x98]],
  ['an overlong slash', [0xc0, 0xaf]],
  ['an overlong zero', [0xe0, 0x80, 0x80]],
  ['an overlong four-byte sequence', [0xf0, 0x80, 0x80, 0x80]],
  ['the first surrogate', [0xed, 0xa0, 0x80]],
  ['the last surrogate', [0xed, 0xbf, 0xbf]],
  ['an encoded surrogate pair', [0xed, 0xa0, 0xbd, 0xed, 0xb8, 0x80]],
  ['a code point above U+10FFFF', [0xf4, 0x90, 0x80, 0x80]],
  ['an invalid byte', [0xff]],
  ['a lead byte without a continuation', [0xc3, 0x41]],
])('%s is rejected', (_name, bytes) => {
  expect(utf8Text(Uint8Array.from(bytes))).toBeUndefined();
});
