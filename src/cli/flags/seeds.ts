/**
 * Parses `--seed` and `--seeds`. A seed is a string, so `007`, `7` and `0x7` are different seeds.
 */

import { InputError } from '../../common/input-error';
import { findSeedProblem } from '../../scenario/model/seeding';

const SEEDS_MAX = 1_000_000;

export function parseSeed(text: string): string {
  const problem = findSeedProblem(text);
  if (problem === undefined) return text;
  throw new InputError('--seed', problem);
}

/** Parses an inclusive range such as `1..200`. A count such as `200` means `1..200`. */
export function parseSeeds(text: string): string[] {
  const match = /^(?:([0-9]{1,15})\.\.)?([0-9]{1,15})$/.exec(text);
  const first = Number(match?.[1] ?? 1);
  const last = Number(match?.[2]);
  const count = last - first + 1;
  if (match === null || !(count >= 1 && count <= SEEDS_MAX)) {
    throw new InputError(
      '--seeds',
      `invalid value ${JSON.stringify(text)}: expected a count such as 200 or a range such as 1..200 (at most ${SEEDS_MAX} seeds)`,
    );
  }
  return Array.from({ length: count }, (_, i) => String(first + i));
}
