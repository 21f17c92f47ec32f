import * as fc from 'fast-check';

import { crc32 } from '../../../src/host/base/crc32';
import { scaledTrials } from '../../support/trials';

const ascii = (text: string) => Uint8Array.from(text, (character) => character.charCodeAt(0));

/** A bitwise reference implementation. */
function bitwiseCrc32(bytes: Uint8Array): number {
  let crc = 0xffff_ffff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb8_8320 : 0);
  }
  return ~crc >>> 0;
}

test.each([
  ['123456789', 0xcbf4_3926],
  ['', 0],
  ['a', 0xe8b7_be43],
  ['The quick brown fox jumps over the lazy dog', 0x414f_a339],
])('the checksum of %j matches the published value', (text, sum) => {
  expect(crc32(ascii(text))).toBe(sum);
});

test('the checksum of a byte range of any length matches the reference implementation', async () => {
  const bytes = fc.uint8Array({ maxLength: 40 });
  await fc.assert(
    fc.property(bytes, bytes, bytes, (before, part, after) => {
      const all = Uint8Array.from([...before, ...part, ...after]);
      expect(crc32(all, before.length, before.length + part.length)).toBe(bitwiseCrc32(part));
    }),
    { seed: 1, numRuns: scaledTrials(1000) },
  );
});
