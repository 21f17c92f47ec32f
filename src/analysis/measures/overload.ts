/** Measures the load that the clients offer, how much of it succeeds, and the busiest node. */

import { isAnswered } from '../../history/operation-span';
import { type Address, clientNumber, isClient } from '../../host/base/address';
import type { EventName, EventSink, EventView } from '../../host/base/events';
import { CLIENT_RETRY } from '../../node/client/retry-loop';
import { workloadClientsOf } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';
import type { ClientsOptions } from '../../scenario/sections/clients';
import type { UnfinishedService } from '../../simulation/cpu';

/** The operations of the workload's clients, from their first request until `workload.to`. */
export interface Throughput {
  /** The operations that began, per second. Retries are not included. */
  readonly offeredPerSecond: number;
  /** The operations that got a normal answer, such as a value or "not found", per second. */
  readonly answeredPerSecond: number;
  /** First attempts and retries, divided by the operations that began. */
  readonly attemptsPerOperation: number;
}

/** The node that used the most CPU time while the clients ran or, without clients, in the whole run. */
export interface BusiestNode {
  readonly node: Address;
  /** The share of the time that it spent on messages, from 0 to 1. */
  readonly utilization: number;
  /** How long the messages that it worked on had waited in its queue, in ticks. */
  readonly queueingTicks: { readonly mean: number; readonly max: number };
  /** The time that it spent on messages which it never finished, in ticks. */
  readonly unfinishedTicks: number;
}

class NodeWork {
  messages = 0;
  serviceTicks = 0;
  waitTicks = 0;
  longestTicks = 0;
  unfinishedTicks = 0;
}

export class OverloadCollector implements EventSink {
  readonly kinds: EventName[] = [];
  private readonly clients: ClientsOptions | undefined;
  private readonly counts = { asked: 0, answered: 0, retries: 0 };
  private readonly nodes = new Map<Address, NodeWork>();
  /** The measured period. Answers after it would let the throughput exceed the capacity. */
  private from: number | undefined;
  private readonly lastTick: number;

  constructor(private readonly scenario: Scenario) {
    this.clients = workloadClientsOf(scenario);
    this.lastTick = this.clients?.lastTick ?? Infinity;
    if (this.clients) this.kinds.push('asked', 'answered', 'timer');
    else this.from = 0;
    if (scenario.cluster.cpu) this.kinds.push('delivered');
  }

  on({ kind, node, time, data }: EventView): void {
    if (kind === 'delivered') {
      if (data !== undefined) this.addService(node, time, data, true);
    } else if (
      time <= this.lastTick &&
      isClient(node) &&
      clientNumber(node) <= this.clients!.count
    ) {
      if (kind === 'asked') {
        this.from ??= time;
        this.counts.asked++;
      } else if (kind === 'answered') this.counts.answered += Number(isAnswered(data));
      else if (data === CLIENT_RETRY) this.counts.retries++;
    }
  }

  /** @param now the tick at which the run ended (exclusive) */
  finish(
    now: number,
    unfinished: readonly UnfinishedService[],
  ): { throughput?: Throughput; busiestNode?: BusiestNode } {
    for (const service of unfinished) this.addService(service.node, service.time, service, false);
    const { asked, answered, retries } = this.counts;
    const ticks = Math.max(1, Math.min(now, this.lastTick + 1) - (this.from ?? 0));
    const seconds = (ticks * (this.scenario.tickMicros ?? 1e6)) / 1e6;
    const throughput = {
      offeredPerSecond: asked / seconds,
      answeredPerSecond: answered / seconds,
      attemptsPerOperation: 1 + retries / asked,
    };
    const [busiestNode] = [...this.nodes]
      .sort(([a, ofA], [b, ofB]) => ofB.serviceTicks - ofA.serviceTicks || a - b)
      .map(([node, { messages, serviceTicks, waitTicks, longestTicks, unfinishedTicks }]) => ({
        node,
        // Events give the end of a service only to the tick.
        utilization: Math.min(1, serviceTicks / ticks),
        queueingTicks: { mean: waitTicks / messages, max: longestTicks },
        unfinishedTicks,
      }));
    return { ...(asked > 0 && { throughput }), ...(busiestNode && { busiestNode }) };
  }

  /** Counts the part of a service that lies in the measured period. */
  private addService(
    node: Address,
    end: number,
    { serviceTicks, waitTicks }: Pick<UnfinishedService, 'serviceTicks' | 'waitTicks'>,
    isFinished: boolean,
  ): void {
    const { from = Infinity, lastTick } = this;
    if (end < from || end - serviceTicks >= lastTick + 1) return;
    const ticks = Math.min(end, lastTick + 1) - Math.max(end - serviceTicks, from);
    const work = this.nodes.getOrInsertComputed(node, () => new NodeWork());
    work.messages++;
    work.serviceTicks += ticks;
    work.waitTicks += waitTicks;
    work.longestTicks = Math.max(work.longestTicks, waitTicks);
    if (!isFinished) work.unfinishedTicks += ticks;
  }
}
