/** What servers for clients need of the store behind them. Each `done` is called once, and never before the call returns. */

import type { KeyPage } from '../node/router/cluster-scan';
import type { Info } from './info';

/** What became of an operation. */
export type Answer =
  /** Of a read: what is there, and when it expires on the wall clock; undefined where it stays. */
  | { readonly outcome: 'ok'; readonly value: string; readonly expiresAt?: number | undefined }
  /** There is nothing under the key, and so nothing to read or to delete. */
  | { readonly outcome: 'missing' }
  /** It certainly had no effect. */
  | { readonly outcome: 'failed'; readonly reason: string }
  /** It may have taken effect, or may yet. */
  | { readonly outcome: 'unknown'; readonly reason: string };

/** A scan cursor is a ring token. */
export const CURSOR_MAX = 0xffff_ffff;

export type { KeyPage };

/**
 * Keys are text, 1 to 1,024 bytes of UTF-8 that do not begin with U+0000. Values are bytes, given as text with a
 * character below U+0100 for each; 1,048,576 at most. Whoever calls sees to that.
 */
export interface KeyValues {
  read(key: string, done: (answer: Answer) => void): void;
  /** @param expiresAt until when the value is to stay, in milliseconds of the wall clock; for good unless given */
  put(
    key: string,
    value: string,
    expiresAt: number | undefined,
    done: (answer: Answer) => void,
  ): void;
  remove(key: string, done: (answer: Answer) => void): void;
  /**
   * So many keys or somewhat more, from a place on; a key that is there all the while is in some page. Undefined where
   * they cannot be told now.
   * @param from 0 to CURSOR_MAX
   */
  scan(from: number, count: number, done: (page: KeyPage | undefined) => void): void;
  /** How many keys there are, about; undefined where that cannot be told now. */
  count(done: (keys: number | undefined) => void): void;
  /** What there is to know of the server. */
  info(): Info;
}
