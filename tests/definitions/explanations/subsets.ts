/** Defines the cause of a failure, by running the scenario file with each subset of its faults. */

import { type Document, isValid } from '../../support/random-scenarios';
import type { Choices } from '../choices';
import { type Result, resultOf } from '../logs';
import { faultNear, type File, isFault, keeping } from './faults';

export const DECOY = 'decoy';
const DECOYS_MAX = 6;

export class Subsets {
  /** The IDs of the faults. */
  readonly ids: readonly string[];
  private readonly results = new Map<string, Result | undefined>();

  constructor(
    readonly file: File,
    readonly seed: string,
  ) {
    this.ids = file.faults.filter(isFault).map(({ id }) => id);
  }

  /** The result of the check with only these faults. Undefined if the run throws. */
  resultWith(kept: readonly string[]): Result | undefined {
    const name = kept.toSorted().join();
    if (!this.results.has(name))
      this.results.set(name, resultOf(keeping(kept, this.file), this.seed));
    return this.results.get(name);
  }

  resultWithout(id: string): Result | undefined {
    return this.resultWith(this.ids.filter((other) => other !== id));
  }

  /** The kind of the first problem of the whole scenario. */
  private get problem(): string | undefined {
    return this.resultWith(this.ids)?.codes[0];
  }

  /** Whether these faults give a problem of that kind. */
  fails(kept: readonly string[]): boolean {
    const result = this.resultWith(kept);
    return result?.verdict === 'fail' && result.codes.includes(this.problem!);
  }

  /** Whether the run with these faults has a problem of that kind by the end of a tick. */
  failsBy(kept: readonly string[], tick: number): boolean {
    const result = resultOf(keeping(kept, this.file), this.seed, tick + 1);
    return result?.verdict === 'fail' && result.codes.includes(this.problem!);
  }

  isMinimal(ids: readonly string[]): boolean {
    return subsetsOf(ids).every((kept) => this.fails(kept) === (kept.length === ids.length));
  }

  /** Adds a fault near another one, such that no subset changes its outcome. */
  withDecoy(random: Choices): Subsets | undefined {
    const { file, seed, ids } = this;
    for (let i = 0; i < DECOYS_MAX; i++) {
      const near = random.pick<Document>(
        ids.length === 0 ? [{ at: '2s' }] : file.faults.filter(isFault),
      );
      const decoy = { id: DECOY, ...faultNear(near, file, random) };
      const faults = file.faults.toSpliced(random.between(0, file.faults.length), 0, decoy);
      if (!isValid({ ...file, faults })) continue;
      const other = new Subsets({ ...file, faults }, seed);
      const isAlike = (kept: readonly string[]) =>
        this.fails(kept) === other.fails([...kept, DECOY]);
      if (other.problem === this.problem && subsetsOf(ids).every(isAlike)) return other;
    }
    return undefined;
  }
}

/** The whole set comes first. */
function subsetsOf([first, ...rest]: readonly string[]): string[][] {
  if (first === undefined) return [[]];
  const others = subsetsOf(rest);
  return [...others.map((ids) => [first, ...ids]), ...others];
}
