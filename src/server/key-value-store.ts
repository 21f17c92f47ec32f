/**
 * The store interface behind the client protocols. Each `done` callback is called once,
 * asynchronously.
 */

import type { KeyPage } from '../node/requests/cluster-scan';
import type { Change, ChangeResult } from '../node/data/change';
import type { SiblingSet } from '../node/messages/store-messages';
import type { StoredRecord } from '../node/data/record';
import type { Info } from './info';

export type StoreResult =
  /**
   * The operation succeeded. A read also returns the value and its expiry time (Unix milliseconds),
   * if it has one. With vector clocks, that is the newest of the `siblings`.
   */
  | {
      readonly outcome: 'ok';
      readonly value: string;
      readonly expiresAt?: number | undefined;
      readonly siblings?: SiblingSet | undefined;
    }
  /** The key to read or delete does not exist. */
  | { readonly outcome: 'missing'; readonly siblings?: SiblingSet | undefined }
  | StoreFailure;

export type StoreFailure =
  /** The operation definitely had no effect. */
  | { readonly outcome: 'failed'; readonly reason: string }
  /** The operation may have taken effect, or may still do so. */
  | { readonly outcome: 'unknown'; readonly reason: string };

/** The outcome is `ok` whenever the change was decided, even if its condition was not met. */
export type ChangeAnswer = { readonly outcome: 'ok'; readonly result: ChangeResult } | StoreFailure;

/** The largest scan cursor. A cursor is a 32-bit ring token. */
export const CURSOR_MAX = 0xffff_ffff;

export type { KeyPage };

/**
 * A key-value store. Callers must enforce its limits: a key is 1 to 1,024 bytes of UTF-8 and does
 * not start with U+0000, and a value is up to 1 MiB of binary data, passed as a Latin-1 string (one
 * character per byte).
 */
export interface KeyValueStore {
  read(key: string, done: (answer: StoreResult) => void): void;
  /**
   * Creates or overwrites a key.
   * @param expiresAt expiry time in Unix milliseconds; undefined if the key never expires
   * @param context with vector clocks, the write replaces only the values of this context's read
   */
  put(
    key: string,
    value: string,
    expiresAt: number | undefined,
    done: (answer: StoreResult) => void,
    context?: StoredRecord,
  ): void;
  remove(key: string, done: (answer: StoreResult) => void): void;
  /** Reads and modifies a key in one atomic step, at most once. */
  change(key: string, change: Change, done: (answer: ChangeAnswer) => void): void;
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
export function bytesRead(found: {
  readonly value: string;
  readonly siblings?: SiblingSet | undefined;
}): number {
  return (
    found.siblings?.values.reduce((sum, { value }) => sum + value.length, 0) ?? found.value.length
  );
}
