/**
 * A fake host that records a node's messages, timers, disk operations and events. Nothing is
 * delivered or completed until the test does so.
 */

import type { Address } from '../../../src/host/base/address';
import type {
  Disk,
  DiskOperation,
  DiskResult,
  DiskToken,
  Host,
  Layer,
  Reactor,
  Random,
  TimerId,
  TimerKind,
} from '../../../src/host/host';
import type { Message, RecordedEvent } from '../../../src/host/base/message';
import type { StoredRecord } from '../../../src/host/stored-record';
import { SimulatedDisk } from '../../../src/simulation/disk';
import { RandomRoot } from '../../../src/simulation/random';

export interface Sent {
  readonly from: Address;
  readonly to: Address;
  readonly message: Message;
}

export interface Timer {
  readonly id: TimerId;
  readonly due: number;
  readonly kind: TimerKind;
  readonly data: number;
}

interface Submitted {
  readonly token: DiskToken;
  readonly operation: DiskOperation;
}

/** Deep-freezes plain data. Skips typed arrays, which cannot be frozen. */
export function freeze<T>(value: T): T {
  if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)) {
    Object.freeze(value);
    for (const part of Object.values(value)) freeze(part);
  }
  return value;
}

/** Thrown when a node aborts. */
export class Aborted extends Error {}

export class FakeHost implements Host {
  boot = 1;
  storageId: number;
  maxMessageBytes = 3983;
  now = 0;
  /** The offset of the wall clock from the monotonic clock. */
  wallAhead = 0;
  /** Messages sent since the last `take`. */
  sent: Sent[] = [];
  timers: Timer[] = [];
  readonly submitted: Submitted[] = [];
  readonly events: RecordedEvent[] = [];
  /** The records on the disk. */
  stored = new Map<string, StoredRecord>();
  /** The disk's files. */
  readonly files = new SimulatedDisk(0, { latencyTicks: 0, maxRecords: 0 });
  /** While true, the disk rejects writes of new keys. */
  full = false;
  readonly disk: Disk;
  private drawing: Random | undefined;
  private ids = 0;

  constructor(
    readonly self: Address,
    private readonly seed = 'fake host',
  ) {
    this.storageId = self * 0x1_0000;
    this.disk = {
      table: this.files.table,
      submit: (operation) => {
        const token = ++this.ids;
        this.submitted.push({ token, operation: freeze(operation) });
        return token;
      },
    };
  }

  get random(): Random {
    this.drawing ??= new RandomRoot(this.seed).stream(`node ${this.self}`);
    return this.drawing;
  }

  monotonicNow(): number {
    return this.now;
  }

  wallNow(): number {
    return this.now + this.wallAhead;
  }

  send(to: Address, message: Message): void {
    this.sent.push({ from: this.self, to, message: freeze(message) });
  }

  setTimer(delay: number, kind: TimerKind, data = 0): TimerId {
    const id = ++this.ids;
    this.timers.push({ id, due: this.now + delay, kind, data });
    return id;
  }

  cancel(timer: TimerId): void {
    this.timers = this.timers.filter(({ id }) => id !== timer);
  }

  abort(): never {
    throw new Aborted('the node aborted');
  }

  record(event: RecordedEvent): void {
    this.events.push(freeze(event));
  }

  /** Returns and clears the sent messages. */
  take(): Sent[] {
    return this.sent.splice(0);
  }

  /** Returns the recorded events of one kind. */
  recorded<T extends RecordedEvent>(kind: T['kind']): T[] {
    return this.events.filter((event) => event.kind === kind) as T[];
  }

  /** Executes the oldest pending disk operation. Returns undefined if there is none. */
  completeOne(): { token: DiskToken; result: DiskResult } | undefined {
    const next = this.submitted.shift();
    return next && { token: next.token, result: this.perform(next.operation) };
  }

  /** Removes and returns a layer's expired timers, in the order in which they were set. */
  dueTimers(layer: Layer): Timer[] {
    const due = this.timers.filter((timer) => timer.due <= this.now && timer.kind.layer === layer);
    this.timers = this.timers.filter((timer) => !due.includes(timer));
    return due;
  }

  /** Starts the next boot, discarding pending messages, timers and disk operations. */
  restart(): void {
    this.boot++;
    this.sent = [];
    this.timers = [];
    this.submitted.length = 0;
  }

  wipe(): void {
    this.stored.clear();
    this.storageId++;
  }

  private perform(operation: DiskOperation): DiskResult {
    const { errors } = this.files;
    switch (operation.kind) {
      case 'write':
        if (errors.includes('write')) return { ok: false, reason: 'failed' };
        if (this.files.isFull || (this.full && !this.stored.has(operation.key))) {
          return { ok: false, reason: 'full' };
        }
        this.stored.set(operation.key, operation.value);
        return { ok: true, entries: [] };
      case 'remove':
        this.stored.delete(operation.key);
        return { ok: true, entries: [] };
      case 'scan':
        if (errors.includes('read')) return { ok: false, reason: 'failed' };
        return { ok: true, entries: [...this.stored] };
      default:
        return this.files.perform(operation) as DiskResult;
    }
  }
}

/** Executes all pending disk operations of a host, including any that they trigger. */
export function completeDisk(host: FakeHost, reactor: Pick<Reactor, 'onDisk'>): void {
  for (let done = host.completeOne(); done !== undefined; done = host.completeOne()) {
    reactor.onDisk(done.token, done.result);
  }
}
