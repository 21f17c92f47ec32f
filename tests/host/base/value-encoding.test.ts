/** Values use one byte per character if possible, and each value has exactly one encoding. */

import * as fc from 'fast-check';
import { byteLength, byteText } from '../../../src/host/base/value-encoding';
import { ByteReader, ByteWriter } from '../../../src/host/base/fields';
import { utf8Length } from '../../../src/host/base/utf8';
import { anyCharacter } from '../../support/any-character';
import { scaledTrials } from '../../support/trials';

const MAX = 70_000;
const field = byteText(MAX);

function written(value: string): Uint8Array {
  const writer = new ByteWriter(field.size(value));
  field.write(value, writer);
  return writer.bytes();
}

function readFrom(bytes: Uint8Array): string | undefined {
  const reader = new ByteReader(bytes);
  const value = field.read(reader);
  return reader.intact() ? value : undefined;
}

const byte = fc.integer({ min: 0, max: 0xff }).map((code) => String.fromCharCode(code));
const value = fc.oneof(fc.string(), fc.string({ unit: byte }), fc.string({ unit: anyCharacter }));

test('every value round-trips', async () => {
  const property = fc.property(value, (text) => {
    expect(readFrom(written(text))).toBe(text);
  });
  await fc.assert(property, { seed: 1, numRuns: scaledTrials(500) });
});

test.each([
  ['ASCII text', 'abc', 3, 2],
  ['Latin-1 text', '\u0000\u0080\u00ff', 3, 2],
  ['text beyond Latin-1', 'a\u0100', 3, 7],
  ['long text', 'a'.repeat(0xffff), 0xffff, 7],
  ['the longest value with a short header', '\u00ff'.repeat(0xfffe), 0xfffe, 2],
])('%s is encoded as a length header and its bytes', (_, text, length, header) => {
  expect([byteLength(text), field.size(text), written(text).length]).toEqual([
    length,
    length + header,
    length + header,
  ]);
  expect(readFrom(written(text))).toBe(text);
});

test.each([
  ['a value above the limit', 'a'.repeat(MAX + 1)],
  ['a UTF-8 value above the limit', '\u0100'.repeat(MAX / 2 + 1)],
  ['a lone surrogate', 'a\ud800'],
])('%s is rejected', (_, text) => {
  expect(() => written(text)).toThrow(RangeError);
});

test('arbitrary bytes are rejected unless they are the canonical encoding of a value', async () => {
  const head = fc.constantFrom<number[]>([], [0xff, 0xff, 0], [0xff, 0xff, 1], [0xff, 0xff, 2]);
  const length = fc.constantFrom<number[]>([3, 0], [0, 0], [3, 0, 0, 0], [0xff, 0xff, 0xff, 0xff]);
  const some = fc.array(fc.constantFrom(0x41, 0x80, 0xc3, 0xa9, 0xc4), { maxLength: 4 });
  const property = fc.property(head, length, some, (...parts) => {
    const bytes = Uint8Array.from(parts.flat());
    const text = readFrom(bytes);
    if (text !== undefined) expect(written(text)).toEqual(bytes);
  });
  await fc.assert(property, { seed: 2, numRuns: scaledTrials(2000) });
});

test('Latin-1 text that is encoded as UTF-8 is rejected', () => {
  // The UTF-8 encoding of U+00E9.
  const bytes = Uint8Array.of(0xff, 0xff, 1, 2, 0, 0, 0, 0xc3, 0xa9);
  expect(utf8Length('\u00e9')).toBe(2);
  expect(readFrom(bytes)).toBeUndefined();
});
