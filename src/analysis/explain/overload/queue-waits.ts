/** Reports how long messages spend in the two kinds of queue: a node's CPU and a sender's link. */

import { messageTypeOf } from '../../../history/event';
import { type Address, nodeName } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import { parameterOf } from '../../../membership/core/parameters';
import type { Scenario } from '../../../scenario/model/scenario';
import { typicalLinkTicks } from '../../../simulation/network/delay';
import type { ActiveFaults } from '../trace/active-faults';

/** `LinkSettings.bandwidth` is in bytes per this many ticks. */
const BANDWIDTH_TICKS = 1000;
/** The timeout that is assumed for a plug-in, in typical latencies. */
const TIMEOUT_LATENCIES = 40;
/** A delay of this share of a timeout is long, because a request meets several in sequence. */
export const LONG_SHARE = 1 / 4;

export interface QueueWait {
  readonly node: Address;
  /** `n1` for the CPU, or `n1's link`. */
  readonly queue: string;
  /** ID of the message's `sent` event. */
  readonly message: number;
  /** When the message left or will leave the queue. */
  readonly until: number;
  /** Its time in the queue, including `workTicks`; Infinity if a full queue dropped it. */
  readonly ticks: number;
  readonly workTicks: number;
}

/** Returns the shortest timeout of the store and its clients, or else that of a probe. */
export function timeoutOf({ cluster, workload, network }: Scenario): number {
  const clients = 'clients' in workload ? workload.clients : undefined;
  const store = cluster.customStore ? undefined : cluster.store;
  const ticks = Math.min(
    store?.operationTimeoutTicks ?? Infinity,
    clients?.timeoutTicks ?? Infinity,
  );
  if (ticks < Infinity) return ticks;
  const probe = parameterOf(cluster.membership, 'probeTimeoutTicks');
  return Number(probe ?? TIMEOUT_LATENCIES * typicalLinkTicks(network));
}

export class QueueWaits {
  readonly kinds = ['sent', 'delivered', 'lost', 'dropped', 'resumed'] as const;
  private readonly sendsUntil = new Map<Address, number>();
  private readonly resumedAt = new Map<Address, number>();
  /** The latest message on a limited link. It takes no bandwidth if the next event discards it. */
  private sending: QueueWait | undefined;

  constructor(
    private readonly changes: ActiveFaults,
    private readonly onWait: (wait: QueueWait) => void,
  ) {}

  on(event: EventView): void {
    const { kind, node, time, cause: message, data } = event;
    const { sending } = this;
    this.sending = undefined;
    if (sending && (message !== sending.message || kind === 'delivered')) {
      this.sendsUntil.set(sending.node, sending.until);
      this.onWait(sending);
    }
    const inCpu = (at: Address, ticks: number, workTicks: number) => {
      this.onWait({ node: at, queue: nodeName(at), message, until: time, ticks, workTicks });
    };
    if (kind === 'sent') this.onSent(event);
    else if (kind === 'resumed') this.resumedAt.set(node, time);
    else if (kind === 'dropped' && event.reason === 'queue full') inCpu(event.to, Infinity, 0);
    else if (kind === 'delivered' && data !== undefined) {
      // A paused node is not busy.
      const running = time - (this.resumedAt.get(node) ?? -Infinity);
      inCpu(node, Math.min(running, data.waitTicks + data.serviceTicks), data.serviceTicks);
    }
  }

  private onSent(event: EventView<'sent'>): void {
    const { id, node, to, time, bytes } = event;
    const link = { from: node, to, kind: messageTypeOf(event) };
    const bandwidth = this.changes.findLinkRule('bandwidth', link, id)?.rule.bandwidth;
    if (bandwidth === undefined || node === to) return;
    const workTicks = (BANDWIDTH_TICKS * bytes) / bandwidth;
    const until = Math.max(time, this.sendsUntil.get(node) ?? 0) + workTicks;
    const queue = `${nodeName(node)}'s link`;
    this.sending = { node, queue, message: id, until, ticks: until - time, workTicks };
  }
}
