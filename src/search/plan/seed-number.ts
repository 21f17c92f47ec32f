/** Returns the number by which seeds take turns at something. A seed may be any text. */
export function seedNumberOf(seed: string): number {
  return /^\d+$/.test(seed) ? Number(seed.slice(-9)) : seed.length;
}
