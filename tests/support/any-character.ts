import * as fc from 'fast-check';

/** The first surrogate. Surrogates are not valid characters on their own. */
const SURROGATES = 0xd800;
const SURROGATE_COUNT = 0x800;
const LAST = 0x10ffff;

/**
 * A unit for `fc.string` that generates any Unicode character. Equivalent to fast-check's `binary`
 * unit, which spends a second in every suite building a table of all code points.
 */
export const anyCharacter = fc.nat(LAST - SURROGATE_COUNT).map(characterOf, numberOf);

function characterOf(number: number): string {
  return String.fromCodePoint(number < SURROGATES ? number : number + SURROGATE_COUNT);
}

/** The inverse mapping, which lets fast-check generate troublesome strings such as `__proto__`. */
function numberOf(character: unknown): number {
  const code = String(character).codePointAt(0) ?? 0;
  const number = code < SURROGATES ? code : code - SURROGATE_COUNT;
  if (character !== characterOf(number)) throw new TypeError('not one character');
  return number;
}
