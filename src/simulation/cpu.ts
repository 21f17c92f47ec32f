/**
 * A node's CPU: one server with one bounded queue. A message waits for the earlier ones, and is
 * handled in the tick in which its own service time ends. Only the message in service has an entry
 * in the scheduler, so the cost of a message does not depend on the length of the queue.
 */

import type { Address } from '../host/base/address';
import type { Message } from '../host/base/message';
import { Queue } from '../host/base/queue';
import type { Delivery } from './delivery';
import { ENTRY, LANE, type World } from './simulated-host';

/** The speed of each node. Times may be fractions of a tick. */
export interface CpuOptions {
  /** The time that a node needs for each message that it receives; 0 or more. */
  readonly perMessageTicks: number;
  /** The additional time for each 1,000 bytes of a message. Default: 0. */
  readonly perKilobyteTicks?: number;
  /** The number of messages that can wait, at least 1. Further ones are dropped. Default: 10,000. */
  readonly queue?: number;
  /** Whether membership messages have a queue of their own, which is served first. Default: false. */
  readonly membershipFirst?: boolean;
}

export interface CpuModel extends CpuOptions {
  /** The kinds of message that are served first. */
  readonly urgentKinds: ReadonlySet<string> | undefined;
}

export const QUEUE_DEFAULT = 10_000;
/** Times are whole numbers of these parts of a tick, so that their sums have no rounding error. */
const PARTS = 1_000_000;

interface Job {
  readonly from: Address;
  readonly type: number;
  readonly sentId: number;
  readonly message: Message;
  readonly bytes: number;
  readonly arrivalTick: number;
}

/** The service of a message that a node never handled. Times are in ticks. */
export interface UnfinishedService {
  readonly node: Address;
  /** When the node went down or was paused, or the run ended. */
  readonly time: number;
  readonly serviceTicks: number;
  readonly waitTicks: number;
}

export class Cpu {
  /** The number of messages whose service has begun. */
  begun = 0;
  private slowdown = 1;
  private slowingSteps: readonly string[] = [];
  private readonly urgent = new Queue<Job>();
  private readonly ordinary = new Queue<Job>();
  /** The message in service. Unless the node is paused, the queues are empty if there is none. */
  private current: Job | undefined;
  private serviceParts = 0;
  /** When the latest service ends. */
  private endParts = 0;
  private completion = 0;
  private pausedAt: number | undefined;
  private readonly interrupted: UnfinishedService[] = [];

  constructor(
    private readonly node: Address,
    private readonly model: CpuModel,
    private readonly world: World,
    private readonly delivery: Delivery,
  ) {}

  /** The number of messages that are waiting or in service. */
  get length(): number {
    return this.urgent.length + this.ordinary.length + (this.current === undefined ? 0 : 1);
  }

  /** An estimate of how long a message that arrives now would wait. */
  get backlogTicks(): number {
    return (this.length * this.serviceParts) / PARTS;
  }

  /** Takes a message off the network, or drops it if its queue is full. */
  receive(from: Address, type: number, sentId: number, message: Message, bytes: number): void {
    const { net, scheduler } = this.world;
    const { urgentKinds, queue: limit = QUEUE_DEFAULT } = this.model;
    const queue = urgentKinds?.has(message.kind) === true ? this.urgent : this.ordinary;
    const job = { from, type, sentId, message, bytes, arrivalTick: scheduler.now };
    net.leave(from, this.node);
    if (this.current === undefined && this.pausedAt === undefined) this.begin(job);
    else if (queue.length < limit) queue.push(job);
    else net.drop('queue full', from, this.node, type, sentId);
  }

  /** Multiplies the service time of each message whose service begins from now on. */
  scale(factor: number, steps: readonly string[] = []): void {
    this.slowdown = factor;
    this.slowingSteps = steps;
  }

  pause(): void {
    const { scheduler } = this.world;
    this.pausedAt = scheduler.now;
    scheduler.cancel(this.completion);
  }

  /** Continues the interrupted service where it stopped. */
  resume(): void {
    this.endParts += (this.world.scheduler.now - this.pausedAt!) * PARTS;
    this.pausedAt = undefined;
    if (this.current === undefined) this.begin(this.takeNext());
    else this.scheduleCompletion();
  }

  /** Drops all messages, because the node has stopped. A slowdown outlasts a restart. */
  clear(): void {
    const { net, scheduler } = this.world;
    scheduler.cancel(this.completion);
    this.interrupted.push(...this.serviceUntil(scheduler.now));
    for (let job = this.current ?? this.takeNext(); job !== undefined; job = this.takeNext())
      net.drop('nobody there', job.from, this.node, job.type, job.sentId);
    this.current = undefined;
    this.pausedAt = undefined;
    this.endParts = 0;
  }

  /** Returns the services that a stop of the node cut short, and the one in progress. No event shows them. */
  unfinished(now: number): UnfinishedService[] {
    return [...this.interrupted, ...this.serviceUntil(now)];
  }

  private serviceUntil(now: number): UnfinishedService[] {
    if (this.current === undefined) return [];
    const time = this.pausedAt ?? now;
    const served = Math.max(0, this.serviceParts - Math.max(0, this.endParts - time * PARTS));
    const serviceTicks = served / PARTS;
    const waitTicks = this.waitOf(this.current);
    return [{ node: this.node, time, serviceTicks, waitTicks }];
  }

  private waitOf({ arrivalTick }: Job): number {
    return (this.endParts - this.serviceParts - arrivalTick * PARTS) / PARTS;
  }

  private takeNext(): Job | undefined {
    return this.urgent.shift() ?? this.ordinary.shift();
  }

  private begin(job: Job | undefined): void {
    this.current = job;
    this.world.net.waitsAt(this.node)?.cpu.set(this.world.scheduler.now, job && this.slowingSteps);
    if (job === undefined) return;
    this.begun++;
    const { perMessageTicks, perKilobyteTicks = 0 } = this.model;
    const ticks = perMessageTicks + (perKilobyteTicks * job.bytes) / 1_000;
    this.serviceParts = Math.round(ticks * this.slowdown * PARTS);
    this.endParts = Math.max(this.endParts, this.world.scheduler.now * PARTS) + this.serviceParts;
    this.scheduleCompletion();
  }

  private scheduleCompletion(): void {
    const { world, complete } = this;
    const tick = Math.floor(this.endParts / PARTS);
    const rank = world.rankOf(this.node);
    const { scheduler } = world;
    const lane = LANE.deliveries;
    this.completion = scheduler.schedule(tick, lane, rank, ENTRY.action, 0, 0, 0, 0, 0, complete);
  }

  private readonly complete = (): void => {
    const { from, type, sentId, message } = this.current!;
    const service = {
      waitTicks: this.waitOf(this.current!),
      serviceTicks: this.serviceParts / PARTS,
      queued: this.length - 1,
    };
    // The handler runs last, because it may pause or stop the node.
    this.begin(this.takeNext());
    this.delivery.handle(from, this.node, type, sentId, message, service);
  };
}
