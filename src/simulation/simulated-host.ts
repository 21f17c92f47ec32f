/**
 * Implements `Host` on the virtual clock, the emulated network and a simulated disk. Each node has
 * one host. Every boot runs a new reactor on it, and that reactor receives no events from earlier
 * boots.
 */

import type { Address } from '../host/base/address';
import { Digest } from '../host/base/fields';
import type {
  Disk,
  DiskOperation,
  DiskResult,
  Host,
  Reactor,
  Random,
  TimerId,
  TimerKind,
} from '../host/host';
import type { Catalog, Message, RecordedEvent } from '../host/base/message';
import { isTableOperation } from '../host/table';
import { Aborted } from './execution-context';
import { type DiskOptions, storageIdOf, type StorageOperation } from './disk';
import type { EmulNet } from './network/emulnet';
import type { EventLog } from '../host/base/events';
import { type Deferred, Machine } from './machine';
import type { ParcelMaker } from './parcel-maker';
import { type RandomRoot, Stream } from './random';
import type { Scheduler } from './scheduler';

/** The phases of a tick, in execution order. */
export const LANES = [
  'deliveries',
  'disk',
  'membership',
  'store',
  'plan',
  'faults',
  'script',
  'application',
] as const;
export const LANE = {
  deliveries: 0,
  disk: 1,
  membership: 2,
  store: 3,
  plan: 4,
  faults: 5,
  script: 6,
  application: 7,
} as const;

/** The types of events in the scheduler's queue. */
export const ENTRY = { delivery: 1, timer: 2, disk: 3, action: 4 } as const;

/** Describes a node reactor: its factory, messages and events. */
export interface ReactorEntry {
  readonly messages: Catalog;
  readonly events: Catalog;
  create(host: Host): Reactor;
  /** The size to report for a message, if it differs from the encoded size. */
  readonly bytesOf?: ((message: Message) => number | undefined) | undefined;
}

/** State shared by all hosts of a simulation. */
export interface World {
  readonly scheduler: Scheduler;
  readonly net: EmulNet;
  readonly log: EventLog;
  readonly random: RandomRoot;
  readonly disk: DiskOptions;
  readonly entry: ReactorEntry;
  readonly parcels: ParcelMaker;
  readonly eventDigest: Digest;
  readonly maxMessageBytes: number;
  readonly knobs?: Host['knobs'];
  /** Each node's boot number, indexed by `slotOf`; 0 if the node has never started. */
  readonly boots: Int32Array;
  /** Each node's running reactor, indexed by `slotOf`; undefined while the node is down. */
  readonly reactors: (Reactor | undefined)[];
  readonly paused: Set<Address>;
  /**
   * Returns the index of an address in per-host arrays. A node's index is its address, and clients
   * come after the nodes.
   */
  slotOf(address: Address): number;
  /** Returns a node's priority within an execution phase of a tick. Lower values run first. */
  rankOf(node: Address): number;
  /** Starts a node again later in this tick, unless it has booted meanwhile. */
  reboot(node: Address): void;
}

/**
 * The simulated environment of one node. A run may have a million hosts, so to save memory each
 * host is also its own random number generator, and optional state is created on demand.
 */
export class SimulatedHost extends Stream implements Host {
  machineIfAny: Machine | undefined;

  constructor(
    readonly self: Address,
    private readonly world: World,
  ) {
    super(...world.random.keys(`node ${self}`));
  }

  get boot(): number {
    return this.world.boots[this.slot]!;
  }

  private get slot(): number {
    return this.world.slotOf(this.self);
  }

  get random(): Random {
    return this;
  }

  /** The running reactor; undefined while the node is down. */
  get reactor(): Reactor | undefined {
    return this.world.reactors[this.slot];
  }

  get machine(): Machine {
    const { disk, random } = this.world;
    this.machineIfAny ??= new Machine(
      this.self,
      disk,
      random.stream(`cut writes, node ${this.self}`),
      (operation) => this.submit(operation),
    );
    return this.machineIfAny;
  }

  get disk(): Disk {
    return this.machine.disk;
  }

  /** Events waiting for the node to resume; undefined unless it is paused. */
  get deferred(): Deferred[] | undefined {
    return this.machineIfAny?.deferred;
  }

  get storageId(): number {
    return this.machineIfAny?.storage.storageId ?? storageIdOf(this.self, 0);
  }

  get maxMessageBytes(): number {
    return this.world.maxMessageBytes;
  }

  get knobs(): Host['knobs'] {
    return this.world.knobs;
  }

  monotonicNow(): number {
    const { now } = this.world.scheduler;
    return this.machineIfAny?.clock.monotonic(now) ?? now;
  }

  wallNow(): number {
    const { now } = this.world.scheduler;
    return this.machineIfAny?.clock.wall(now) ?? now;
  }

  send(to: Address, message: Message): void {
    const { net, parcels } = this.world;
    net.send(this.self, to, parcels.of(message));
  }

  setTimer(delay: number, kind: TimerKind, data = 0): TimerId {
    const { scheduler, log } = this.world;
    const lane = kind.layer === 'membership' ? LANE.membership : LANE.store;
    const time = scheduler.now + (this.machineIfAny?.clock.wait(delay) ?? delay);
    const rank = this.world.rankOf(this.self);
    return scheduler.schedule(
      time,
      lane,
      rank,
      ENTRY.timer,
      this.self,
      0,
      this.boot,
      data,
      log.cause,
      kind,
    );
  }

  cancel(timer: TimerId): void {
    const renamed = this.machineIfAny?.rescheduledTimers.get(timer);
    this.world.scheduler.cancel(renamed ?? timer);
    // The kernel of a paused machine can cancel a timer that has become due.
    const { deferred } = this;
    if (deferred === undefined) return;
    const index = deferred.findIndex(
      ({ tag, handle }) => tag === ENTRY.timer && handle === (renamed ?? timer),
    );
    if (index >= 0) deferred.splice(index, 1);
  }

  abort(): never {
    throw new Aborted();
  }

  reboot(): never {
    this.world.reboot(this.self);
    return this.abort();
  }

  pause(): void {
    const { machine } = this;
    this.world.paused.add(this.self);
    machine.deferred = [];
    machine.deferredCommands = 0;
  }

  resume(): void {
    const { deferred = [] } = this;
    this.machine.deferred = undefined;
    this.world.paused.delete(this.self);
    this.requeue(deferred);
  }

  /** Reschedules overdue events for the current tick, keeping their execution phases and order. */
  requeue(deferred: readonly Deferred[]): void {
    const { scheduler } = this.world;
    const { machine } = this;
    const rank = this.world.rankOf(this.self);
    const known = new Map([...machine.rescheduledTimers].map(([timer, handle]) => [handle, timer]));
    for (const { tag, lane, x, boot, data, cause, ref, handle } of deferred) {
      const { now } = scheduler;
      const again = scheduler.schedule(now, lane, rank, tag, this.self, x, boot, data, cause, ref);
      if (tag === ENTRY.timer) machine.rescheduledTimers.set(known.get(handle) ?? handle, again);
    }
    for (const [timer, handle] of machine.rescheduledTimers) {
      if (!scheduler.has(handle)) machine.rescheduledTimers.delete(timer);
    }
  }

  record(event: RecordedEvent): void {
    const { entry, eventDigest, log } = this.world;
    const kind = entry.events.kindOf(event);
    if (log.hasFingerprint) {
      eventDigest.reset();
      entry.events.digest(event, eventDigest, kind);
    }
    const { low, high } = eventDigest;
    log.emit(kind.number, this.self, 0, 0, 0, event, low, high);
  }

  /**
   * Starts the node's reactor with a new boot number. Events for earlier boots are no longer
   * delivered.
   */
  startReactor(): Reactor {
    this.world.boots[this.slot]!++;
    this.machineIfAny?.reboot();
    const reactor = this.world.entry.create(this);
    this.world.reactors[this.slot] = reactor;
    return reactor;
  }

  /** Stops the node, and returns any events that were deferred by a pause. */
  stopReactor(): readonly Deferred[] {
    const { deferred = [] } = this;
    this.world.reactors[this.slot] = undefined;
    this.world.paused.delete(this.self);
    if (this.machineIfAny !== undefined) this.machineIfAny.deferred = undefined;
    return deferred;
  }

  completeDisk(operation: StorageOperation): DiskResult {
    // The simulated disk treats values as opaque, and returns them as the reactor wrote them.
    return this.machine.storage.perform(operation) as DiskResult;
  }

  private submit(operation: DiskOperation): number {
    const { scheduler, log } = this.world;
    const { machine } = this;
    const token = ++machine.diskTokens;
    const isTable = isTableOperation(operation);
    const queue = isTable ? 'tableBusyUntil' : 'diskBusyUntil';
    const ticks = machine.storage.ticksFor(operation);
    const time = Math.max(machine[queue], scheduler.now + ticks);
    const waits = this.world.net.waitsAt(this.self);
    waits?.submit(scheduler.now, ticks, machine.storage.delaysOf(operation), isTable);
    machine[queue] = time;
    const rank = this.world.rankOf(this.self);
    scheduler.schedule(
      time,
      LANE.disk,
      rank,
      ENTRY.disk,
      this.self,
      0,
      this.boot,
      token,
      log.cause,
      operation,
    );
    return token;
  }
}
