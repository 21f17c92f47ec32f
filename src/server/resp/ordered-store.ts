import { type Command, deleteCommand, readCommand, type Result } from '../../node/requests/command';
import { bytesRead, type KeyPage, type KeyValueStore } from '../key-value-store';
import type { AdmissionControl, AdmittedOperation } from './admission-control';
import { Queue } from './queue';

type Done<T> = (result: T) => void;
/** `failed` means that too few nodes responded. */
type ScanEnd = 'complete' | 'stopped' | 'failed';

/** Maximum number of unfinished store operations per connection. */
const OPERATIONS_MAX = 128;
const BYTES_MAX = 4_194_304;
/** Approximate size of a full SCAN page of maximum-length keys. */
const PAGE_BYTES = 1_048_576;

/**
 * One connection's view of the store. Operations on one key run in order, and operations on
 * different keys run concurrently. `scan` and `count` wait for all earlier operations and block
 * later ones. To preserve this order, callers must not start a command while `isFull` is true.
 */
export class OrderedStore {
  /**
   * Maps each key that has an operation in progress to the later operations waiting for that key.
   */
  private readonly keys = new Map<string, Queue<AdmittedOperation>>();
  private readonly awaitingAdmission = new Queue<AdmittedOperation>();
  private unfinished = 0;
  private unfinishedBytes = 0;
  /**
   * While a scan, count or multi-key command is waiting for earlier operations, the callback that
   * tries to continue it. It is called whenever an operation on a key finishes.
   */
  private resume: (() => void) | undefined;
  /** Whether `scanAll` is in progress, which blocks later commands even between its pages. */
  private isScanning = false;
  private isCanceled = false;

  constructor(
    private readonly store: KeyValueStore,
    private readonly admission: AdmissionControl,
  ) {}

  get isFull(): boolean {
    return this.resume !== undefined || this.isScanning || !this.hasCapacity;
  }

  submit(command: Command, done: Done<Result>): void {
    const { key, change } = command;
    this.submitInKeyOrder(key, this.bytesOf(command), done, (ended) => {
      this.store.submit(command, (result) => {
        if (change.returns === 'previous') this.observeRead(bytesRead(result));
        ended(result);
      });
    });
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
      if (page === undefined || this.isCanceled) {
        end('failed');
        return;
      }
      visit(page.keys, (continues) => {
        if (!continues || this.isCanceled) end('stopped');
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

  /** Runs an operation that is subject to the in-flight limits, but not to the order of its key. */
  submitUnordered<T>(
    bytes: AdmittedOperation['bytes'],
    run: (ended: Done<T>) => void,
    done: Done<T>,
  ): void {
    this.admission.submit(this.track(bytes, run, done), this.awaitingAdmission);
  }

  /** Reports the size of a value that was read, from which the size of later reads is estimated. */
  observeRead(bytes: number): void {
    this.admission.observeRead(bytes);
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
      while (this.resume !== undefined && this.hasCapacity) {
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

  /** Drops the operations that have not started. Nothing may be submitted afterwards. */
  cancel(): void {
    this.isCanceled = true;
    this.resume = undefined;
    this.keys.clear();
    this.admission.cancel(this.awaitingAdmission);
  }

  private get hasCapacity(): boolean {
    return this.unfinished < OPERATIONS_MAX && this.unfinishedBytes < BYTES_MAX;
  }

  /** Returns undefined for the size of a typical value. */
  private bytesOf({ operation, change }: Command): number | undefined {
    if (operation === 'put') return change.operand.length;
    if (operation !== 'change') return undefined;
    // A change reads and rewrites the whole value, however small its operand is.
    return change.operand.length + change.expected.length + this.admission.costOf(undefined);
  }

  private submitBarrier<T>(bytes: number, done: Done<T>, run: (ended: Done<T>) => void): void {
    const start = (release: () => void) => {
      run((result) => {
        release();
        this.resume = undefined;
        done(result);
      });
    };
    this.resume = () => {
      if (this.unfinished > 0) return;
      // The operation whose callback submitted this barrier is about to call `resume` again.
      this.resume = () => undefined;
      this.admission.submit({ bytes, start }, this.awaitingAdmission);
    };
    this.resume();
  }

  private submitInKeyOrder<T>(
    key: string,
    bytes: AdmittedOperation['bytes'],
    done: Done<T>,
    run: (ended: Done<T>) => void,
  ): void {
    const operation = this.track(bytes, run, (answer) => {
      this.submitNextOf(key);
      done(answer);
    });
    const queued = this.keys.get(key);
    if (queued === undefined) {
      this.keys.set(key, new Queue());
      this.admission.submit(operation, this.awaitingAdmission);
    } else queued.push(operation);
  }

  /** Counts an operation toward the connection's limits until it finishes. */
  private track<T>(
    bytes: AdmittedOperation['bytes'],
    run: (ended: Done<T>) => void,
    done: Done<T>,
  ): AdmittedOperation {
    const cost = this.admission.costOf(bytes);
    this.unfinished++;
    this.unfinishedBytes += cost;
    const start = (release: () => void) => {
      run((result) => {
        release();
        this.unfinished--;
        this.unfinishedBytes -= cost;
        done(result);
        this.resume?.();
      });
    };
    return { bytes, start };
  }

  private submitNextOf(key: string): void {
    const next = this.keys.get(key)?.shift();
    if (next === undefined) this.keys.delete(key);
    else this.admission.submit(next, this.awaitingAdmission);
  }
}
