import { RandomRoot, type Stream } from '../../src/simulation/random';

/** Seeded random choices. Those with different purposes are independent. */
export class Choices {
  private readonly stream: Stream;

  constructor(seed: string, purpose: string) {
    this.stream = new RandomRoot(seed).stream(purpose);
  }

  /** Returns an integer from `min` to `max`, inclusive. */
  between(min: number, max: number): number {
    return min + this.stream.below(max - min + 1);
  }

  chance(percent: number): boolean {
    return this.stream.below(100) < percent;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.stream.below(choices.length)]!;
  }

  /** Returns `fields` or no fields, to be spread into an object. */
  maybe<T extends object>(percent: number, fields: T): Partial<T> {
    return this.chance(percent) ? fields : {};
  }
}
