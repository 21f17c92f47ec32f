/** Sends a plug-in's lost TCP segments again, and tells `TcpMachines` what happens in a simulation. */

import type { EventSink, ViewFor } from '../host/base/events';
import { isSegment, type Segment } from '../host/base/segment';
import type { Kernel } from '../simulation/kernel';
import { TcpMachines } from '../runtime/machine/lan';

/** The shortest retransmission timeout of Linux, at a millisecond per tick. */
const RETRANSMIT_TICKS = 200;

type Sent = Parameters<TcpMachines['onSent']>;

export class PluginTcp implements EventSink {
  readonly kinds = [
    'sent',
    'delivered',
    'lost',
    'dropped',
    'started',
    'crashed',
    'stopped',
  ] as const;
  private readonly machines = new TcpMachines((...sent) => {
    this.sendAfter(0, sent);
  });
  /** By the ID of the `sent` event. */
  private readonly inFlight = new Map<number, Sent>();
  /** The event that first caused each segment, so that explanations can follow a later attempt. */
  private readonly causes = new WeakMap<Segment, number>();
  /** By node. A machine without a process rejects segments because of that crash. */
  private readonly crashes = new Map<number, number>();
  private currentCause = 0;

  constructor(
    private readonly kernel: Kernel,
    private readonly send: Kernel['send'],
  ) {
    kernel.subscribe(this);
  }

  on(event: ViewFor<PluginTcp>): void {
    const { kernel, machines, inFlight } = this;
    const { kind, id, node, cause } = event;
    this.currentCause = id;
    if (event.kind === 'sent') {
      const { to, data: message } = event;
      if (!isSegment(message!)) return;
      inFlight.set(id, [node, to, message]);
      this.causes.set(message, cause);
      machines.onSent(node, to, message);
    } else if (kind === 'started') machines.onStarted(node);
    else if (kind === 'crashed' || kind === 'stopped') {
      this.crashes.set(node, id);
      machines.onCrashed(node, kernel.unpowered.has(node));
    } else {
      const sent = inFlight.get(cause);
      inFlight.delete(cause);
      if (sent === undefined || kind === 'delivered') return;
      const hasArrived = event.kind === 'dropped' && event.reason === 'nobody there';
      if (!hasArrived) this.sendAfter(RETRANSMIT_TICKS, sent);
      // The network drops what was sent to an earlier boot, but a real one would not.
      else if (kernel.isUp(sent[1])) this.sendAfter(0, sent);
      else {
        this.currentCause = this.crashes.get(sent[1]) ?? id;
        machines.onUnclaimed(...sent);
      }
    }
  }

  /** Even without a delay, this leaves the current event, because a listener must not emit events. */
  private sendAfter(ticks: number, [from, to, segment]: Sent): void {
    const { kernel } = this;
    const cause = this.causes.get(segment) ?? this.currentCause;
    kernel.at(kernel.now + ticks, 'faults', () => {
      kernel.log.cause = cause;
      this.send(from, to, segment);
    });
  }
}
