/**
 * A node's clock, disk and pause state. Created on demand, because most nodes of a large cluster
 * never use them.
 */

import type { Disk, DiskOperation, TimerId } from '../host/host';
import { type DiskOptions, SimulatedDisk } from './disk';
import type { RandomSource } from './file-system';
import { NodeClock } from './node-clock';

/** An event that became due while its node was paused. */
export interface Deferred {
  readonly tag: number;
  readonly lane: number;
  readonly x: number;
  readonly boot: number;
  readonly data: number;
  readonly cause: number;
  readonly ref: unknown;
  /** The handle that the event had in the scheduler before it was deferred. */
  readonly handle: number;
}

export class Machine {
  readonly clock = new NodeClock();
  readonly storage: SimulatedDisk;
  /** The `Disk` interface through which the node's reactor submits operations to `storage`. */
  readonly disk: Disk;
  diskTokens = 0;
  /** Completion time of the latest disk operation. Operations complete in order. */
  diskBusyUntil = 0;
  /** Completion time of the latest table operation. These do not delay file operations. */
  tableBusyUntil = 0;
  /** The number of bits flipped so far by simulated disk corruption. */
  flippedBits = 0;
  /** Events waiting for the node to resume; undefined unless it is paused. */
  deferred: Deferred[] | undefined;
  /** Number of client commands in `deferred`. */
  deferredCommands = 0;
  /**
   * For timers that were rescheduled after a pause, maps the id that the reactor knows to the new
   * scheduler handle.
   */
  readonly rescheduledTimers = new Map<TimerId, TimerId>();

  /** @param draws the source of randomness for the length of partial disk writes */
  constructor(
    node: number,
    options: DiskOptions,
    draws: RandomSource,
    submit: (operation: DiskOperation) => number,
  ) {
    this.storage = new SimulatedDisk(node, options, draws);
    this.disk = { submit, table: this.storage.table };
  }

  /** Discards the previous boot's pending disk operations and timers. */
  reboot(): void {
    this.diskTokens = 0;
    this.diskBusyUntil = 0;
    this.tableBusyUntil = 0;
    this.rescheduledTimers.clear();
  }
}
