/**
 * Pads the workload's values to `valueSize`. They are ordinary strings, so every node, codec and
 * limit sees their true size.
 */

import { Digest } from '../../host/base/fields';
import { type ClientsOptions, valueSizeOf } from '../../scenario/sections/clients';
import { PADDING } from '../../scenario/values/value-padding';
import type { KeyedRandom, RandomRoot } from '../../simulation/random';

/** The part of a value that makes it unique is shorter than this. */
const HEAD_LENGTH = 20;

export class ValuePadder {
  private readonly sizes: ReturnType<typeof valueSizeOf>;
  private readonly draws: KeyedRandom;
  /** The longest value of `preloaded`. V8 stores a slice of a string without copying it. */
  private shared: string | undefined;

  constructor(options: ClientsOptions, random: RandomRoot) {
    this.sizes = valueSizeOf(options);
    this.draws = random.keyed('value size');
  }

  /** A value is never cut, so it stays unique. */
  written(value: string, client: number, request: number): string {
    return value.padEnd(this.sizeOf(client, request), PADDING);
  }

  /** No client writes this value, and without padding it is valid for increments. */
  preloaded(key: number): string {
    this.shared ??= '0'.padEnd(this.sizes?.maxBytes ?? 0, PADDING);
    return this.shared.slice(0, this.sizeOf(0, key));
  }

  private sizeOf(client: number, index: number): number {
    if (this.sizes === undefined) return 1;
    const { minBytes, maxBytes } = this.sizes;
    return minBytes + (this.draws.of(client, index, 0, 0) % (maxBytes - minBytes + 1));
  }
}

/** Hashes the length of a value instead of its padding, which would take most of a run's time. */
export class PaddingDigest extends Digest {
  override addText(text: string): void {
    const isPadded = text.length > HEAD_LENGTH && text.endsWith(PADDING);
    if (isPadded) this.add(text.length);
    super.addText(isPadded ? text.slice(0, HEAD_LENGTH) : text);
  }
}
