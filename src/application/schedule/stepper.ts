/**
 * Defines what the steps of an untimed schedule do. The simulator and the explorer both hand it each
 * message, timer and sync of their plug-ins, and it decides when they run. None runs early.
 */

import { type Address, allNodes } from '../../host/base/address';
import { isAutomatic, messageName, type Segment } from '../../host/base/segment';
import { linksOf } from '../../scenario/model/cluster-plugins';
import { type Scenario, startTick } from '../../scenario/model/scenario';
import {
  type Delivery,
  type Invocation,
  nodeOfStep,
  type Schedule,
  type Step,
  stepsOf,
} from '../../scenario/sections/schedule';
import { typicalLinkTicks } from '../../simulation/network/delay';
import { Stream } from '../../simulation/random';
import type { IdleReason } from '../faults/idle-steps';

/** In Jest's sandbox, every use of a global is slow. */
const { min, max, ceil } = Math;
export const NEVER = Infinity;
/** The number of timers for which one step waits. */
const TIMERS_MAX = 50;
const UNMARKED = -1;
const NOT_QUEUED = -1;
/** An event's place among those that are queued for the same tick. */
const LAST = 0;
const FIRST = 1;
/** The next step waits for a TCP handshake, which has this many segments. */
const HANDSHAKE_SEGMENTS = 2;

export interface Pending {
  readonly type: 'message' | 'timer' | 'sync' | 'action';
  /** The node that handles the event; 0 for an action. */
  readonly node: Address;
  /** What the cluster needs to run the event, or the function of an action. */
  readonly ref: unknown;
  /** The earliest tick at which it can run. */
  readonly readyAt: number;
  /** The tick for which it is queued, or `NOT_QUEUED`. */
  runsAt: number;
  /** The sender and the name of a message. */
  readonly from: Address;
  readonly kind: string;
  /** Whether it is a TCP segment, which is neither lost nor duplicated. */
  isSegment: boolean;
  /** The index of the step during which it was created. */
  readonly origin: number;
  /** How the source of the steps has classified a message. */
  mark: number;
}

interface SteppedNode {
  readonly random: Stream;
  /** Earliest first. */
  timers: Pending[];
  /** The syncs that would have completed; undefined unless the disk is stalled. */
  stalled: Pending[] | undefined;
  /** When its latest disk operation can complete. They complete in order. */
  diskBusyUntil: number;
  /** Whether its latest step was a `wake`, and whether it has sent or synced since that began. */
  isWoken: boolean;
  hasActed: boolean;
}

export interface SteppedCluster {
  run(event: Pending): void;
  /** Performs an operation, action, restart, crash or start. */
  act(step: Step): void;
  onLost?(message: Pending): void;
  onCopied?(message: Pending): void;
  /** The current step acts at `tick`, or is skipped for a reason. */
  onStep?(tick: number, why?: IdleReason): void;
}

export interface StepSource {
  /** Returns undefined after the last step. */
  next(): Step | undefined;
}

export function stepperSettingsOf(scenario: Scenario) {
  const { cluster, network, disk } = scenario;
  const { fifo, reliable } = linksOf(cluster);
  return {
    fifo,
    reliable,
    /** For each node from n1 on. A reliable link waits for its receiver to start. */
    firstArrivals: allNodes(cluster.nodes).map((node) =>
      reliable ? startTick(scenario, node) + 1 : 0,
    ),
    nodes: cluster.nodes,
    latencyTicks: ceil(typicalLinkTicks(network)),
    diskTicks: disk.latencyTicks,
    syncTicks: disk.latencyTicks + (disk.fsyncTicks ?? 0),
  };
}

export class Stepper {
  now = 0;
  source: StepSource = { next: () => stepsOf(this.schedule)[this.steps.length] };
  /** The steps that have begun, and those of them that started an operation. */
  readonly steps: Step[] = [];
  readonly operations: Invocation[] = [];
  /** The messages that a step can deliver, oldest first. */
  waiting: Pending[] = [];
  /** Indexed by address. */
  readonly nodes: SteppedNode[] = [];
  up: Address[] = [];
  /** The tick from which the next operation may start. */
  clientReadyAt: number;
  /** Whether no steps remain. */
  isDone = false;
  /** The events that need no further step, the next one last. */
  private queue: Pending[] = [];
  private step: Step | undefined;
  private stepAt: number;
  private timersAwaited = 0;
  private hasEnded = false;
  /** When the last segment that needs no step arrives, and how often the next step has waited. */
  private handshakeAt = -1;
  private handshakeWaits = 0;

  constructor(
    readonly schedule: Schedule,
    readonly settings: ReturnType<typeof stepperSettingsOf>,
    private readonly cluster: SteppedCluster,
  ) {
    const { from, until, seed = 0, clientsFrom = 0 } = schedule;
    this.stepAt = from;
    this.clientReadyAt = clientsFrom;
    // Random numbers do not depend on the time, so they survive a change of a timeout.
    const keys = new Stream(0, seed);
    for (let node = 0; node <= settings.nodes; node++) {
      const random = new Stream(keys.next() | 0, keys.next() | 0);
      this.nodes.push({
        random,
        timers: [],
        stalled: undefined,
        diskBusyUntil: 0,
        isWoken: false,
        hasActed: false,
      });
    }
    if (until !== undefined) this.endAt(until);
  }

  /** The tick of the next call of `advance`. */
  get nextTick(): number {
    const { queue, stepAt, isDone } = this;
    if (queue.length === 0) return isDone ? NEVER : stepAt;
    const { runsAt } = queue[queue.length - 1]!;
    return isDone || runsAt < stepAt ? runsAt : stepAt;
  }

  get isQueueEmpty(): boolean {
    return this.queue.length === 0;
  }

  /** Runs one event or, if none is due, continues with the steps. */
  advance(): void {
    const { queue } = this;
    this.now = this.nextTick;
    if (queue.length > 0 && queue[queue.length - 1]!.runsAt === this.now) this.run(queue.pop()!);
    else if (this.step !== undefined) this.attempt(this.step);
    else if (this.handshakeAt > this.now && this.handshakeWaits++ < HANDSHAKE_SEGMENTS)
      this.stepAt = this.handshakeAt;
    else this.begin(this.source.next());
  }

  send(from: Address, to: Address, kind: string, ref: unknown, segment?: Segment): void {
    const { now, schedule, settings } = this;
    const latency = max(settings.latencyTicks, settings.firstArrivals[to - 1]! - now);
    const message = this.pending(
      'message',
      to,
      latency,
      ref,
      from,
      segment ? messageName(segment) : kind,
    );
    message.isSegment = segment !== undefined;
    this.nodes[from]!.hasActed = true;
    const needsStep = segment === undefined || !isAutomatic(segment);
    if (!needsStep) this.handshakeAt = message.readyAt;
    const isHeld = needsStep && now >= schedule.from && !this.hasEnded;
    if (isHeld) this.waiting.push(message);
    const delay = isHeld ? schedule.maxDelayTicks : 0;
    if (delay !== undefined) this.release(message, now + delay);
  }

  setTimer(node: Address, delay: number, ref: unknown): Pending {
    if (!(delay >= 0) || delay % 1 !== 0)
      throw new RangeError(`setTimer needs a non-negative integer number of ticks, not ${delay}`);
    const timer = this.pending('timer', node, delay, ref);
    const { timers } = this.nodes[node]!;
    let i = timers.length;
    for (; i > 0 && timers[i - 1]!.readyAt > timer.readyAt; i--) timers[i] = timers[i - 1]!;
    timers[i] = timer;
    const { pause, from } = this.schedule;
    if (pause !== true || delay === 0 || timer.readyAt < from || this.hasEnded) this.release(timer);
    return timer;
  }

  cancel(timer: Pending | undefined): void {
    if (timer === undefined) return;
    remove(this.nodes[timer.node]!.timers, timer);
    if (timer.runsAt !== NOT_QUEUED) remove(this.queue, timer);
  }

  /** @param isFlush false for another operation of `fs`, which is held like a sync but is faster */
  sync(node: Address, ref: unknown, isFlush = true): void {
    const { now, settings } = this;
    const state = this.nodes[node]!;
    const ticks = isFlush ? settings.syncTicks : settings.diskTicks;
    state.hasActed = true;
    state.diskBusyUntil = max(state.diskBusyUntil, now + ticks);
    this.release(this.pending('sync', node, state.diskBusyUntil - now, ref));
  }

  /** Calls a function at a tick, before the other events that are queued for it. */
  at(tick: number, action: () => void): void {
    this.release(this.pending('action', 0, 0, action), tick, FIRST);
  }

  onStarted(node: Address): void {
    this.up.push(node);
  }

  /** The messages of other nodes keep waiting for the next boot. */
  onCrashed(node: Address): void {
    const state = this.nodes[node]!;
    state.timers = [];
    state.diskBusyUntil = 0;
    state.stalled = undefined;
    remove(this.up, node);
    const survives = (event: Pending) => event.node !== node || event.from !== node;
    for (const message of this.waiting) if (!survives(message)) this.cluster.onLost?.(message);
    this.waiting = this.waiting.filter(survives);
    this.queue = this.queue.filter(survives);
  }

  onCompleted(request: number): void {
    if (request === this.operations.length) this.clientReadyAt = 0;
  }

  /** Returns the waiting message that a step names. */
  messageOf({ deliver, from, to, skip = 0 }: Delivery): Pending | undefined {
    for (let i = this.waiting.length - 1, left = skip; i >= 0; i--) {
      const each = this.waiting[i]!;
      if (each.node === to && each.from === from && each.kind === deliver && left-- === 0)
        return each;
    }
    return undefined;
  }

  stepFor(message: Pending, duplicate = false): Delivery {
    const { kind: deliver, from, node: to } = message;
    let skip = 0;
    for (let i = this.waiting.length - 1; this.waiting[i] !== message; i--) {
      const each = this.waiting[i]!;
      if (each.node === to && each.from === from && each.kind === deliver) skip++;
    }
    return { deliver, from, to, skip, duplicate };
  }

  /** Lets the run continue normally. Waiting messages are lost, if the links can lose them. */
  endAt(tick: number): void {
    this.at(tick, this.end.bind(this));
  }

  private end(): void {
    if (this.hasEnded) return;
    this.hasEnded = this.isDone = true;
    for (const message of [...this.waiting]) this.flush(message);
    for (const node of this.nodes) {
      this.endStall(node);
      for (const timer of node.timers) this.release(timer);
    }
  }

  private run(event: Pending): void {
    const { type } = event;
    const node = this.nodes[event.node]!;
    event.runsAt = NOT_QUEUED;
    if (type === 'timer') remove(node.timers, event);
    else if (this.schedule.maxDelayTicks !== undefined) remove(this.waiting, event);
    this.resume(node);
    if (type === 'action') (event.ref as () => void)();
    else if (type !== 'sync' || node.stalled === undefined) this.cluster.run(event);
    else node.stalled.push(event);
  }

  /** As after any pause, overdue timers follow at once, so a node never works on without them. */
  private resume({ timers }: SteppedNode): void {
    if (this.schedule.wakeOnly === true) return;
    for (let i = 0; i < timers.length && timers[i]!.readyAt <= this.now; i++)
      if (timers[i]!.runsAt === NOT_QUEUED) this.release(timers[i]!);
  }

  private begin(step: Step | undefined): void {
    this.isDone = step === undefined;
    if (step === undefined) return;
    this.steps.push((this.step = step));
    this.timersAwaited = this.handshakeWaits = 0;
    this.attempt(step);
  }

  /** Performs the step, or arranges another attempt. */
  private attempt(step: Step): void {
    const { now } = this;
    const address = nodeOfStep(step);
    const node = this.nodes[address]!;
    if (!this.up.includes(address) && (step.start ?? step.waitTicks) === undefined)
      this.finish(now, 'no node to act on');
    else if (step.deliver !== undefined) this.deliver(step);
    else if (step.wake !== undefined) this.wake(node, step.once === true);
    else if (step.waitTicks !== undefined) this.finish(now + step.waitTicks);
    else if (step.operation !== undefined && now < this.clientReadyAt)
      this.stepAt = min(this.clientReadyAt, this.queue.at(-1)?.runsAt ?? NEVER);
    else if (step.sync !== undefined && node.stalled === undefined)
      this.finish(now, 'the disk was not stalled');
    else {
      this.finish(now);
      if (step.operation !== undefined) {
        this.operations.push(step);
        this.resume(node);
        this.clientReadyAt = now + (this.schedule.clientTimeoutTicks ?? 0);
      } else if (step.act !== undefined) this.resume(node);
      if (step.stall !== undefined) node.stalled ??= [];
      else if (step.sync !== undefined) this.endStall(node);
      else this.cluster.act(step);
    }
  }

  private deliver(step: Delivery): void {
    const message = this.messageOf(step);
    if (message === undefined) {
      const sender = this.nodes[step.from]!;
      const runs = sender.isWoken || this.schedule.pause !== true;
      if (!runs || !this.awaitTimer(sender)) this.finish(this.now, 'no such message');
      return;
    }
    const { from, node, readyAt } = message;
    if (this.settings.fifo) {
      for (const older of this.waiting.slice(0, this.waiting.indexOf(message)))
        if (older.from === from && older.node === node) this.flush(older);
    }
    if (step.duplicate === true && !message.isSegment) {
      this.cluster.onCopied?.(message);
      this.release({ ...message, runsAt: NOT_QUEUED });
    } else {
      remove(this.waiting, message);
      this.release(message);
    }
    this.nodes[node]!.isWoken = false;
    this.finish(max(this.now, readyAt));
  }

  /** A timer that only polls the clock has no effect, so the step goes on until the node acts. */
  private wake(node: SteppedNode, once: boolean): void {
    const isFirst = this.timersAwaited === 0;
    if (isFirst) node.hasActed = false;
    node.isWoken = true;
    if ((isFirst || !(once || node.hasActed)) && this.awaitTimer(node)) return;
    this.finish(this.now, isFirst ? 'no timer was due' : undefined);
  }

  private awaitTimer({ timers }: SteppedNode): boolean {
    if (timers.length === 0 || this.timersAwaited++ === TIMERS_MAX) return false;
    const timer = timers[0]!;
    if (timer.runsAt === NOT_QUEUED) this.release(timer);
    this.cluster.onStep?.(timer.runsAt);
    this.stepAt = timer.runsAt;
    return true;
  }

  private finish(tick: number, why?: IdleReason): void {
    this.cluster.onStep?.(tick, why);
    this.step = undefined;
    this.stepAt = tick + 1;
  }

  /** Ends a message's wait: it is lost if it can be, and otherwise arrives. */
  private flush(message: Pending): void {
    remove(this.waiting, message);
    const isReliable = this.settings.reliable || message.isSegment;
    if (isReliable || message.runsAt !== NOT_QUEUED || message.from === message.node)
      this.release(message);
    else this.cluster.onLost?.(message);
  }

  private endStall(node: SteppedNode): void {
    for (const sync of node.stalled?.reverse() ?? []) this.release(sync, this.now, FIRST);
    node.stalled = undefined;
  }

  private release(event: Pending, tick = this.now, lead = LAST): void {
    const { queue } = this;
    if (event.runsAt !== NOT_QUEUED) remove(queue, event);
    event.runsAt = max(tick, event.readyAt);
    let i = queue.length;
    for (; i > 0 && queue[i - 1]!.runsAt + lead <= event.runsAt; i--) queue[i] = queue[i - 1]!;
    queue[i] = event;
  }

  private pending(
    type: Pending['type'],
    node: Address,
    delay: number,
    ref: unknown,
    from = node,
    kind = '',
  ): Pending {
    const origin = this.steps.length - 1;
    const readyAt = this.now + delay;
    return {
      type,
      node,
      ref,
      readyAt,
      runsAt: NOT_QUEUED,
      from,
      kind,
      isSegment: false,
      origin,
      mark: UNMARKED,
    };
  }
}

/** Much faster than `splice`, which allocates its result. */
function remove<T>(items: T[], item: T): void {
  let i = items.length - 1;
  while (i >= 0 && items[i] !== item) i--;
  if (i < 0) return;
  for (; i + 1 < items.length; i++) items[i] = items[i + 1]!;
  items.pop();
}
