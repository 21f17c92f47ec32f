/**
 * The simulation kernel. It runs nodes on a virtual clock with a simulated network and disks,
 * dispatches due events to the nodes' reactors, and records those events. It is independent of the
 * protocols that the nodes run.
 */

import { type Address, clientNumber, isClient, nodeName } from '../host/base/address';
import { Digest } from '../host/base/fields';
import type { Reactor, TimerId, TimerKind } from '../host/host';
import type { Message, RecordedEvent } from '../host/base/message';
import { ExecutionContext } from './execution-context';
import { Cpu, type CpuModel } from './cpu';
import { Delivery } from './delivery';
import type { DiskOptions, SimulatedDisk, StorageOperation } from './disk';
import type { Unsynced } from './file-system';
import {
  COURSE_MESSAGE_BYTES,
  EmulNet,
  type NetworkOptions,
  type Transport,
  TYPES,
} from './network/emulnet';
import type { LinkGuarantees } from './network/link-guarantees';
import {
  type FaultEffect,
  type EventData,
  EventLog,
  type EventSink,
  KERNEL_EVENTS,
  type EventName,
} from '../host/base/events';
import { HangError } from './hang-error';
import { withLeakGuard } from './leak-guard';
import type { Deferred } from './machine';
import { Prefetcher } from './prefetch';
import type { NodeClock } from './node-clock';
import { ParcelMaker } from './parcel-maker';
import { RandomRoot } from './random';
import { Scheduler } from './scheduler';
import { MutationDetector } from './mutation-detector';
import { ENTRY, LANE, LANES, type ReactorEntry, SimulatedHost, type World } from './simulated-host';
import { TimerDigests } from './timer-digests';

const { crashed, clientCrashed } = KERNEL_EVENTS;

export interface KernelOptions {
  readonly seed: string;
  readonly network: NetworkOptions;
  readonly guarantees?: LinkGuarantees | undefined;
  readonly disk: DiskOptions;
  /** The speed of the nodes. Default: unlimited, as that of clients always is. */
  readonly cpu?: CpuModel | undefined;
  readonly knobs?: World['knobs'];
  readonly reactor: ReactorEntry;
  /** Number of nodes. Addresses start at 1, and no node runs until it is started. */
  readonly nodes: number;
  /**
   * The number of clients in addition to the first one, `c0`. If undefined, there are no clients at
   * all. Clients run reactors and use the network like nodes, but `upNodes` omits them.
   */
  readonly clients?: number;
  /**
   * The order in which nodes run within each execution phase of a tick: in the order their events
   * were scheduled (`arrival`), or highest address first as in the course (`falling`).
   */
  readonly nodeOrder: 'arrival' | 'falling';
  /**
   * Says who handles a message that arrives on a socket. The `kernel` of a machine does so even during
   * a pause. A `process` that resumes reads it after its overdue timers, as in Node.js.
   */
  readonly socketReader?: (message: Message) => 'kernel' | 'process' | undefined;
  /** Verifies on delivery that a message has not been mutated since it was sent. Slow. */
  readonly checkMessages?: boolean;
  /** Whether to compute the run's fingerprint, a hash of all events. Runs are faster without it. */
  readonly hasFingerprint?: boolean;
  /** Hashes messages, commands and recorded events. Default: `Digest`. */
  readonly digest?: typeof Digest | undefined;
}

export type ActionLane = 'plan' | 'faults' | 'script' | 'application';

/** A placeholder digest for runs that compute no fingerprint. */
const NO_DIGEST = new Digest();
/** The maximum number of events queued for a paused node. Further messages are dropped. */
const DEFERRED_MAX = 10_000;
/** Maximum client commands queued for a paused node. Further commands are dropped. */
const DEFERRED_COMMANDS_MAX = 10_000;

/**
 * If one tick processes more events than this, the simulation assumes an infinite loop and fails.
 */
const EVENTS_PER_TICK_MAX = 50_000_000;

export class Kernel {
  readonly log: EventLog;
  readonly net: EmulNet;
  readonly random: RandomRoot;
  /** The number of client commands dropped because a paused node's queue was full. */
  commandsDropped = 0;
  /** Sees each message, timer and disk completion that is due, and returns true to keep it. */
  intercept: ((node: Address, event: Deferred) => boolean) | undefined;
  /** Called before any host starts or goes down. */
  beforeStartOrStop: ((node: Address) => void) | undefined;
  /** The nodes that are down because their machines lost power. */
  readonly unpowered = new Set<Address>();
  /** Ends the run after the current event, once it is set. */
  isOver = false;
  /**
   * Set once the scenario's operations are scheduled. Until then, `application` actions join them in
   * the lane `script`. An operation that is added to that lane later thus runs as if it were listed.
   */
  hasScript = false;
  private readonly scheduler: Scheduler;
  /** The host of each node and client, indexed by `World.slotOf`. Created on first use. */
  private readonly hosts: (SimulatedHost | undefined)[];
  /** By address, and created on first use. Undefined if nodes have unlimited speed. */
  private readonly cpus: (Cpu | undefined)[] | undefined;
  private readonly world: World;
  private readonly context: ExecutionContext;
  private readonly delivery: Delivery;
  private readonly prefetcher: Prefetcher;
  private readonly timerDigests = new TimerDigests();
  private readonly digest: Digest;
  private eventsAtTickStart = 0;

  constructor(private readonly options: KernelOptions) {
    const { reactor, network, disk } = options;
    const { nodes, clients } = options;
    const falling = options.nodeOrder === 'falling';
    this.random = new RandomRoot(options.seed);
    const { hasFingerprint = true, digest: RunDigest = Digest } = options;
    this.digest = new RunDigest();
    this.log = new EventLog(reactor.events.kinds(), reactor.messages, hasFingerprint);
    this.scheduler = new Scheduler({ lanes: LANES.length, ranks: falling ? nodes + 1 : 1 });
    this.net = new EmulNet(
      network,
      nodes,
      this.random,
      this.log,
      this.transport(),
      (address) => this.exists(address),
      options.guarantees,
    );
    const sent =
      options.checkMessages === true
        ? new MutationDetector(reactor.messages, new RunDigest())
        : undefined;
    this.context = new ExecutionContext(this.log, sent, this.crash.bind(this));
    const slots = nodes + 1 + (clients === undefined ? 0 : clients + 1);
    this.world = {
      scheduler: this.scheduler,
      net: this.net,
      log: this.log,
      random: this.random,
      disk,
      entry: reactor,
      parcels: new ParcelMaker(
        reactor.messages,
        new RunDigest(),
        hasFingerprint,
        sent,
        reactor.bytesOf,
      ),
      eventDigest: new RunDigest(),
      maxMessageBytes: network.maxMessageBytes ?? COURSE_MESSAGE_BYTES,
      knobs: options.knobs,
      boots: new Int32Array(slots),
      reactors: new Array<Reactor | undefined>(slots).fill(undefined),
      paused: new Set(),
      slotOf: (address) => (isClient(address) ? nodes + 1 + clientNumber(address) : address),
      // Within an execution phase, clients run after all nodes.
      rankOf: falling ? (node) => (isClient(node) ? nodes : nodes - node) : () => 0,
      reboot: (node) => {
        const host = this.host(node);
        const { boot } = host;
        this.at(this.now, 'faults', () => {
          if (host.boot === boot) this.start(node);
        });
      },
    };
    this.delivery = new Delivery(this.world, this.context, sent);
    this.hosts = new Array<SimulatedHost | undefined>(slots).fill(undefined);
    this.cpus = options.cpu && new Array<Cpu | undefined>(nodes + 1).fill(undefined);
    this.prefetcher = new Prefetcher(this.scheduler, this.world, this.hosts);
  }

  /** The clock, in ticks. */
  get now(): number {
    return this.scheduler.now;
  }

  /** The larger of the two counts that have a limit: the events in this tick, and those pending. */
  get load(): number {
    const inTick = this.log.count - this.eventsAtTickStart;
    return inTick > this.scheduler.pending ? inTick : this.scheduler.pending;
  }

  isUp(node: Address): boolean {
    return this.reactorOf(node) !== undefined;
  }

  /** The running reactor of a host; undefined while it is down. */
  reactorOf(node: Address): Reactor | undefined {
    this.requireNode(node);
    return this.world.reactors[this.world.slotOf(node)];
  }

  bootOf(node: Address): number {
    return this.host(node).boot;
  }

  /** Live nodes, in ascending order. */
  upNodes(): Address[] {
    const up: Address[] = [];
    const { reactors } = this.world;
    for (let node = 1; node <= this.options.nodes; node++) {
      if (reactors[node] !== undefined) up.push(node);
    }
    return up;
  }

  subscribe<K extends EventName>(sink: EventSink<K>): void {
    this.log.subscribe(sink);
    if (sink.needsTransits === true) this.net.recordTransits();
    if (sink.afterHandler === undefined) return;
    const others = this.context.afterHandler;
    this.context.afterHandler = (event, node) => {
      others?.(event, node);
      const reactor = this.world.reactors[this.world.slotOf(node)];
      if (reactor !== undefined) sink.afterHandler!(event, node, reactor);
    };
  }

  /** Tells the filters of link rules which operations each message serves, from now on. */
  classifyMessages(classify: ParcelMaker['classify']): void {
    this.world.parcels.classify = classify;
  }

  /** Boots a node. Throws if it is already up. */
  start(node: Address): void {
    const host = this.host(node);
    if (host.reactor !== undefined) throw new Error(`node ${node} is up already`);
    this.beforeStartOrStop?.(node);
    const { boot, storageId } = host;
    this.unpowered.delete(node);
    const kind = isClient(node) ? KERNEL_EVENTS.clientStarted : KERNEL_EVENTS.started;
    const id = this.log.emit(kind, node, boot + 1, storageId, 0, undefined, 0, 0);
    this.context.run(node, id, () => {
      host.startReactor().start();
    });
  }

  /**
   * Crashes a node. Throws if it is already down.
   * @param unsynced what happens to unsynced file writes. `kept` simulates a process crash, and
   * `lost` or `torn` simulates a power failure.
   */
  crash(node: Address, unsynced: Unsynced | 'kept' = 'kept'): void {
    const host = this.host(node);
    if (host.reactor === undefined) throw new Error(`node ${node} is down already`);
    if (unsynced !== 'kept') this.unpowered.add(node);
    this.takeDown(host, isClient(node) ? clientCrashed : crashed);
    if (unsynced === 'kept') return;
    const draws = this.random.stream(`loss of power, node ${node}, boot ${host.boot}`);
    host.machine.storage.losePower(unsynced, draws);
  }

  /** Stops a node gracefully, letting it announce its departure. Throws if it is down or paused. */
  leave(node: Address): void {
    const host = this.host(node);
    const { reactor } = host;
    if (reactor === undefined) throw new Error(`node ${node} is down already`);
    if (host.deferred !== undefined) throw new Error(`node ${node} is paused: resume it first`);
    this.context.run(node, this.log.cause, () => {
      reactor.leave();
    });
    // The node is already down if its leave handler aborted.
    if (host.reactor !== undefined) this.takeDown(host, KERNEL_EVENTS.stopped);
  }

  /** Stops a client whose reactor has ended. The reactor records that event itself. */
  exit(client: Address): void {
    this.takeDown(this.host(client), undefined);
  }

  /** Sends a message on behalf of a machine's operating system, even if its reactor is down. */
  send(from: Address, to: Address, message: Message): void {
    this.host(from).send(to, message);
  }

  /** Records an event of a machine, even if its reactor is down. */
  record(node: Address, event: RecordedEvent): void {
    this.host(node).record(event);
  }

  /** Defers a node's events until it resumes. Throws if it is down or already paused. */
  pause(node: Address): void {
    const host = this.host(node);
    if (host.reactor === undefined) throw new Error(`node ${node} is down`);
    if (host.deferred !== undefined) throw new Error(`node ${node} is paused already`);
    host.pause();
    this.cpuOf(node)?.pause();
    this.log.emit(KERNEL_EVENTS.paused, node, host.boot, 0, 0, undefined, 0, 0);
  }

  /**
   * Resumes a paused node. Its deferred events run in the current tick, each in its usual execution
   * phase and in their original order.
   */
  resume(node: Address): void {
    const host = this.host(node);
    if (host.deferred === undefined) throw new Error(`node ${node} is not paused`);
    this.log.emit(KERNEL_EVENTS.resumed, node, host.boot, 0, 0, undefined, 0, 0);
    host.resume();
    this.cpuOf(node)?.resume();
  }

  /** Runs events that `intercept` kept in the current tick, each in its usual execution phase. */
  requeue(node: Address, events: readonly Deferred[]): void {
    if (events.length > 0) this.host(node).requeue(events);
  }

  /** Makes a node's next random numbers depend on the time, and not on its earlier draws. */
  reseed(node: Address): void {
    this.host(node).seek(this.now * 0x1_0000);
  }

  /** Whether a paused node has deferred events. */
  hasDeferredEvents(node: Address): boolean {
    return (this.host(node).deferred?.length ?? 0) + (this.cpuOf(node)?.length ?? 0) > 0;
  }

  isPaused(node: Address): boolean {
    return this.host(node).deferred !== undefined;
  }

  /**
   * Returns a node's clock and disk, for fault injection. After modifying them, call `changed` to
   * log the fault.
   */
  machineOf(node: Address): { readonly clock: NodeClock; readonly disk: SimulatedDisk } {
    const { clock, storage } = this.host(node).machine;
    return { clock, disk: storage };
  }

  /** Whether a timer of a running node has neither fired nor been canceled. */
  isPending(node: Address, timer: TimerId): boolean {
    return this.scheduler.has(this.host(node).machine.rescheduledTimers.get(timer) ?? timer);
  }

  /** Returns undefined for a host with unlimited speed. */
  cpuOf(node: Address): Cpu | undefined {
    if (this.cpus === undefined || isClient(node)) return undefined;
    return (this.cpus[node] ??= new Cpu(node, this.options.cpu!, this.world, this.delivery));
  }

  /** Returns the tick at which the last operation that a machine has submitted to its disk completes. */
  diskIdleTick(node: Address): number {
    return this.host(node).machine.diskBusyUntil;
  }

  /** Returns the largest clock step and disk delay that any machine has had. */
  largestFaults(): { readonly clockStepTicks: number; readonly diskDelayTicks: number } {
    let clockStepTicks = 0;
    let diskDelayTicks = 0;
    for (const host of this.hosts) {
      const machine = host?.machineIfAny;
      if (machine === undefined) continue;
      clockStepTicks = Math.max(clockStepTicks, machine.clock.largestStepTicks);
      diskDelayTicks = Math.max(diskDelayTicks, machine.storage.largestDelayTicks);
    }
    return { clockStepTicks, diskDelayTicks };
  }

  /**
   * Logs an event for an injected fault. `node` is the affected node, or 0 for a network fault.
   * @param text describes all of `effect`, so the fingerprint needs only the text
   */
  changed(node: Address, step: string, text: string, effect: FaultEffect = {}): void {
    this.digest.reset();
    this.digest.addText(step);
    this.digest.addText(text);
    const { low, high } = this.digest;
    this.log.emit(KERNEL_EVENTS.changed, node, 0, 0, 0, { step, text, ...effect }, low, high);
  }

  /** Erases a node's disk and gives it a new storage id. The node must be down. */
  wipe(node: Address): void {
    const host = this.host(node);
    if (host.reactor !== undefined) throw new Error(`node ${node} is up: crash it first`);
    host.machine.storage.wipe();
  }

  /** Flips a random bit of a node's file; see `Files.rot`. */
  rot(node: Address, file: string, range: readonly [number, number]): number | undefined {
    const { machine } = this.host(node);
    const draws = this.random.stream(`bit rot, node ${node}, ${machine.flippedBits}`);
    const offset = machine.storage.rot(file, range, draws);
    if (offset !== undefined) machine.flippedBits++;
    return offset;
  }

  /**
   * Passes a client request to a node. Throws if the node is down. A paused node queues the
   * request, or drops it if the queue is full.
   */
  command(node: Address, command: Message): void {
    const host = this.host(node);
    const { reactor } = host;
    if (reactor === undefined) throw new Error(`node ${node} is down`);
    if (host.deferred !== undefined) {
      this.deferCommand(host, this.command.bind(this, node, command));
      return;
    }
    const { messages } = this.options.reactor;
    this.digest.reset();
    if (this.log.hasFingerprint) messages.digest(command, this.digest);
    const { low, high } = this.digest;
    const type = messages.numberOf(command.kind);
    const id = this.log.emit(KERNEL_EVENTS.command, node, type, 0, 0, command, low, high);
    this.context.run(node, id, () => {
      reactor.onCommand(command);
    });
  }

  /** Runs `perform` as a handler of a node that is up. Like a command, it waits out a pause. */
  act(node: Address, action: EventData['acted'], perform: () => void): void {
    const host = this.host(node);
    if (host.deferred !== undefined) {
      this.deferCommand(host, this.act.bind(this, node, action, perform));
      return;
    }
    this.digest.reset();
    this.digest.addText(`${action.name} ${action.value}`);
    const { low, high } = this.digest;
    const id = this.log.emit(KERNEL_EVENTS.acted, node, 0, 0, 0, action, low, high);
    this.context.run(node, id, perform);
  }

  /** Logs a line of application output. `node` is 0 if the output belongs to no node. */
  note(node: Address, text: string): void {
    this.digest.reset();
    this.digest.addText(text);
    const { low, high } = this.digest;
    this.log.emit(KERNEL_EVENTS.note, node, 0, 0, 0, { text }, low, high);
  }

  /**
   * Schedules `action` for tick `time`. `lane` selects the phase of the tick in which it runs:
   * `plan` runs after the nodes' own events, then `faults`, then `script`, and `application` last.
   */
  at(time: number, lane: ActionLane, action: () => void): void {
    const phase = lane === 'application' && !this.hasScript ? LANE.script : LANE[lane];
    this.scheduler.schedule(time, phase, 0, ENTRY.action, 0, 0, 0, 0, 0, action);
  }

  /** A node's state as plain data; undefined if it is down. */
  inspect(node: Address): unknown {
    return this.reactorOf(node)?.inspect();
  }

  /** A node's operator status; undefined if it is down or its reactor reports none. */
  status(node: Address): unknown {
    return this.reactorOf(node)?.status?.();
  }

  /**
   * Runs the simulation through tick `limit`, but stops early after about `maxEvents` events.
   * Returns true if it reached `limit`. During the call, nondeterministic globals such as
   * `Date.now` throw.
   */
  advance(limit: number, maxEvents = Infinity): boolean {
    if (maxEvents > 0 ? this.skipTo(limit) : limit < this.now) return true;
    return withLeakGuard(() => this.advanceUnguarded(limit, maxEvents), this.outputLabel);
  }

  /** Like `advance`, but only for built-in code. Installing the guard takes longer than most ticks. */
  advanceUnguarded(limit: number, maxEvents = Infinity): boolean {
    try {
      return this.run(limit, this.log.count + maxEvents);
    } catch (error) {
      throw this.context.wrapError(error);
    }
  }

  /**
   * Advances the clock over the ticks in which nothing is due, which need no guards. Returns true if
   * that completes tick `limit`.
   */
  skipTo(limit: number): boolean {
    if (!Number.isSafeInteger(limit)) throw new RangeError(`cannot advance to tick ${limit}`);
    if (!this.isOver && limit >= this.now && this.scheduler.seek(limit)) return false;
    this.log.time = this.now;
    return true;
  }

  private readonly outputLabel = (): string => {
    const { node } = this.context;
    return `[${node === 0 ? '' : `${nodeName(node)}, `}tick ${this.now}]`;
  };

  private run(limit: number, lastEvent: number): boolean {
    for (;;) {
      try {
        return this.handleEvents(limit, lastEvent);
      } catch (error) {
        this.context.endIfAborted(error);
        this.context.exit();
      }
    }
  }

  private handleEvents(limit: number, lastEvent: number): boolean {
    while (this.log.count < lastEvent) {
      const entry = this.isOver ? -1 : this.scheduler.take(limit);
      if (entry < 0) {
        this.log.time = this.scheduler.now;
        return true;
      }
      this.enterTick();
      this.prefetcher.step();
      this.dispatch(entry);
    }
    return false;
  }

  private enterTick(): void {
    if (this.log.time !== this.scheduler.now) {
      this.log.time = this.scheduler.now;
      this.eventsAtTickStart = this.log.count;
    } else if (this.log.count - this.eventsAtTickStart > EVENTS_PER_TICK_MAX) {
      throw new HangError(
        `more than ${EVENTS_PER_TICK_MAX} events in one tick (look for a timer that repeats with no delay)`,
      );
    }
  }

  private dispatch(entry: number): void {
    const { scheduler } = this;
    const node = scheduler.node(entry);
    const x = scheduler.x(entry);
    const boot = scheduler.y(entry);
    let data = scheduler.data(entry);
    const cause = scheduler.cause(entry);
    const ref = scheduler.takeRef(entry);
    const tag = scheduler.tag(entry);
    if (this.cpus !== undefined && tag === ENTRY.delivery) {
      const bytes = Math.floor(data / TYPES);
      data %= TYPES;
      if (this.needsCpu(node, boot, ref as Message)) {
        this.cpuOf(node)!.receive(x, data, cause, ref as Message, bytes);
        return;
      }
    }
    if (this.world.paused.size > 0 && tag !== ENTRY.action && this.world.paused.has(node)) {
      const reader = tag === ENTRY.delivery && this.options.socketReader?.(ref as Message);
      if (reader !== 'kernel') {
        const lane = reader === 'process' ? LANE.plan : laneOf(tag, ref);
        const handle = scheduler.handleOfTaken(entry);
        this.defer(this.host(node), { tag, lane, x, boot, data, cause, ref, handle });
        return;
      }
    }
    if (this.intercept !== undefined && tag !== ENTRY.action) {
      const handle = scheduler.handleOfTaken(entry);
      const event = { tag, lane: laneOf(tag, ref), x, boot, data, cause, ref, handle };
      if (this.intercept(node, event)) return;
    }
    switch (tag) {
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

  private needsCpu(to: Address, boot: number, message: Message): boolean {
    if (isClient(to) || !this.delivery.isRunning(to, boot)) return false;
    return this.options.socketReader?.(message) !== 'kernel';
  }

  /** Queues an event until a paused node resumes. Messages are dropped if the queue is full. */
  private defer(host: SimulatedHost, event: Deferred): void {
    const { tag, x, data, cause } = event;
    const deferred = host.deferred!;
    if (tag === ENTRY.delivery && deferred.length >= DEFERRED_MAX) {
      this.net.purge(x, host.self, data, cause, 'mailbox full');
      return;
    }
    deferred.push(event);
  }

  private deferCommand(host: SimulatedHost, retry: () => void): void {
    const { boot, machine } = host;
    if (machine.deferredCommands >= DEFERRED_COMMANDS_MAX) {
      this.commandsDropped++;
      return;
    }
    machine.deferredCommands++;
    const ref = () => {
      if (host.reactor !== undefined && host.boot === boot) retry();
    };
    const waiting = { x: 0, boot, data: 0, cause: this.log.cause, ref, handle: 0 };
    machine.deferred!.push({ tag: ENTRY.action, lane: LANE.application, ...waiting });
  }

  private takeDown(host: SimulatedHost, kind: number | undefined): void {
    const { self, boot } = host;
    this.beforeStartOrStop?.(self);
    const deferred = host.stopReactor();
    if (kind !== undefined) this.log.emit(kind, self, boot, 0, 0, undefined, 0, 0);
    this.cpuOf(self)?.clear();
    this.net.waitsAt(self)?.cancelDisk(this.now);
    for (const { tag, x, data, cause } of deferred) {
      if (tag === ENTRY.delivery) this.net.purge(x, self, data, cause);
    }
  }

  private transport(): Transport {
    const { scheduler } = this;
    return {
      bootOf: (node) => this.world.boots[this.world.slotOf(node)]!,
      scheduleDelivery: (from, to, boot, type, content, sentId, ticks, bytes) => {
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
          // An entry has no field to spare, and computing the size again would be slow.
          this.cpus === undefined ? type : type + TYPES * bytes,
          sentId,
          content,
        );
      },
      forEachInFlight: (visit) => {
        for (const entry of scheduler.queued()) {
          if (scheduler.tag(entry) !== ENTRY.delivery) continue;
          visit(
            scheduler.x(entry),
            scheduler.node(entry),
            scheduler.refOf(entry),
            scheduler.cause(entry),
          );
        }
        for (const node of this.world.paused) {
          for (const { tag, x, ref } of this.host(node).deferred ?? []) {
            if (tag === ENTRY.delivery) visit(x, node, ref);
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
    const { reactors, boots } = this.world;
    const slot = this.world.slotOf(node);
    const reactor = reactors[slot];
    if (reactor === undefined || boots[slot] !== boot) return;
    this.log.cause = cause;
    const { low, high } = this.log.hasFingerprint
      ? this.timerDigests.of(kind.name, data)
      : NO_DIGEST;
    const id = this.log.emit(KERNEL_EVENTS.timer, node, data, 0, 0, kind.name, low, high);
    this.context.enter(node, id);
    reactor.onTimer(kind, data);
    this.context.exit();
  }

  private completeDisk(
    node: Address,
    boot: number,
    cause: number,
    operation: StorageOperation,
    token: number,
  ): void {
    const host = this.host(node);
    const { reactor } = host;
    if (reactor === undefined || host.boot !== boot) return;
    this.log.cause = cause;
    const id = this.log.emit(KERNEL_EVENTS.stored, node, token, 0, 0, operation.kind, 0, 0);
    const result = host.completeDisk(operation);
    this.context.enter(node, id);
    reactor.onDisk(token, result);
    this.context.exit();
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

  private requireNode(node: Address): void {
    if (!this.exists(node)) throw new RangeError(`there is no node ${node}`);
  }

  private exists(address: Address): boolean {
    const { nodes, clients = -1 } = this.options;
    return isClient(address) ? clientNumber(address) <= clients : address >= 1 && address <= nodes;
  }
}

function laneOf(tag: number, ref: unknown): number {
  if (tag === ENTRY.delivery) return LANE.deliveries;
  if (tag === ENTRY.disk) return LANE.disk;
  return (ref as TimerKind).layer === 'membership' ? LANE.membership : LANE.store;
}
