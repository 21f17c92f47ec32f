/**
 * The store interface behind the client protocols. Each `done` callback is called once,
 * asynchronously.
 */

import type { KeyPage } from '../../hash-table/requests/cluster-scan';
import type { Cancel, Command, Done } from '../../hash-table/requests/command';
import type { Info } from './commands/info';

export type { KeyPage };

/**
 * A key-value store. Callers must enforce its limits: a key is 1 to 1,024 bytes of UTF-8 and does
 * not start with U+0000, and a value is up to 1 MiB of binary data, passed as a Latin-1 string (one
 * character per byte).
 */
export interface KeyValueStore {
  /** Canceling the command may call `done` synchronously. */
  submit(command: Command, done: Done): Cancel | undefined;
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
