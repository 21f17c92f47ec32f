import * as fc from 'fast-check';

/** Split positions, as fractions of a buffer's length. */
export const splitPoints = fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { maxLength: 20 });

/** Splits a buffer at the given fractions of its length. */
export function splitBytes(bytes: Buffer, ends: readonly number[]): Buffer[] {
  const places = ends.map((share) => Math.floor(share * bytes.length)).sort((a, b) => a - b);
  return [...places, bytes.length].map((end, i) => bytes.subarray(places[i - 1] ?? 0, end));
}

/** Sizes for `inChunks`. Small ones split headers and characters, and large ones join messages. */
export const chunkSizes = fc.array(
  fc.oneof(fc.integer({ min: 1, max: 5 }), fc.integer({ min: 1, max: 500 })),
  { minLength: 1 },
);

/** Splits a buffer into nonempty chunks, repeating the sizes as often as needed. */
export function inChunks(bytes: Buffer, sizes: readonly number[]): Buffer[] {
  const chunks: Buffer[] = [];
  for (let start = 0; start < bytes.length; start += chunks.at(-1)!.length)
    chunks.push(bytes.subarray(start, start + sizes[chunks.length % sizes.length]!));
  return chunks;
}
