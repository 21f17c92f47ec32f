import * as fc from 'fast-check';
import { anyCharacter } from '../../support/any-character';

type ByteStrings = typeof import('../../../src/node/redis/protocol/byte-string');

/** Loads the module as a browser does. */
function withoutBuffer(): ByteStrings {
  const native = Object.getOwnPropertyDescriptor(globalThis, 'Buffer')!;
  let loaded: ByteStrings | undefined;
  Object.defineProperty(globalThis, 'Buffer', { value: undefined, configurable: true });
  try {
    jest.isolateModules(() => {
      loaded = jest.requireActual('../../../src/node/redis/protocol/byte-string');
    });
  } finally {
    Object.defineProperty(globalThis, 'Buffer', native);
  }
  return loaded!;
}

test('the portable conversions agree with Buffer', async () => {
  const { byteStringOf, bytesOf, strictTextOf, textOf, toByteString } = withoutBuffer();
  expect(Buffer.isBuffer(bytesOf('a'))).toBe(false);
  await fc.assert(
    fc.property(fc.uint8Array(), fc.string({ unit: anyCharacter }), (bytes, text) => {
      const latin1 = Buffer.from(bytes).toString('latin1');
      expect(byteStringOf(bytes)).toBe(latin1);
      expect([...bytesOf(latin1)]).toEqual([...bytes]);
      expect(textOf(latin1)).toBe(Buffer.from(bytes).toString());
      expect(toByteString(text)).toBe(Buffer.from(text).toString('latin1'));
      expect(strictTextOf(toByteString(text))).toBe(text);
    }),
  );
});
