import fc from 'fast-check';
import { decodeText, Utf8Converter } from '../../src/common/text-encoding';

/** How a text is saved: by its name, the mark and the letters. */
const SAVED: readonly [string, (text: string) => Buffer][] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16, the Unicode of Windows', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16, the high byte first', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
];
/** Without a mark it is known by a first letter of ASCII. */
const UNMARKED: typeof SAVED = [
  ['UTF-16 without a mark', (text) => Buffer.from(text, 'utf16le')],
  ['the same, the high byte first', (text) => Buffer.from(text, 'utf16le').swap16()],
];

function converted(bytes: Uint8Array, ...sizes: number[]): Buffer {
  const converter = new Utf8Converter();
  const parts: Uint8Array[] = [];
  const buffer = new Uint8Array(Math.max(...sizes));
  for (let at = 0, turn = 0; at < bytes.length; turn++) {
    const piece = bytes.subarray(at, at + sizes[turn % sizes.length]!);
    // As a program does that reads into one buffer.
    buffer.set(piece);
    parts.push(Buffer.from(converter.add(buffer.subarray(0, piece.length))));
    buffer.fill(0x21);
    at += piece.length;
  }
  return Buffer.concat([...parts, converter.finish()]);
}

const anyText = fc.string({ unit: 'binary' }).filter((text) => !/^[\0\ufeff]|^.\0/su.test(text));

test.each(SAVED)('%s is read, whole or in any pieces', (_, save) => {
  const pieces = fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 5 });
  fc.assert(
    fc.property(anyText, pieces, (text, sizes) => {
      expect(decodeText('x', save(text))).toBe(text);
      expect(converted(save(text), ...sizes).toString()).toBe(text);
    }),
  );
});

test.each(UNMARKED)('%s is read', (_, save) => {
  const text = '131\n\n 1.0.0.0:0 [0] \u6f22\n';
  expect(decodeText('x', save(text))).toBe(text);
  expect(converted(save(text), 1).toString()).toBe(text);
});

test.each<[string, Buffer, string]>([
  // As Windows saves "caf\u00e9" where it is asked for no encoding.
  ['a code page', Buffer.from('a: 1\nb: caf\u00e9', 'latin1'), 'x:2:7: not UTF-8 text'],
  ['half a letter', Buffer.from([0xff, 0xfe, 0x41, 0, 0x42]), 'x:1:2: not UTF-16 text'],
])('%s is refused where it stands', (_, bytes, problem) => {
  expect(() => decodeText('x', bytes)).toThrow(`${problem}: save the file as UTF-8`);
});
