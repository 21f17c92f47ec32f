/** Measures the load that the clients offer, how much of it succeeds, and the busiest node. */

import { isAnswered } from '../../history/operation-span';
import { type Address, clientNumber, isClient } from '../../host/base/address';
import type { EventName, EventSink, EventView } from '../../host/base/events';
import { CLIENT_RETRY } from '../../node/client/retry-loop';
import { workloadClientsOf } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';
import type { ClientsOptions } from '../../scenario/parts/clients';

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
  /** How long the messages that it handled had waited in its queue, in ticks. */
  readonly queueingTicks: { readonly mean: number; readonly max: number };
}

class NodeWork {
  messages = 0;
  serviceTicks = 0;
  waitTicks = 0;
  longestTicks = 0;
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
    if (time > this.lastTick) return;
    if (kind === 'delivered') {
      if (data === undefined || this.from === undefined) return;
      let work = this.nodes.get(node);
      if (work === undefined) this.nodes.set(node, (work = new NodeWork()));
      work.messages++;
      work.serviceTicks += data.serviceTicks;
      work.waitTicks += data.waitTicks;
      work.longestTicks = Math.max(work.longestTicks, data.waitTicks);
    } else if (isClient(node) && clientNumber(node) <= this.clients!.count) {
      if (kind === 'asked') {
        this.from ??= time;
        this.counts.asked++;
      } else if (kind === 'answered') this.counts.answered += Number(isAnswered(data));
      else if (data === CLIENT_RETRY) this.counts.retries++;
    }
  }

  /** @param now the tick at which the run ended (exclusive) */
  finish(now: number): { throughput?: Throughput; busiestNode?: BusiestNode } {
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
      .map(([node, { messages, serviceTicks, waitTicks, longestTicks }]) => ({
        node,
        // The first message's service may have begun before the period.
        utilization: Math.min(1, serviceTicks / ticks),
        queueingTicks: { mean: waitTicks / messages, max: longestTicks },
      }));
    return { ...(asked > 0 && { throughput }), ...(busiestNode && { busiestNode }) };
  }
}
