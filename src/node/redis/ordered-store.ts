import type { AdmissionControl } from '../cluster/client-service/admission-control';
import {
  commandOperation,
  pageBytes,
  stepOperation,
} from '../cluster/client-service/client-operations';
import { ConnectionQueue } from '../cluster/client-service/connection-queue';
import type { ClientStep, NodeReplyMessage } from '../../hash-table/messages/client-messages';
import type { Command, Result } from '../../hash-table/requests/command';
import {
  type CommandStore,
  type Done,
  KeyAccess,
  type LibraryHandler,
  type ScanEnd,
} from './commands/command-store';
import type { KeyPage, KeyValueStore } from './key-value-store';

/**
 * One connection's view of the store. Operations on one key run in order, and operations on
 * different keys run concurrently. `scan` and `count` wait for all earlier operations and block
 * later ones. To preserve this order, callers must not start a command while `isFull` is true.
 */
export class OrderedStore extends KeyAccess implements CommandStore {
  readonly queue: ConnectionQueue;
  /**
   * While a scan, count or multi-key command is waiting for earlier operations, the callback that
   * tries to continue it. It is called whenever an operation on a key finishes.
   */
  private resume: (() => void) | undefined;
  /** Whether `scanAll` or `submitBlocking` is in progress, which blocks later commands. */
  private isBlocked = false;

  constructor(
    private readonly store: KeyValueStore,
    admission: AdmissionControl,
  ) {
    super();
    this.queue = new ConnectionQueue(admission, () => this.resume?.());
  }

  get isFull(): boolean {
    return this.resume !== undefined || this.isBlocked || !this.queue.hasCapacity;
  }

  submit(command: Command, done: Done<Result>): void {
    this.queue.submit(commandOperation(command, this.store.submit.bind(this.store)), done);
  }

  submitBlocking(command: Command, done: Done<Result>): void {
    this.isBlocked = true;
    this.submit(command, (result) => {
      this.isBlocked = false;
      done(result);
    });
  }

  scanAll(
    count: number,
    visit: (keys: readonly string[], proceed: Done<boolean>) => void,
    done: Done<ScanEnd>,
  ): void {
    const end = (how: ScanEnd) => {
      this.isBlocked = false;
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
    this.isBlocked = true;
    this.scan(0, count, onPage);
  }

  scan(from: number, count: number, done: Done<KeyPage | undefined>): void {
    this.submitBarrier(pageBytes(count), done, (ended) => {
      this.store.scan(from, count, ended);
    });
  }

  count(done: Done<number | undefined>): void {
    this.submitBarrier(0, done, (ended) => {
      this.store.count(ended);
    });
  }

  submitStep(step: ClientStep, execute: LibraryHandler, done: Done<NodeReplyMessage>): void {
    this.queue.submit(stepOperation(step, execute), done);
  }

  /** Waits whenever the connection has too many unfinished operations. */
  forEach<T>(
    keys: readonly string[],
    operate: (key: string, done: Done<T>) => void,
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
        operate(keys[index]!, done);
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
