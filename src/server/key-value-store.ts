/**
 * The store interface behind the client protocols. Each `done` callback is called once,
 * asynchronously.
 */

import type { KeyPage } from '../node/requests/cluster-scan';
import type { Command, Done, Result } from '../node/requests/command';
import type { Info } from './info';

/** The largest scan cursor. A cursor is a 32-bit ring token. */
export const CURSOR_MAX = 0xffff_ffff;

export type { KeyPage };

/**
 * A key-value store. Callers must enforce its limits: a key is 1 to 1,024 bytes of UTF-8 and does
 * not start with U+0000, and a value is up to 1 MiB of binary data, passed as a Latin-1 string (one
 * character per byte).
 */
export interface KeyValueStore {
  submit(command: Command, done: Done): void;
  /**
   * Returns a page of about `count` keys, or undefined if too few nodes respond. A key that exists
   * for the whole scan appears in at least one page.
   * @param from cursor, from 0 to CURSOR_MAX
   */
  scan(from: number, count: number, done: (page: KeyPage | undefined) => void): void;
  /** Estimates the number of keys; the result is undefined if too few nodes respond. */
  count(done: (keys: number | undefined) => void): void;
  info(): Info;
}

/** The total size of the values that a read returned. */
export function bytesRead({
  previous,
  siblings,
}: {
  readonly previous: string;
  readonly siblings?: Result['siblings'];
}): number {
  return siblings?.values.reduce((sum, { value }) => sum + value.length, 0) ?? previous.length;
}
