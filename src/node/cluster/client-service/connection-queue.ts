/**
 * The unfinished operations of one client connection. Operations on one key run in order, and others
 * run concurrently. An operation's time limit runs while it waits here.
 *
 * No timer is needed: an operation waits only for operations in flight, which end by their own
 * deadlines.
 */

import { InFlightMap, InFlightSet } from '../../base/in-flight-map';
import { Queue } from '../../base/queue';
import type { Reason } from '../../messages/store-messages';
import type { Cancel } from '../../requests/command';
import type { AdmissionControl, Applicant } from './admission-control';

/** Maximum number of unfinished operations per connection. */
const OPERATIONS_MAX = 128;
const BYTES_MAX = 4_194_304;
/** An operation that waited for its key starts only if it has used at most this share of its time. */
const WAIT_SHARE_MAX = 0.9;
/**
 * TCP does not tell a closed connection from a half-closed one. A client that half-closes does so
 * right after its last request, whereas one that gives up has first waited at least this long.
 */
const GIVE_UP_TICKS = 500;

export type Rejection = Extract<Reason, 'overloaded' | 'canceled'>;

export interface ClientOperation<R> extends Pick<Applicant, 'bytes'> {
  /** If set, the operation waits for the connection's earlier operations on this key. */
  readonly key?: string | undefined;
  /** Starts the operation. It must call `ended` exactly once. */
  run(ended: (result: R) => void, waitedTicks: number): Cancel | undefined;
  /** The result of an operation that will never start. */
  rejected(reason: Rejection): R;
}

interface Entry extends Applicant {
  cancel: Cancel | undefined;
  reject(reason: Rejection): void;
}

export class ConnectionQueue {
  isCanceled = false;
  /** Maps each key that has an operation in progress to the later operations on that key. */
  private readonly keys = new InFlightMap<string, Queue<Entry>>();
  private readonly awaitingAdmission = new Queue<Entry>();
  private readonly unfinished = new InFlightSet<Entry>();
  private unfinishedBytes = 0;
  /** When the client last sent an operation or got a result. */
  private activeAt = 0;
  /** Rejections can cause further ones, which wait here to keep the call stack shallow. */
  private readonly rejections = new Queue<() => void>();

  /** @param onEnded called after each operation's own callback */
  constructor(
    private readonly admission: AdmissionControl,
    private readonly onEnded: () => void = () => undefined,
  ) {}

  get isEmpty(): boolean {
    return this.unfinished.size === 0;
  }

  /** If false, the connection must not read further requests. */
  get hasCapacity(): boolean {
    return this.unfinished.size < OPERATIONS_MAX && this.unfinishedBytes < BYTES_MAX;
  }

  /** Calls `done` exactly once, possibly before it returns. */
  submit<R>(operation: ClientOperation<R>, done: (result: R) => void): void {
    const { key } = operation;
    const entry = this.track(operation, done);
    const earlier = key === undefined ? undefined : this.keys.get(key);
    if (this.isCanceled) entry.reject('canceled');
    else if (earlier !== undefined) earlier.push(entry);
    else {
      if (key !== undefined) this.keys.set(key, new Queue());
      this.admission.submit(entry, this.awaitingAdmission);
    }
  }

  /** Called when the client has closed or half-closed the connection. */
  onEndOfInput(): void {
    if (!this.isEmpty && this.admission.options.now() - this.activeAt >= GIVE_UP_TICKS)
      this.cancel();
  }

  /** Rejects the operations that have not started and all later ones, and cancels the others. */
  cancel(): void {
    if (this.isCanceled) return;
    this.isCanceled = true;
    this.admission.withdraw(this.awaitingAdmission);
    const queues = [this.awaitingAdmission, ...this.keys.values()];
    this.keys.clear();
    for (const entry of this.unfinished.values()) entry.cancel?.();
    for (const queue of queues) while (queue.length > 0) queue.shift()!.reject('canceled');
  }

  private track<R>(operation: ClientOperation<R>, done: (result: R) => void): Entry {
    const { key, bytes } = operation;
    const { now } = this.admission.options;
    const cost = this.admission.costOf(bytes);
    const end = (result: R) => {
      this.unfinished.delete(entry);
      this.unfinishedBytes -= cost;
      this.activeAt = now();
      if (key !== undefined) this.submitNextOf(key);
      done(result);
      this.onEnded();
    };
    const entry: Entry = {
      bytes,
      arrivedAt: now(),
      cancel: undefined,
      start: (release) => {
        const ended = (result: R) => {
          release();
          end(result);
        };
        entry.cancel = operation.run(ended, Math.floor(now() - entry.arrivedAt));
      },
      shed: () => {
        entry.reject('overloaded');
      },
      reject: (reason) => {
        this.admission.rejections[reason]++;
        this.runRejection(end.bind(undefined, operation.rejected(reason)));
      },
    };
    this.activeAt = entry.arrivedAt;
    this.unfinished.add(entry);
    this.unfinishedBytes += cost;
    return entry;
  }

  private submitNextOf(key: string): void {
    const { now, timeoutTicks } = this.admission.options;
    const next = this.keys.get(key)?.shift();
    if (next === undefined) this.keys.delete(key);
    else if (now() - next.arrivedAt > timeoutTicks * WAIT_SHARE_MAX) next.shed();
    else this.admission.submit(next, this.awaitingAdmission);
  }

  private runRejection(end: () => void): void {
    const { rejections } = this;
    rejections.push(end);
    if (rejections.length > 1) return;
    for (; rejections.length > 0; rejections.shift()) rejections.peek()!();
  }
}
