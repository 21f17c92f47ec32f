/** The interface between a node and its environment. Protocol code performs all I/O through it. */

import type { Address } from './base/address';
import type { AnyKinded, Message } from './base/message';
import type { ProcedureInput, TimedProcedureOutput } from './procedure';
import type { StoredRecord } from './stored-record';
import type { Table, TableOperation } from './table';

/**
 * The component that a timer belongs to. Within a tick, all membership timers fire before any store
 * timer.
 */
export type Layer = 'membership' | 'store';

/**
 * A type of timer. Declare each kind once, next to the code that handles it. The kinds that one
 * node uses must have different names, because a recording identifies them by name.
 */
export interface TimerKind {
  readonly name: string;
  readonly layer: Layer;
}

/** Identifies a timer for `cancel`. An id is never reused while its timer is pending. */
export type TimerId = number;

/** A node's private random number generator. */
export interface Random {
  /**
   * Returns a uniformly distributed integer from 0 to bound - 1. `bound` must be an integer from 1
   * to 2^32.
   */
  below(bound: number): number;
}

/**
 * A storage operation. Results are delivered to `Reactor.onDisk`. Those of operations on records and
 * files arrive in submission order.
 */
export type DiskOperation = RecordOperation | FileOperation | TableOperation;

/** An operation on a record-based disk. It is durable once acknowledged. */
export type RecordOperation =
  | { readonly kind: 'write'; readonly key: string; readonly value: StoredRecord }
  | { readonly kind: 'remove'; readonly key: string }
  | { readonly kind: 'scan' };

/**
 * An operation on a file-based disk. An acknowledged operation is visible to all later ones and
 * survives a process crash. To survive a power loss, file contents need `fsync`, and creations,
 * renames and deletions need `fsyncNames`. Submitted bytes must not be modified afterward.
 */
export type FileOperation =
  /**
   * `append` adds bytes to a file and `writeFile` replaces its contents. Both create a missing
   * file.
   */
  | { readonly kind: 'append' | 'writeFile'; readonly file: string; readonly bytes: Uint8Array }
  /**
   * Writes existing bytes of a file again at `offset` (0 by default). After a failed fsync, this
   * marks them dirty so that the next fsync persists them.
   */
  | {
      readonly kind: 'writeAgain';
      readonly file: string;
      readonly bytes: Uint8Array;
      readonly offset?: number;
    }
  /** Reads a byte range, or the whole file by default. Returns fewer bytes only at the end of the file. */
  | {
      readonly kind: 'readFile';
      readonly file: string;
      readonly range?: { readonly offset: number; readonly length: number };
    }
  /** Makes a file's content durable, or deletes the file. */
  | { readonly kind: 'fsync' | 'unlink'; readonly file: string }
  /** Truncates a file to `size` bytes. */
  | { readonly kind: 'truncate'; readonly file: string; readonly size: number }
  /** Renames a file atomically, replacing any existing file with the new name. */
  | { readonly kind: 'rename'; readonly file: string; readonly to: string }
  /** Fsyncs the directory, which makes all file creations, renames and deletions durable. */
  | { readonly kind: 'fsyncNames' };

/**
 * The result of a disk operation. A scan returns all records in insertion order. A read returns the
 * file's bytes, or undefined if the file does not exist.
 */
export type DiskResult =
  | {
      readonly ok: true;
      readonly entries: readonly (readonly [string, StoredRecord])[];
      readonly bytes?: Uint8Array | undefined;
      /** The size of the whole file, if a range was read. */
      readonly size?: number | undefined;
    }
  /**
   * `full` means that the disk is full; a prefix of the data may have been written. `failed` is any
   * other error; the operation may have taken effect fully, partly or not at all. `damaged` means that
   * the table is corrupt.
   */
  | {
      readonly ok: false;
      readonly reason: 'full' | 'failed' | 'damaged';
      /** The operating system's error code, such as EIO. Simulated disks have none. */
      readonly code?: string | undefined;
    };

/** Identifies a submitted disk operation until its result arrives. */
export type DiskToken = number;

/** A node's storage. */
export interface Disk {
  /** Submits an operation. It takes effect when its result is delivered, never earlier. */
  submit(operation: DiskOperation): DiskToken;
  /** The table of `lsm` storage. A host may omit it if the node uses other storage. */
  readonly table?: Table | undefined;
}

/**
 * A node's environment: network, clocks, timers, disk and randomness. All numbers are safe
 * integers. Timers, messages and disk results of an earlier boot are never delivered to a later
 * one.
 * @typeParam M the messages that the node may send
 */
export interface Host<M extends Message = AnyKinded> {
  readonly self: Address;
  /**
   * The boot number: 1 on the first start, and higher after each restart. It never returns to 1,
   * even if the storage is wiped, because a node on boot 1 assumes that it has lost no data.
   */
  readonly boot: number;
  /** Identifies this node's storage. It changes when the storage is wiped. */
  readonly storageId: number;
  /** An encoded message of up to this many bytes is never too large for `send`. */
  readonly maxMessageBytes: number;
  /** The sizes and limits that a simulated run has lowered, by name. A real node has none. */
  readonly knobs?: Readonly<Record<string, number>> | undefined;
  /** Returns the monotonic clock in ticks. Use it for timeouts and durations. */
  monotonicNow(): number;
  /** Returns the wall clock in ticks. It may jump, so use it only for timestamps. */
  wallNow(): number;
  /**
   * Sends a message without any delivery guarantee or error report. The message must not be
   * modified afterward.
   */
  send(to: Address, message: M): void;
  /**
   * Calls `onTimer(kind, data)` after `delay` ticks (0 or more), never synchronously. Split long
   * tasks with zero-delay timers, which let pending messages be handled in between.
   */
  setTimer(delay: number, kind: TimerKind, data?: number): TimerId;
  /** Cancels a timer. Does nothing if the timer has already fired or been canceled. */
  cancel(timer: TimerId): void;
  readonly disk: Disk;
  readonly random: Random;
  /** Evaluates a procedure (a script or a transaction). Omitted if the node never receives one. */
  runProgram?(input: ProcedureInput): TimedProcedureOutput;
  /** Crashes the node immediately. Use it when continuing would be unsafe. */
  abort(): never;
  /** Like `abort`, but starts the node again. Omitted if only a supervisor can do that. */
  reboot?(): never;
  /** Adds an event to the run's history. */
  record(event: AnyKinded): void;
}

/**
 * The code that a node or client runs. It is constructed on each boot, started once, and then receives
 * events.
 */
export interface Reactor {
  start(): void;
  /**
   * Called just before the node leaves the cluster gracefully and permanently. Messages sent from
   * this handler are still transmitted.
   */
  leave(): void;
  /**
   * Handles a message from another node. Returns false if its kind is unknown, in which case the
   * message is counted as dropped.
   */
  onMessage(from: Address, message: Message): boolean;
  onTimer(kind: TimerKind, data: number): void;
  onDisk(token: DiskToken, result: DiskResult): void;
  /** Handles a request from outside the cluster, such as a client operation. */
  onCommand(command: Message): void;
  /**
   * Reads state that the next event will need, to warm the CPU cache. Must have no side effects.
   * The result is ignored.
   */
  prefetch?(): number;
  /** Returns the node's state as plain data, for debugging and tests. */
  inspect(): unknown;
  /** Returns a status summary for operators. */
  status?(): unknown;
}

/** The fix for code that bypasses its host. */
export const ASYNC_ADVICE = 'a plug-in needs `async: true` to use promises and Node.js APIs';
