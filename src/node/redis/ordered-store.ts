import type { AdmissionControl } from '../cluster/client-service/admission-control';
import {
  commandOperation,
  stepOperation,
} from '../cluster/client-service/client-operations';
import { ConnectionQueue } from '../cluster/client-service/connection-queue';
import type { ClientStep, NodeReplyMessage } from '../messages/client-messages';
import { type Command, deleteCommand, readCommand, type Result } from '../requests/command';
import type { KeyPage, KeyValueStore } from './key-value-store';
import type { LibraryHandler } from '../../server/library-handler';

type Done<T> = (result: T) => void;
/** `failed` means that too few nodes responded. */
type ScanEnd = 'complete' | 'stopped' | 'failed';

/** Approximate size of a full SCAN page of maximum-length keys. */
const PAGE_BYTES = 1_048_576;

/**
 * One connection's view of the store. Operations on one key run in order, and operations on
 * different keys run concurrently. `scan` and `count` wait for all earlier operations and block
 * later ones. To preserve this order, callers must not start a command while `isFull` is true.
 */
export class OrderedStore {
  readonly queue: ConnectionQueue;
  /**
   * While a scan, count or multi-key command is waiting for earlier operations, the callback that
   * tries to continue it. It is called whenever an operation on a key finishes.
   */
  private resume: (() => void) | undefined;
  /** Whether `scanAll` is in progress, which blocks later commands even between its pages. */
  private isScanning = false;

  constructor(
    private readonly store: KeyValueStore,
    private readonly admission: AdmissionControl,
  ) {
    this.queue = new ConnectionQueue(admission, () => this.resume?.());
  }

  get isFull(): boolean {
    return this.resume !== undefined || this.isScanning || !this.queue.hasCapacity;
  }

  submit(command: Command, done: Done<Result>): void {
    this.queue.submit(
      commandOperation(command, this.admission, this.store.submit.bind(this.store)),
      done,
    );
  }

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

  /**
   * Scans all keys in pages of about `count` keys.
   * @param visit handles a page, and then calls `proceed` with whether to continue
   */
  scanAll(
    count: number,
    visit: (keys: readonly string[], proceed: Done<boolean>) => void,
    done: Done<ScanEnd>,
  ): void {
    const end = (how: ScanEnd) => {
      this.isScanning = false;
      done(how);
    };
    const onPage = (page: KeyPage | undefined) => {
      if (page === undefined || this.queue.isCanceled) {
        end('failed');
        return;
      }
      visit(page.keys, (continues) => {
        if (!continues || this.queue.isCanceled) end('stopped');
        else if (page.next === 0) end('complete');
        else this.scan(page.next, count, onPage);
      });
    };
    this.isScanning = true;
    this.scan(0, count, onPage);
  }

  scan(from: number, count: number, done: Done<KeyPage | undefined>): void {
    this.submitBarrier(PAGE_BYTES, done, (ended) => {
      this.store.scan(from, count, ended);
    });
  }

  count(done: Done<number | undefined>): void {
    this.submitBarrier(0, done, (ended) => {
      this.store.count(ended);
    });
  }

  submitStep(step: ClientStep, execute: LibraryHandler, done: Done<NodeReplyMessage>): void {
    this.queue.submit(stepOperation(step, this.admission, execute), done);
  }

  /**
   * Calls `operate` for each key, waiting whenever the connection has too many unfinished
   * operations.
   * @param keys must not be empty
   * @param ended receives the results in the order of the keys
   */
  forEach<T>(
    keys: readonly string[],
    operate: (key: string, done: Done<T>, index: number) => void,
    ended: Done<readonly T[]>,
  ): void {
    const results = new Array<T>(keys.length);
    let started = 0;
    let finished = 0;
    this.resume = () => {
      while (this.resume !== undefined && this.queue.hasCapacity) {
        const index = started++;
        if (started === keys.length) this.resume = undefined;
        const done = (result: T) => {
          results[index] = result;
          if (++finished === keys.length) ended(results);
        };
        operate(keys[index]!, done, index);
      }
    };
    this.resume();
  }

  private submitBarrier<T>(
    bytes: number,
    done: Done<T | undefined>,
    run: (ended: Done<T | undefined>) => undefined,
  ): void {
    this.resume = () => {
      if (!this.queue.isEmpty) return;
      // The operation whose callback submitted this barrier is about to call `resume` again.
      this.resume = () => undefined;
      this.queue.submit({ bytes, run, rejected: () => undefined }, (result) => {
        this.resume = undefined;
        done(result);
      });
    };
    this.resume();
  }
}
