/** Finds what took longest among some hosts: a queue, a round trip or a disk write. */

import { hasWal } from '../../../hash-table/storage/storage-options';
import { messageTypeOf } from '../../../history/event';
import { type Address, isClient } from '../../../host/base/address';
import type { EventSink, EventView } from '../../../host/base/events';
import type { Scenario } from '../../../scenario/model/scenario';
import { typicalLinkTicks, typicalTicks } from '../../../simulation/network/delay';
import type { Passes } from '../passes';
import { durationOf, type Moment, type TickLength } from '../times';
import { ActiveFaults } from '../trace/active-faults';
import { QueueWaits } from './queue-waits';

export interface Delay {
  readonly name: 'overload' | 'latency' | 'slow disk';
  /** Infinity if a full queue dropped a message. */
  readonly ticks: number;
  readonly nodes: readonly Address[];
}

export function describeDelay({ name, ticks }: Delay, scenario: TickLength): string {
  if (ticks === Infinity) return 'a full queue dropped messages';
  const time = durationOf(Math.round(ticks), scenario);
  if (name === 'overload') return `the wait in a queue reached ${time}`;
  return `a ${name === 'latency' ? 'round trip' : 'disk write'} took up to ${time}`;
}

/** Returns a sink for the next replay. */
export function* trackDelays(scenario: Scenario): Passes<Delays> {
  const starts = new Map<string, Moment>();
  const on = ({ id, time, data }: EventView<'changed'>) => {
    if (!starts.has(data.step)) starts.set(data.step, { id, time });
  };
  const matters = scenario.faults.some((step) => 'link' in step || 'disk' in step);
  const run = matters
    ? yield { sinks: [{ kinds: ['changed'], on }], isEnough: () => false }
    : undefined;
  return new Delays(scenario, new ActiveFaults(run?.plan ?? { faults: [] }, starts));
}

interface InFlight {
  readonly from: Address;
  readonly to: Address;
  readonly kind: string;
  /** When it left the queue of its sender's link. */
  leftAt: number;
}

export class Delays implements EventSink {
  readonly kinds: EventSink['kinds'];
  private readonly waits: QueueWaits;
  /** For each node's queues and each link, the delays that no later one has exceeded. */
  private readonly peaks = new Map<Address | string, { time: number; ticks: number }[]>();
  /** By link, and then by the ID of the `sent` event, oldest first. */
  private readonly inFlight = new Map<string, Map<number, InFlight>>();
  private lastSent: InFlight | undefined;
  private now: Moment = { id: 0, time: 0 };

  constructor(
    private readonly scenario: Scenario,
    private readonly changes: ActiveFaults,
  ) {
    this.waits = new QueueWaits(changes, ({ node, message, until, ticks }) => {
      this.record(node, ticks);
      if (message === this.now.id && node === this.lastSent?.from) this.lastSent.leftAt = until;
    });
    this.kinds = this.waits.kinds;
  }

  on(event: EventView): void {
    const { kind, id, node, time, cause, data } = event;
    this.waits.on(event);
    this.now = { id, time };
    if (kind === 'sent') {
      const link = `${node} ${event.to}`;
      this.lastSent = { from: node, to: event.to, kind: messageTypeOf(event), leftAt: time };
      const messages = this.inFlight.get(link) ?? new Map<number, InFlight>();
      this.inFlight.set(link, messages.set(id, this.lastSent));
    } else if (kind === 'delivered') {
      const link = `${event.from} ${node}`;
      const { leftAt = time } = this.inFlight.get(link)?.get(cause) ?? {};
      this.record(link, time - leftAt - (data ? data.waitTicks + data.serviceTicks : 0));
      this.inFlight.get(link)?.delete(cause);
    } else if (kind === 'lost' || kind === 'dropped')
      this.inFlight.get(`${node} ${event.to}`)?.delete(cause);
  }

  /** Returns the longest delay on some links or at their ends, after a tick. */
  longest(links: readonly (readonly [Address, Address])[], since: number): Delay | undefined {
    const delays = links.flatMap(([a, b]): Delay[] => {
      const [there, back] = [this.oneWay(a, b, since), this.oneWay(b, a, since)];
      return [
        { name: 'latency', ticks: there.network + back.network, nodes: [a, b] },
        { name: 'overload', ticks: there.queue, nodes: [b] },
        { name: 'overload', ticks: back.queue, nodes: [a] },
        { name: 'slow disk', ticks: this.diskTicks(b, since), nodes: [b] },
      ];
    });
    return delays.sort((a, b) => b.ticks - a.ticks)[0];
  }

  /** A message that has not been handled counts with its age. Beyond its latency, it is in a queue. */
  private oneWay(from: Address, to: Address, since: number) {
    const peak = (of: Address | string) =>
      this.peaks.get(of)?.find(({ time }) => time > since)?.ticks ?? 0;
    const link = `${from} ${to}`;
    const [oldest] = this.inFlight.get(link) ?? [];
    const age = oldest ? this.now.time - oldest[1].leftAt : 0;
    const network =
      oldest && this.scenario.cluster.cpu ? Math.min(age, this.latencyOf(...oldest)) : age;
    return { network: Math.max(peak(link), network), queue: Math.max(peak(to), age - network) };
  }

  private latencyOf(id: number, message: InFlight): number {
    const step = this.changes.findHoldOrDelay(message, id);
    if (step === undefined) return typicalLinkTicks(this.scenario.network);
    return 'link' in step && step.link.delay ? typicalTicks(step.link.delay) : Infinity;
  }

  private diskTicks(node: Address, since: number): number {
    if (isClient(node)) return 0;
    const { disk, cluster } = this.scenario;
    const sync = (ticks = 0) => (hasWal(cluster.storage) ? ticks : 0);
    const extra = this.changes.spansAffecting([node]).map(({ step, start, end }) => {
      if (!('disk' in step) || start.id > this.now.id || (end?.time ?? since) < since) return 0;
      return step.slowTicks ?? step.stallTicks ?? sync(step.slowSyncTicks);
    });
    return disk.latencyTicks + sync(disk.fsyncTicks) + Math.max(0, ...extra);
  }

  private record(of: Address | string, ticks: number): void {
    const peaks = this.peaks.get(of) ?? [];
    while (peaks.length > 0 && peaks.at(-1)!.ticks <= ticks) peaks.pop();
    peaks.push({ time: this.now.time, ticks });
    this.peaks.set(of, peaks);
  }
}
