import * as fc from 'fast-check';
import { decodeText } from '../../src/common/decode-text';
import { anyCharacter } from '../support/any-character';

/** Each encoding's name and encoder. */
const SAVED: readonly [string, (text: string) => Buffer][] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a BOM', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16LE with a BOM', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16BE with a BOM', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
];

const anyText = fc.string({ unit: anyCharacter }).filter((text) => !text.startsWith('\ufeff'));

test.each(SAVED)('decodes %s', async (_, save) => {
  await fc.assert(
    fc.property(anyText, (text) => {
      expect(decodeText('x', save(text))).toBe(text);
    }),
  );
});

test.each<[string, Buffer, string]>([
  // The default Windows encoding of "caf\u00e9".
  ['a legacy code page', Buffer.from('a: 1\nb: caf\u00e9', 'latin1'), 'x:2:7: not UTF-8 text'],
  ['a truncated code unit', Buffer.from([0xff, 0xfe, 0x41, 0, 0x42]), 'x:1:2: not UTF-16LE text'],
])('rejects %s and reports its position', (_, bytes, problem) => {
  expect(() => decodeText('x', bytes)).toThrow(`${problem}: save the file as UTF-8`);
});
