/**
 * Runs complete nodes with in-memory files on one thread and times every call into a node. The
 * clock follows real time while there is work and skips ahead to the next timer when there is none.
 */

import type { Address } from '../src/node/base/address';
import type { DiskResult, FileOperation, Host, TimerKind } from '../src/node/host/host';
import type { Message } from '../src/node/base/message';
import { Node, type NodeOptions, nodeMessages } from '../src/node/node';
import { concatBytes } from '../src/node/storage/wal-format';
import { RandomRoot } from '../src/simulation/random';
import { threadTimes } from './thread-times';

/** A call into a node that took at least `LONG_MS`. */
export interface LongCall {
  readonly what: string;
  /** The start time and the duration, in milliseconds of `performance.now()`. */
  readonly startedAt: number;
  readonly ms: number;
  /** The CPU time used by the call. */
  readonly ownMs: number;
}

interface Due {
  readonly at: number;
  readonly node: Address;
  readonly boot: number;
  readonly id: number;
  readonly kind: TimerKind;
  readonly data: number;
}

type Action = () => void;

/** The threshold for recording a call. One tick is one millisecond on these hosts. */
const LONG_MS = 5;
/** Longer than any retry interval. */
const QUIET_MS = 3_000;
const STORAGE_IDS = 0x1_0000;

export class NodeWorld {
  readonly files = new Map<Address, Map<string, Uint8Array[]>>();
  readonly long: LongCall[] = [];
  /** The total bytes sent, by message kind. */
  readonly bytes = new Map<string, number>();
  /** When a node last did storage work. */
  private busyAt = 0;
  private readonly nodes = new Map<Address, Node>();
  private readonly boots = new Map<Address, number>();
  /** The ready queue: messages, disk completions and expired timers. */
  private readonly soon: Action[] = [];
  private timers: Due[] = [];
  private readonly cancelled = new Set<number>();
  private ids = 0;
  /** The thread's CPU time at the end of the last call. */
  private worked = 0;
  /** The total idle time that the clock has skipped. */
  private skippedMs = 0;
  private readonly root = new RandomRoot('bench');

  constructor(private readonly options: NodeOptions) {}

  get now(): number {
    return Math.floor(performance.now() + this.skippedMs);
  }

  start(address: Address): void {
    const boot = (this.boots.get(address) ?? 1) + 1;
    this.boots.set(address, boot);
    const node = new Node(this.hostOf(address, boot), this.options);
    this.nodes.set(address, node);
    this.timed(address, 'start', () => {
      node.start();
    });
  }

  crash(address: Address): void {
    this.nodes.delete(address);
  }

  command(address: Address, command: Message): void {
    this.call(address, this.boots.get(address)!, command.kind, (node) => {
      node.onCommand(command);
    });
  }

  inspect(address: Address): unknown {
    return this.nodes.get(address)!.inspect();
  }

  /** Advances the clock by `ms` milliseconds. */
  run(ms: number): void {
    const end = this.now + ms;
    while (this.now < end) {
      if (this.soon.length > 0) for (const action of this.soon.splice(0)) action();
      else this.skipAhead(end);
      this.fire();
    }
  }

  /**
   * Runs until all nodes have been idle for `QUIET_MS`, and returns the time of the last activity.
   */
  settle(): number {
    this.busyAt = this.now;
    do this.run(100);
    while (this.now - this.busyAt < QUIET_MS);
    return this.busyAt;
  }

  /** Skips the clock to the next timer, but not past `end`. */
  private skipAhead(end: number): void {
    const next = this.timers.reduce((first, { at }) => Math.min(first, at), end);
    this.skippedMs += Math.max(0, next - this.now);
  }

  private fire(): void {
    const { now } = this;
    const due = this.timers.filter(({ at }) => at <= now);
    if (due.length === 0) return;
    this.timers = this.timers.filter(({ at }) => at > now);
    for (const { node: address, boot, id, kind, data } of due.sort((a, b) => a.at - b.at)) {
      this.soon.push(() => {
        if (this.cancelled.delete(id)) return;
        this.call(address, boot, kind.name, (node) => {
          node.onTimer(kind, data);
        });
      });
    }
  }

  private call(address: Address, boot: number, what: string, action: (node: Node) => void): void {
    const node = this.nodes.get(address);
    if (node === undefined || this.boots.get(address) !== boot) return;
    this.timed(address, what, () => {
      action(node);
    });
  }

  private timed(address: Address, what: string, action: Action): void {
    const startedAt = performance.now();
    action();
    const ms = performance.now() - startedAt;
    const { worked } = threadTimes();
    const ownMs = worked - this.worked;
    this.worked = worked;
    if (ms >= LONG_MS) this.long.push({ what: `${what} of n${address}`, startedAt, ms, ownMs });
  }

  private send(from: Address, to: Address, message: Message): void {
    const { kind } = message;
    this.bytes.set(kind, (this.bytes.get(kind) ?? 0) + nodeMessages.size(message));
    const boot = this.boots.get(to)!;
    this.soon.push(() => {
      this.call(to, boot, kind, (node) => {
        node.onMessage(from, message);
      });
    });
  }

  private hostOf(self: Address, boot: number): Host {
    const files = this.files.get(self) ?? new Map<string, Uint8Array[]>();
    this.files.set(self, files);
    const now = () => this.now;
    return {
      self,
      boot,
      storageId: self * STORAGE_IDS,
      maxMessageBytes: 3983,
      monotonicNow: now,
      wallNow: now,
      random: this.root.stream(`node ${self}, boot ${boot}`),
      send: (to, message) => {
        this.send(self, to, message);
      },
      setTimer: (delay, kind, data = 0) => {
        const id = ++this.ids;
        if (delay === 0) this.busyAt = this.now;
        this.timers.push({ at: this.now + delay, node: self, boot, id, kind, data });
        return id;
      },
      cancel: (timer) => {
        this.cancelled.add(timer);
      },
      disk: {
        submit: (operation) => {
          const token = ++this.ids;
          this.busyAt = this.now;
          this.soon.push(() => {
            if (this.boots.get(self) !== boot || !this.nodes.has(self)) return;
            const result = execute(files, operation as FileOperation);
            this.call(self, boot, `disk: ${operation.kind}`, (node) => {
              node.onDisk(token, result);
            });
          });
          return token;
        },
      },
      abort: () => {
        throw new Error(`node ${self} aborted`);
      },
      record: () => undefined,
    };
  }
}

function execute(files: Map<string, Uint8Array[]>, operation: FileOperation): DiskResult {
  const done = { ok: true, entries: [] } as const;
  switch (operation.kind) {
    case 'append':
      if (files.has(operation.file)) files.get(operation.file)!.push(operation.bytes);
      else files.set(operation.file, [operation.bytes]);
      return done;
    case 'writeFile':
      files.set(operation.file, [operation.bytes]);
      return done;
    case 'readFile': {
      const parts = files.get(operation.file);
      if (parts === undefined) return done;
      const whole = parts.length === 1 ? parts[0]! : concatBytes(parts);
      files.set(operation.file, [whole]);
      const { offset = 0, length = whole.length } = operation.range ?? {};
      return { ...done, bytes: whole.subarray(offset, offset + length), size: whole.length };
    }
    case 'truncate':
      files.set(operation.file, [
        concatBytes(files.get(operation.file)!).subarray(0, operation.size),
      ]);
      return done;
    case 'rename': {
      const parts = files.get(operation.file);
      if (parts !== undefined) files.set(operation.to, parts);
      files.delete(operation.file);
      return done;
    }
    case 'unlink':
      files.delete(operation.file);
      return done;
    default:
      return done;
  }
}
