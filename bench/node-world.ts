/**
 * Whole nodes on hosts with files, one after the other on one machine: their clock is the time that their work
 * takes, and leaps to what is next where there is none. Every call into a node is timed.
 */

import type { Address } from '../src/node/address';
import type { DiskResult, FileOperation, Host, TimerKind } from '../src/node/host';
import type { Message } from '../src/node/message';
import { Node, type NodeOptions, nodeMessages } from '../src/node/node';
import { concatBytes } from '../src/node/storage/wal-format';
import { RandomRoot } from '../src/simulation/random';
import { ownTime } from './own-time';

/** A call into a node that took a while. */
export interface LongCall {
  readonly what: string;
  /** When it began, and how long it took, in milliseconds of the process. */
  readonly startedAt: number;
  readonly ms: number;
  /** How much of that the process had a processor for. */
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

/** A tick of these hosts is a millisecond. */
const LONG_MS = 5;
/** Longer than nodes wait before they repeat anything. */
const QUIET_MS = 3_000;
const STORAGE_IDS = 0x1_0000;

export class NodeWorld {
  readonly files = new Map<Address, Map<string, Uint8Array[]>>();
  /** Calls of some milliseconds. */
  readonly long: LongCall[] = [];
  /** Of all that was sent, by kind of message. */
  readonly bytes = new Map<string, number>();
  /** When a node last had to do with what it stores. */
  private busyAt = 0;
  private readonly nodes = new Map<Address, Node>();
  private readonly boots = new Map<Address, number>();
  /** What is next, in its order: messages, what disks have done, and timers of 0 ticks. */
  private readonly soon: Action[] = [];
  private timers: Due[] = [];
  private readonly cancelled = new Set<number>();
  private ids = 0;
  /** How long this program had worked when the last call ended. */
  private worked = 0;
  /** How far the clock has leapt. */
  private leapt = 0;
  private readonly root = new RandomRoot('bench');

  constructor(private readonly options: NodeOptions) {}

  get now(): number {
    return Math.floor(performance.now() + this.leapt);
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

  /** Lets so many milliseconds pass. */
  run(ms: number): void {
    const end = this.now + ms;
    while (this.now < end) {
      if (this.soon.length > 0) for (const action of this.soon.splice(0)) action();
      else this.leap(end);
      this.fire();
    }
  }

  /** Lets time pass until nobody has had anything to do for a while; returns when the last one had. */
  settle(): number {
    this.busyAt = this.now;
    do this.run(100);
    while (this.now - this.busyAt < QUIET_MS);
    return this.busyAt;
  }

  /** Has what is next come at once. */
  private leap(end: number): void {
    const next = this.timers.reduce((first, { at }) => Math.min(first, at), end);
    this.leapt += Math.max(0, next - this.now);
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
    const { worked } = ownTime();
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
            const result = carryOut(files, operation as FileOperation);
            this.call(self, boot, `disk: ${operation.kind}`, (node) => {
              node.onDisk(token, result);
            });
          });
          return token;
        },
      },
      abort: () => {
        throw new Error(`node ${self} has ended itself`);
      },
      record: () => undefined,
    };
  }
}

function carryOut(files: Map<string, Uint8Array[]>, operation: FileOperation): DiskResult {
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
