import fc from 'fast-check';

/** Split positions, as fractions of a buffer's length. */
export const splitPoints = fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { maxLength: 20 });

/** Splits a buffer at the given fractions of its length. */
export function splitBytes(bytes: Buffer, ends: readonly number[]): Buffer[] {
  const places = ends.map((share) => Math.floor(share * bytes.length)).sort((a, b) => a - b);
  return [...places, bytes.length].map((end, i) => bytes.subarray(places[i - 1] ?? 0, end));
}
