/** Predicts the keys that a client will read next, so that its cache can prefetch them. */

import { KEY_BYTES_MAX } from '../../../hash-table/data/record';
import { utf8Length } from '../../../host/base/utf8';
import type { CacheOptions } from './cache-options';
import { Lru } from './lru';

export interface Predictor {
  /** Called for each key that the application reads, in order. */
  observe?(key: string): void;
  /** The key that is expected to be read after this one, if there is any. */
  next(key: string): string | undefined;
}

/** Splits a key around its last number. Numbers of up to 15 digits are exact as doubles. */
const LAST_NUMBER = /^(.*\D)?(\d{1,15})(\D*)$/s;

/** Increments the last number in a key: `page:9:body` is followed by `page:10:body`. */
const SEQUENTIAL: Predictor = {
  next: (key) => {
    const [, prefix = '', digits, suffix = ''] = LAST_NUMBER.exec(key) ?? [];
    if (digits === undefined) return undefined;
    const next = prefix + String(Number(digits) + 1).padStart(digits.length, '0') + suffix;
    return utf8Length(next) <= KEY_BYTES_MAX ? next : undefined;
  },
};

/** Remembers the key that last followed each key: a first-order Markov predictor. */
class LastSuccessor implements Predictor {
  private readonly successors: Lru<string>;
  private previous: string | undefined;

  constructor({ maxEntries, maxBytes }: CacheOptions) {
    this.successors = new Lru(SUCCESSORS_PER_ENTRY * maxEntries, maxBytes);
  }

  observe(key: string): void {
    const { previous } = this;
    if (previous !== undefined && previous !== key)
      this.successors.set(previous, key, previous.length + key.length);
    this.previous = key;
  }

  next(key: string): string | undefined {
    return this.successors.peek(key);
  }
}

/** Predictions help most for keys that have been evicted, so they must outlast the entries. */
const SUCCESSORS_PER_ENTRY = 4;

export function predictorOf(options: CacheOptions): Predictor | undefined {
  if (options.prefetch === 'none') return undefined;
  return options.prefetch === 'sequential' ? SEQUENTIAL : new LastSuccessor(options);
}
