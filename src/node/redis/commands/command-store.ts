/** The operations on the store that command handlers use. */

import type {
  ClientRequestMessage,
  ClientStep,
  NodeReplyMessage,
} from '../../../hash-table/messages/client-messages';
import type { KeyPage } from '../../../hash-table/requests/cluster-scan';
import {
  type Cancel,
  type Command,
  deleteCommand,
  readCommand,
  type Result,
} from '../../../hash-table/requests/command';

/** The largest scan cursor. A cursor is a 32-bit ring token. */
export const CURSOR_MAX = 0xffff_ffff;

export type Done<T> = (result: T) => void;
/** `failed` means that too few nodes responded. */
export type ScanEnd = 'complete' | 'stopped' | 'failed';

/** Executes a request of the client library. Calls `done` once, asynchronously. */
export type LibraryHandler = (
  request: ClientRequestMessage,
  done: Done<NodeReplyMessage>,
) => Cancel | undefined;

/** Access to individual keys, either in the cluster or within a script or transaction. */
export abstract class KeyAccess {
  abstract submit(command: Command, done: Done<Result>): void;

  /**
   * Calls `operate` for each key.
   * @param keys must not be empty
   * @param ended receives the results in the order of the keys
   */
  abstract forEach<T>(
    keys: readonly string[],
    operate: (key: string, done: Done<T>) => void,
    ended: Done<readonly T[]>,
  ): void;

  read(key: string, done: Done<Result>): void {
    this.submit(readCommand(key), done);
  }

  /** Deletes keys concurrently. `done` receives the results in the order of the keys. */
  removeEach(keys: readonly string[], done: Done<readonly Result[]>): void {
    if (keys.length === 0) done([]);
    else
      this.forEach<Result>(
        keys,
        (key, ended) => {
          this.submit(deleteCommand(key), ended);
        },
        done,
      );
  }
}

/** One connection's view of the whole store. */
export interface CommandStore extends KeyAccess {
  /** Like `submit`, but the connection's later commands wait for the result. */
  submitBlocking(command: Command, done: Done<Result>): void;
  /**
   * Scans all keys in pages of about `count` keys.
   * @param visit handles a page, and then calls `proceed` with whether to continue
   */
  scanAll(
    count: number,
    visit: (keys: readonly string[], proceed: Done<boolean>) => void,
    done: Done<ScanEnd>,
  ): void;
  scan(from: number, count: number, done: Done<KeyPage | undefined>): void;
  count(done: Done<number | undefined>): void;
  submitStep(step: ClientStep, execute: LibraryHandler, done: Done<NodeReplyMessage>): void;
}
