import * as fc from 'fast-check';
import { decodeText, Utf8Converter } from '../../src/common/text-encoding';
import { anyCharacter } from '../support/any-character';

/** Each encoding's name and encoder. */
const SAVED: readonly [string, (text: string) => Buffer][] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a BOM', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16LE with a BOM', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16BE with a BOM', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
];
/** Without a BOM, UTF-16 is detected only if the first character is ASCII. */
const UNMARKED: typeof SAVED = [
  ['UTF-16LE without a BOM', (text) => Buffer.from(text, 'utf16le')],
  ['UTF-16BE without a BOM', (text) => Buffer.from(text, 'utf16le').swap16()],
];

function converted(bytes: Uint8Array, ...sizes: number[]): Buffer {
  const converter = new Utf8Converter();
  const parts: Uint8Array[] = [];
  const buffer = new Uint8Array(Math.max(...sizes));
  for (let at = 0, turn = 0; at < bytes.length; turn++) {
    const piece = bytes.subarray(at, at + sizes[turn % sizes.length]!);
    // Reuse one buffer for every chunk, as a file reader does.
    buffer.set(piece);
    parts.push(Buffer.from(converter.add(buffer.subarray(0, piece.length))));
    buffer.fill(0x21);
    at += piece.length;
  }
  return Buffer.concat([...parts, converter.finish()]);
}

const anyText = fc
  .string({ unit: anyCharacter })
  .filter((text) => !/^[\0\ufeff]|^.\0/su.test(text));

test.each(SAVED)('decodes %s, whole or in chunks of any size', async (_, save) => {
  const pieces = fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 5 });
  await fc.assert(
    fc.property(anyText, pieces, (text, sizes) => {
      expect(decodeText('x', save(text))).toBe(text);
      expect(converted(save(text), ...sizes).toString()).toBe(text);
    }),
  );
});

test.each(UNMARKED)('decodes %s', (_, save) => {
  const text = '131\n\n 1.0.0.0:0 [0] \u6f22\n';
  expect(decodeText('x', save(text))).toBe(text);
  expect(converted(save(text), 1).toString()).toBe(text);
});

test.each<[string, Buffer, string]>([
  // The default Windows encoding of "caf\u00e9".
  ['a legacy code page', Buffer.from('a: 1\nb: caf\u00e9', 'latin1'), 'x:2:7: not UTF-8 text'],
  ['a truncated code unit', Buffer.from([0xff, 0xfe, 0x41, 0, 0x42]), 'x:1:2: not UTF-16 text'],
])('rejects %s and reports its position', (_, bytes, problem) => {
  expect(() => decodeText('x', bytes)).toThrow(`${problem}: save the file as UTF-8`);
});
