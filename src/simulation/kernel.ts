/**
 * The world: nodes on a virtual clock, a network and disks. It knows no protocol; it calls the
 * programs of its nodes when something is due for them, and records what happens.
 */

import { type Address, clientNumber, isClient } from '../node/address';
import { Digest } from '../node/fields';
import type { Program, TimerKind } from '../node/host';
import type { Message } from '../node/message';
import { AtWork } from './at-work';
import { Delivery } from './delivery';
import type { DiskOptions, SimulatedDisk, StorageOperation } from './disk';
import type { Unsynced } from './files';
import { EmulNet, type NetworkOptions, type Transport } from './emulnet';
import { EventLog, type EventSink, KERNEL_EVENTS } from '../node/events';
import { withLeakGuard } from './leak-guard';
import { LookAhead } from './look-ahead';
import type { NodeClock } from './node-clock';
import { ParcelMaker } from './parcel-maker';
import { RandomRoot } from './random';
import { Scheduler } from './scheduler';
import { SentMessages } from './sent-messages';
import { ENTRY, LANE, LANES, type ProgramEntry, SimulatedHost, type World } from './simulated-host';
import { TimerDigests } from './timer-digests';

const { crashed, clientCrashed } = KERNEL_EVENTS;

export interface KernelOptions {
  readonly seed: string;
  readonly network: NetworkOptions;
  readonly disk: DiskOptions;
  readonly program: ProgramEntry;
  /** How many nodes there are, numbered from 1. None runs until it is started. */
  readonly nodes: number;
  /**
   * How many clients there are beside `c0`: they run programs and have links, and are not listed by
   * `upNodes`. There are none, nor `c0`, unless given.
   */
  readonly clients?: number;
  /**
   * The order of nodes within a lane: `arrival`, first come first served, or the course's
   * `falling`, the highest node first.
   */
  readonly nodeOrder: 'arrival' | 'falling';
  /** Compare each message with its state at sending when it arrives: slow, for tests. */
  readonly checkMessages?: boolean;
  /** False where no run is held against this one: it is quicker, and its fingerprint says nothing. */
  readonly isCompared?: boolean;
}

/** Of what goes into no fingerprint. */
const NO_DIGEST = new Digest();
/** What waits for a node that is paused; more mail is dropped. */
const DEFERRED_MAX = 10_000;
/** Commands that wait for a node that is paused; more, the newest, are dropped. */
const DEFERRED_COMMANDS_MAX = 10_000;

/** More events than this within one tick is taken for a loop without end. */
const EVENTS_PER_TICK_MAX = 50_000_000;

export class Kernel {
  readonly log: EventLog;
  readonly net: EmulNet;
  readonly random: RandomRoot;
  /** Commands that found no room at a node that was paused. */
  commandsDropped = 0;
  private readonly scheduler: Scheduler;
  /** By address; none for a node that nobody has asked anything of yet. */
  private readonly hosts: (SimulatedHost | undefined)[];
  private readonly world: World;
  private readonly atWork: AtWork;
  private readonly delivery: Delivery;
  private readonly lookAhead: LookAhead;
  private readonly timerDigests = new TimerDigests();
  private readonly digest = new Digest();
  private eventsAtTickStart = 0;

  constructor(private readonly options: KernelOptions) {
    const { program, network, disk } = options;
    const { nodes, clients } = options;
    const falling = options.nodeOrder === 'falling';
    this.random = new RandomRoot(options.seed);
    const { isCompared = true } = options;
    this.log = new EventLog(program.events.kinds(), program.messages, isCompared);
    this.scheduler = new Scheduler({ lanes: LANES.length, ranks: falling ? nodes + 1 : 1 });
    this.net = new EmulNet(network, nodes, this.random, this.log, this.transport(), (address) =>
      this.exists(address),
    );
    const sent = options.checkMessages === true ? new SentMessages(program.messages) : undefined;
    this.atWork = new AtWork(this.log, sent, (node) => {
      this.takeDown(this.host(node), isClient(node) ? clientCrashed : crashed);
    });
    const slots = nodes + 1 + (clients === undefined ? 0 : clients + 1);
    this.world = {
      scheduler: this.scheduler,
      net: this.net,
      log: this.log,
      random: this.random,
      disk,
      entry: program,
      parcels: new ParcelMaker(program.messages, isCompared, sent, program.bytesOf),
      eventDigest: new Digest(),
      maxMessageBytes: network.maxMessageBytes,
      boots: new Int32Array(slots),
      programs: new Array<Program | undefined>(slots).fill(undefined),
      paused: new Set(),
      slotOf: (address) => (isClient(address) ? nodes + 1 + clientNumber(address) : address),
      // Clients come after all nodes.
      rankOf: falling ? (node) => (isClient(node) ? nodes : nodes - node) : () => 0,
    };
    this.delivery = new Delivery(this.world, this.atWork, sent);
    this.hosts = new Array<SimulatedHost | undefined>(slots).fill(undefined);
    this.lookAhead = new LookAhead(this.scheduler, this.world, this.hosts);
  }

  /** The clock, in ticks. */
  get now(): number {
    return this.scheduler.now;
  }

  isUp(node: Address): boolean {
    return this.programOf(node) !== undefined;
  }

  /** The nodes that are up, in rising order. */
  upNodes(): Address[] {
    const up: Address[] = [];
    const { programs } = this.world;
    for (let node = 1; node <= this.options.nodes; node++) {
      if (programs[node] !== undefined) up.push(node);
    }
    return up;
  }

  subscribe(sink: EventSink): void {
    this.log.subscribe(sink);
  }

  /** Boots a node that is down, for the first time or again; throws if it is up. */
  start(node: Address): void {
    const host = this.host(node);
    if (host.program !== undefined) throw new Error(`node ${node} is up already`);
    const { boot, storageId } = host;
    const kind = isClient(node) ? KERNEL_EVENTS.clientStarted : KERNEL_EVENTS.started;
    const id = this.log.emit(kind, node, boot + 1, storageId, 0, undefined, 0, 0);
    this.atWork.run(node, id, () => {
      host.startProgram().start();
    });
  }

  /**
   * Takes a node down without a word; throws if it is down.
   * @param unsynced what becomes of files that were written and not synced: they are `kept` where only
   * the process died, and not where the power was lost
   */
  crash(node: Address, unsynced: Unsynced | 'kept' = 'kept'): void {
    const host = this.host(node);
    if (host.program === undefined) throw new Error(`node ${node} is down already`);
    this.takeDown(host, isClient(node) ? clientCrashed : crashed);
    if (unsynced === 'kept') return;
    const draws = this.random.stream(`loss of power, node ${node}, boot ${host.boot}`);
    host.machine.storage.losePower(unsynced, draws);
  }

  /** Has a node say goodbye and takes it down; throws if it is down or paused. */
  leave(node: Address): void {
    const host = this.host(node);
    const { program } = host;
    if (program === undefined) throw new Error(`node ${node} is down already`);
    if (host.deferred !== undefined) throw new Error(`node ${node} is paused: resume it first`);
    this.atWork.run(node, this.log.cause, () => {
      program.leave();
    });
    // It may have ended itself.
    if (host.program !== undefined) this.takeDown(host, KERNEL_EVENTS.stopped);
  }

  /** Pauses a node: what comes due for it waits. Throws if it is down or paused already. */
  pause(node: Address): void {
    const host = this.host(node);
    if (host.program === undefined) throw new Error(`node ${node} is down`);
    if (host.deferred !== undefined) throw new Error(`node ${node} is paused already`);
    host.pause();
    this.log.emit(KERNEL_EVENTS.paused, node, host.boot, 0, 0, undefined, 0, 0);
  }

  /** Has a node go on: what waited comes now, each in its lane, in the order in which it came due. */
  resume(node: Address): void {
    const host = this.host(node);
    if (host.deferred === undefined) throw new Error(`node ${node} is not paused`);
    this.log.emit(KERNEL_EVENTS.resumed, node, host.boot, 0, 0, undefined, 0, 0);
    host.resume();
  }

  /** Whether anything waits for a node that is paused. */
  hasWaiting(node: Address): boolean {
    return (this.host(node).deferred?.length ?? 0) > 0;
  }

  isPaused(node: Address): boolean {
    return this.host(node).deferred !== undefined;
  }

  /** A node's clocks and storage, for faults to change; record it with `changed`. */
  machineOf(node: Address): { readonly clock: NodeClock; readonly disk: SimulatedDisk } {
    const { clock, storage } = this.host(node).machine;
    return { clock, disk: storage };
  }

  /** Records that a step of the plan changed something about the world; `node` may be 0. */
  changed(node: Address, step: string, text: string): void {
    this.digest.reset();
    this.digest.addText(step);
    this.digest.addText(text);
    const { low, high } = this.digest;
    this.log.emit(KERNEL_EVENTS.changed, node, 0, 0, 0, { step, text }, low, high);
  }

  /** Destroys what a node has stored; it comes back with a new storageId. The node must be down. */
  wipe(node: Address): void {
    const host = this.host(node);
    if (host.program !== undefined) throw new Error(`node ${node} is up: crash it first`);
    host.machine.storage.wipe();
  }

  /**
   * Turns a bit of a node's file, drawn from a range of bytes, both ends included. Returns the offset
   * of its byte; undefined where the file has none there, on the disk.
   */
  rot(node: Address, file: string, range: readonly [number, number]): number | undefined {
    const { machine } = this.host(node);
    const draws = this.random.stream(`bit rot, node ${node}, ${machine.rots}`);
    const offset = machine.storage.rot(file, range, draws);
    if (offset !== undefined) machine.rots++;
    return offset;
  }

  /**
   * Hands a client's request to a node; throws if it is down. For one that is paused it waits;
   * where 10,000 do already it is dropped, and counted in `commandsDropped`.
   */
  command(node: Address, command: Message): void {
    const host = this.host(node);
    const { program } = host;
    if (program === undefined) throw new Error(`node ${node} is down`);
    if (host.deferred !== undefined) {
      this.deferCommand(host, command);
      return;
    }
    const { messages } = this.options.program;
    this.digest.reset();
    if (this.log.isCompared) messages.digest(command, this.digest);
    const { low, high } = this.digest;
    const type = messages.numberOf(command.kind);
    const id = this.log.emit(KERNEL_EVENTS.command, node, type, 0, 0, command, low, high);
    this.atWork.run(node, id, () => {
      program.onCommand(command);
    });
  }

  /** Records a line of the application's own; `node` may be 0. */
  note(node: Address, text: string): void {
    this.digest.reset();
    this.digest.addText(text);
    const { low, high } = this.digest;
    this.log.emit(KERNEL_EVENTS.note, node, 0, 0, 0, { text }, low, high);
  }

  /** Has `action` called at `time`, among the faults of that tick or after everything else in it. */
  at(time: number, lane: 'faults' | 'application', action: () => void): void {
    this.scheduler.schedule(time, LANE[lane], 0, ENTRY.action, 0, 0, 0, 0, 0, action);
  }

  /** The state of a node that is up, as plain data; undefined for one that is down. */
  inspect(node: Address): unknown {
    return this.programOf(node)?.inspect();
  }

  /** What an operator wants to know of a node that is up; undefined for one that is down, or has none. */
  status(node: Address): unknown {
    return this.programOf(node)?.status?.();
  }

  /**
   * Lets everything up to tick `limit`, included, happen, and leaves the clock there; or stops
   * after about `maxEvents`. Returns true if the limit was reached. The leak guard is up inside.
   */
  advance(limit: number, maxEvents = Infinity): boolean {
    if (!Number.isSafeInteger(limit)) throw new RangeError(`cannot advance to tick ${limit}`);
    if (limit < this.now) return true;
    return withLeakGuard(() => {
      try {
        return this.run(limit, this.log.count + maxEvents);
      } catch (error) {
        throw this.atWork.errorOf(error);
      }
    });
  }

  private run(limit: number, lastEvent: number): boolean {
    for (;;) {
      try {
        return this.handleEvents(limit, lastEvent);
      } catch (error) {
        this.atWork.endIfAborted(error);
        this.atWork.exit();
      }
    }
  }

  private handleEvents(limit: number, lastEvent: number): boolean {
    while (this.log.count < lastEvent) {
      const entry = this.scheduler.take(limit);
      if (entry < 0) {
        this.log.time = this.scheduler.now;
        return true;
      }
      this.enterTick();
      this.lookAhead.step();
      this.dispatch(entry);
    }
    return false;
  }

  private enterTick(): void {
    if (this.log.time !== this.scheduler.now) {
      this.log.time = this.scheduler.now;
      this.eventsAtTickStart = this.log.count;
    } else if (this.log.count - this.eventsAtTickStart > EVENTS_PER_TICK_MAX) {
      throw new Error(`more than ${EVENTS_PER_TICK_MAX} events in tick ${this.scheduler.now}`);
    }
  }

  private dispatch(entry: number): void {
    const { scheduler } = this;
    const node = scheduler.node(entry);
    const x = scheduler.x(entry);
    const boot = scheduler.y(entry);
    const data = scheduler.data(entry);
    const cause = scheduler.cause(entry);
    const ref = scheduler.takeRef(entry);
    const what = scheduler.what(entry);
    if (this.world.paused.size > 0 && what !== ENTRY.action && this.world.paused.has(node)) {
      const handle = scheduler.handleOfTaken(entry);
      this.defer(this.host(node), what, x, boot, data, cause, ref, handle);
      return;
    }
    switch (what) {
      case ENTRY.delivery:
        this.delivery.deliver(x, node, boot, data, cause, ref as Message);
        return;
      case ENTRY.timer:
        this.fireTimer(node, boot, cause, ref as TimerKind, data);
        return;
      case ENTRY.disk:
        this.completeDisk(node, boot, cause, ref as StorageOperation, data);
        return;
      default:
        this.log.cause = 0;
        (ref as () => void)();
    }
  }

  /** Keeps what came due for a node that is paused; mail beyond the limit is dropped. */
  private defer(
    host: SimulatedHost,
    what: number,
    x: number,
    boot: number,
    data: number,
    cause: number,
    ref: unknown,
    handle: number,
  ): void {
    const deferred = host.deferred!;
    if (what === ENTRY.delivery && deferred.length >= DEFERRED_MAX) {
      this.net.purge(x, host.self, data, cause, 'mailbox full');
      return;
    }
    deferred.push({ what, lane: laneOf(what, ref), x, boot, data, cause, ref, handle });
  }

  private deferCommand(host: SimulatedHost, command: Message): void {
    const { self, boot, machine } = host;
    if (machine.deferredCommands >= DEFERRED_COMMANDS_MAX) {
      this.commandsDropped++;
      return;
    }
    machine.deferredCommands++;
    const ref = () => {
      if (host.program !== undefined && host.boot === boot) this.command(self, command);
    };
    const waiting = { x: 0, boot, data: 0, cause: this.log.cause, ref, handle: 0 };
    machine.deferred!.push({ what: ENTRY.action, lane: LANE.application, ...waiting });
  }

  private takeDown(host: SimulatedHost, kind: number): void {
    const { self, boot } = host;
    const deferred = host.stopProgram();
    this.log.emit(kind, self, boot, 0, 0, undefined, 0, 0);
    for (const { what, x, data, cause } of deferred) {
      if (what === ENTRY.delivery) this.net.purge(x, self, data, cause);
    }
  }

  /** What the network needs of the clock and the nodes. */
  private transport(): Transport {
    const { scheduler } = this;
    return {
      bootOf: (node) => this.world.boots[this.world.slotOf(node)]!,
      carry: (from, to, boot, type, content, sentId, ticks) => {
        const time = scheduler.now + ticks;
        const rank = this.world.rankOf(to);
        const { deliveries } = LANE;
        scheduler.schedule(
          time,
          deliveries,
          rank,
          ENTRY.delivery,
          to,
          from,
          boot,
          type,
          sentId,
          content,
        );
      },
      eachCarried: (visit) => {
        for (const entry of scheduler.queued()) {
          if (scheduler.what(entry) !== ENTRY.delivery) continue;
          visit(scheduler.x(entry), scheduler.node(entry));
        }
        for (const node of this.world.paused) {
          for (const { what, x } of this.host(node).deferred ?? []) {
            if (what === ENTRY.delivery) visit(x, node);
          }
        }
      },
    };
  }

  private fireTimer(
    node: Address,
    boot: number,
    cause: number,
    kind: TimerKind,
    data: number,
  ): void {
    const { programs, boots } = this.world;
    const slot = this.world.slotOf(node);
    const program = programs[slot];
    if (program === undefined || boots[slot] !== boot) return;
    this.log.cause = cause;
    const { low, high } = this.log.isCompared ? this.timerDigests.of(kind.name, data) : NO_DIGEST;
    const id = this.log.emit(KERNEL_EVENTS.timer, node, data, 0, 0, kind.name, low, high);
    this.atWork.enter(node, id);
    program.onTimer(kind, data);
    this.atWork.exit();
  }

  private completeDisk(
    node: Address,
    boot: number,
    cause: number,
    operation: StorageOperation,
    token: number,
  ): void {
    const host = this.host(node);
    const { program } = host;
    if (program === undefined || host.boot !== boot) return;
    this.log.cause = cause;
    const id = this.log.emit(KERNEL_EVENTS.stored, node, token, 0, 0, undefined, 0, 0);
    const result = host.completeDisk(operation);
    this.atWork.enter(node, id);
    program.onDisk(token, result);
    this.atWork.exit();
  }

  private host(node: Address): SimulatedHost {
    const slot = this.world.slotOf(node);
    const known = this.hosts[slot];
    if (known !== undefined) return known;
    this.requireNode(node);
    const host = new SimulatedHost(node, this.world);
    this.hosts[slot] = host;
    return host;
  }

  private programOf(node: Address): Program | undefined {
    this.requireNode(node);
    return this.world.programs[this.world.slotOf(node)];
  }

  private requireNode(node: Address): void {
    if (!this.exists(node)) throw new RangeError(`there is no node ${node}`);
  }

  private exists(address: Address): boolean {
    const { nodes, clients = -1 } = this.options;
    return isClient(address) ? clientNumber(address) <= clients : address >= 1 && address <= nodes;
  }
}

/** The lane in which an entry of this kind comes due. */
function laneOf(what: number, ref: unknown): number {
  if (what === ENTRY.delivery) return LANE.deliveries;
  if (what === ENTRY.disk) return LANE.disk;
  return (ref as TimerKind).layer === 'membership' ? LANE.membership : LANE.store;
}
