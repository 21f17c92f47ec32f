import type { Change } from '../../node/data/change';
import type { StoredRecord } from '../../node/data/record';
import {
  bytesRead,
  type ChangeAnswer,
  type StoreResult,
  type KeyPage,
  type KeyValueStore,
} from '../key-value-store';
import type { AdmissionControl, AdmittedOperation } from './admission-control';
import { Queue } from './queue';

type Done<Result> = (result: Result) => void;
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

  read(key: string, done: Done<StoreResult>): void {
    this.submitInKeyOrder(key, undefined, done, (ended) => {
      this.store.read(key, (answer) => {
        this.observeRead(answer.outcome === 'ok' ? bytesRead(answer) : 0);
        ended(answer);
      });
    });
  }

  put(
    key: string,
    value: Buffer,
    expiresAt: number | undefined,
    done: Done<StoreResult>,
    context?: StoredRecord,
  ): void {
    this.submitInKeyOrder(key, value.length, done, (ended) => {
      this.store.put(key, value.toString('latin1'), expiresAt, ended, context);
    });
  }

  remove(key: string, done: Done<StoreResult>): void {
    this.submitInKeyOrder(key, undefined, done, (ended) => {
      this.store.remove(key, ended);
    });
  }

  /** Deletes keys concurrently. `done` receives the results in the order of the keys. */
  removeEach(keys: readonly string[], done: Done<readonly StoreResult[]>): void {
    if (keys.length === 0) done([]);
    else this.forEach(keys, this.remove.bind(this), done);
  }

  change(key: string, change: Change, done: Done<ChangeAnswer>): void {
    // A change reads and rewrites the whole value, however small its operand is.
    const bytes = change.operand.length + change.expected.length + this.admission.costOf(undefined);
    this.submitInKeyOrder(key, bytes, done, (ended) => {
      this.store.change(key, change, (answer) => {
        if (answer.outcome === 'ok' && change.returns === 'previous')
          this.observeRead(answer.result.previous.length);
        ended(answer);
      });
    });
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
  submitUnordered<Result>(
    bytes: AdmittedOperation['bytes'],
    run: (ended: Done<Result>) => void,
    done: Done<Result>,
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
  forEach<Result>(
    keys: readonly string[],
    operate: (key: string, done: Done<Result>, index: number) => void,
    ended: Done<readonly Result[]>,
  ): void {
    const results = new Array<Result>(keys.length);
    let started = 0;
    let finished = 0;
    this.resume = () => {
      while (this.resume !== undefined && this.hasCapacity) {
        const index = started++;
        if (started === keys.length) this.resume = undefined;
        const done = (result: Result) => {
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

  private submitBarrier<Result>(
    bytes: number,
    done: Done<Result>,
    run: (ended: Done<Result>) => void,
  ): void {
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

  private submitInKeyOrder<Result>(
    key: string,
    bytes: AdmittedOperation['bytes'],
    done: Done<Result>,
    run: (ended: Done<Result>) => void,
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
  private track<Result>(
    bytes: AdmittedOperation['bytes'],
    run: (ended: Done<Result>) => void,
    done: Done<Result>,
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
