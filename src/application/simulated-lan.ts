/** Runs a `Lan` on the simulated network: sends lost segments again, and reports crashes and starts. */

import type { Address } from '../host/base/address';
import type { EventSink, ViewFor } from '../host/base/events';
import type { Segment } from '../host/base/segment';
import { DEFAULT_TICK_MICROS } from '../plugins/running/plugin-time';
import type { CallFaults, Lan, LanDriver } from '../runtime/machine/lan';
import type { Kernel } from '../simulation/kernel';
import type { Scenario } from '../scenario/model/scenario';
import { isUntimed } from '../scenario/sections/schedule';

/** The shortest retransmission timeout of Linux, at a millisecond per tick. */
const RETRANSMIT_TICKS = 200;
const STARTS = ['started', 'clientStarted'] as const;
const ENDS = ['crashed', 'stopped', 'clientCrashed', 'appExited'] as const;

type Sent = readonly [from: Address, to: Address, segment: Segment];

/** What the networks of a run share. */
export interface LanContext {
  readonly kernel: Kernel;
  readonly scenario: Scenario;
  readonly interrupts: CallFaults;
  readonly send: Kernel['send'];
}

export class SimulatedLan implements EventSink {
  readonly kinds = ['sent', 'delivered', 'lost', 'dropped', ...STARTS, ...ENDS] as const;
  readonly lan: Lan;
  /** By the ID of the `sent` event. */
  private readonly inFlight = new Map<number, Sent>();
  /** The event that first caused each segment, so that explanations can follow a later attempt. */
  private readonly causes = new WeakMap<Segment, number>();
  /** By machine. One without a process rejects segments because of that crash. */
  private readonly crashes = new Map<Address, number>();
  /** The ID of each machine's latest power failure, which lost what its kernel had not sent. */
  private readonly outages = new Map<Address, number>();
  private readonly kernel: Kernel;
  private currentCause = 0;

  /** @param kind the name of this network's segments among the run's messages, if it has any */
  constructor(
    private readonly context: LanContext,
    private readonly kind: string | undefined,
    create: (driver: LanDriver) => Lan,
  ) {
    const { kernel, scenario, interrupts } = context;
    const { schedule, tickMicros = DEFAULT_TICK_MICROS } = scenario;
    const isStepped = schedule !== undefined && isUntimed(schedule);
    this.kernel = kernel;
    this.lan = create({
      hasTcp: kind !== undefined,
      // The explorer runs such a schedule too, and must get the same ports.
      seed: isStepped ? (schedule.seed ?? 0) : kernel.random.stream('ports').next() | 0,
      faults: interrupts,
      isPaused: kernel.isPaused.bind(kernel),
      inOneSecond: (callback) => {
        kernel.at(kernel.now + Math.ceil(1_000_000 / tickMicros), 'faults', callback);
      },
      send: (from, to, own, defer) => {
        const segment = own.kind === kind ? own : { ...own, kind: kind! };
        const send = this.sendAfter.bind(this, 0, [from, to, segment]);
        if (defer === undefined) send();
        else {
          this.causes.set(segment, kernel.log.cause);
          defer(send);
        }
      },
    });
    if (kind !== undefined) kernel.subscribe(this);
  }

  on(event: ViewFor<SimulatedLan>): void {
    const { kernel, lan, inFlight } = this;
    const { kind, id, node, cause } = event;
    this.currentCause = id;
    if (event.kind === 'sent') {
      const { to, data: message } = event;
      if (message!.kind !== this.kind || !lan.options.exists(node)) return;
      inFlight.set(id, [node, to, message as Segment]);
      this.causes.set(message as Segment, cause);
    } else if (kind === 'delivered') inFlight.delete(cause);
    else if (kind === 'lost' || kind === 'dropped')
      this.onLost(id, cause, event.kind === 'dropped' && event.reason === 'nobody there');
    else if (STARTS.some((each) => each === kind)) lan.onStarted(node);
    else {
      this.crashes.set(node, id);
      lan.onCrashed(node, kernel.unpowered.has(node));
      if (!kernel.unpowered.has(node)) return;
      this.outages.set(node, id);
      kernel.at(kernel.now, 'faults', () => {
        kernel.net.dropHeld(node, this.kind!, id);
      });
    }
  }

  private onLost(id: number, sentId: number, hasArrived: boolean): void {
    const sent = this.inFlight.get(sentId);
    if (sent === undefined) return;
    this.inFlight.delete(sentId);
    if (!hasArrived) {
      if (sentId > (this.outages.get(sent[0]) ?? 0)) this.sendAfter(RETRANSMIT_TICKS, sent);
    }
    // The network drops what was sent to an earlier boot, but a real one would not.
    else if (this.kernel.isUp(sent[1])) this.sendAfter(0, sent);
    else {
      this.currentCause = this.crashes.get(sent[1]) ?? id;
      this.lan.onUnclaimed(...sent);
    }
  }

  /** Even without a delay, this leaves the current event, because a listener must not emit events. */
  private sendAfter(ticks: number, [from, to, segment]: Sent): void {
    const { kernel } = this;
    const cause = this.causes.get(segment) ?? this.currentCause;
    const outage = this.outages.get(from);
    kernel.at(kernel.now + ticks, 'faults', () => {
      if (this.outages.get(from) !== outage) return;
      kernel.log.cause = cause;
      this.context.send(from, to, segment);
    });
  }
}
