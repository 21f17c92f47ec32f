import * as fc from 'fast-check';
import { ValueDecoder } from '../../src/recording/format/value-decoder';
import { ValueEncoder } from '../../src/recording/format/value-encoder';
import { findDifference } from '../../src/recording/value-difference';
import { anyCharacter } from '../support/any-character';

const plainData = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(undefined, null, true, false, Infinity, 'x'.repeat(3000), '\ud800'),
    fc.double().filter((number) => !Object.is(number, -0)),
    fc.integer({ min: -5, max: 70_000 }),
    fc.string({ unit: anyCharacter, maxLength: 20 }),
    fc.string({ maxLength: 20 }),
    fc.uint8Array(),
    fc.int32Array(),
    fc.array(tie('value')),
    fc.dictionary(fc.constantFrom('a', 'b', '"}', ''), tie('value'), { noNullPrototype: true }),
  ),
})).value;

function roundTrip(value: unknown, omitsBytes = false): unknown {
  const encoder = new ValueEncoder();
  encoder.omitsBytes = omitsBytes;
  encoder.write(value);
  return new ValueDecoder().load(encoder.take()).read();
}

test('a stream of plain values decodes to equal values, across blocks', async () => {
  const property = fc.property(fc.array(plainData), (values) => {
    const encoder = new ValueEncoder();
    const decoder = new ValueDecoder();
    for (const value of [...values, ...values]) {
      encoder.write(value);
      const decoded = decoder.load(encoder.take()).read();
      expect([decoded, decoder.isAtEnd]).toStrictEqual([value, true]);
      expect(findDifference(decoded, value)).toBeUndefined();
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
});

test('arbitrary bytes decode to a value or throw a RangeError', async () => {
  const bytes = fc.array(fc.oneof(fc.nat(13), fc.integer({ min: 128, max: 132 }), fc.nat(255)));
  const property = fc.property(bytes, (input) => {
    try {
      new ValueDecoder().load(Uint8Array.from(input)).read();
    } catch (error) {
      expect(error).toEqual(new RangeError('malformed data'));
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

test.each([new Map([[1, 2]]), () => 1, 1n, new Float32Array(1)])('%p is rejected', (value) => {
  expect(() => roundTrip({ value })).toThrow('cannot encode');
});

test('a repeated object takes a few bytes', () => {
  const encoder = new ValueEncoder();
  const value = { key: 'k'.repeat(50), timestamp: 1_700_000_000_000 };
  encoder.write(value);
  encoder.take();
  encoder.write({ ...value });
  expect(encoder.length).toBe(5);
});

test('only the used range of a shared gossip array is stored and compared', () => {
  const range = { words: Int32Array.of(1, 2, 3, 4), start: 1, end: 3 };
  const decoded = roundTrip(range);
  expect(decoded).toEqual({ words: Int32Array.of(2, 3), start: 0, end: 2 });
  expect(findDifference(decoded, range)).toBeUndefined();
  expect(findDifference(decoded, { ...range, start: 0, end: 2 })).toBeDefined();
});

test('omitted bytes are compared by their checksum', () => {
  const bytes = new Uint8Array(100);
  const decoded = roundTrip(bytes, true);
  expect(findDifference(decoded, bytes)).toBeUndefined();
  expect(findDifference(decoded, bytes.with(50, 1))).toBeDefined();
});

test.each([
  [{ a: [1, { b: 2 }] }, { a: [1, { b: 3 }] }, ['a', '1', 'b']],
  [{ a: 1, b: 2 }, { a: 1 }, ['b']],
  [{ a: 1 }, { a: 1, b: 2 }, ['b']],
  [[1], [1, 2], []],
  [{ a: 1, b: undefined }, { a: 1 }, undefined],
])('%j and %j differ at %j', (recorded, replayed, path) => {
  expect(findDifference(recorded, replayed)?.path).toEqual(path);
});
