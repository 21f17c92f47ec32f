/** Sends a plug-in's lost TCP segments again, and tells `TcpMachines` what happens in a simulation. */

import type { Address } from '../host/base/address';
import { DROP_REASONS, type EventSink, type ViewFor } from '../host/base/events';
import { isSegment, type Segment } from '../host/base/segment';
import type { Kernel } from '../simulation/kernel';
import { TcpMachines } from '../simulation/network/tcp-machines';

/** The shortest retransmission timeout of Linux, at a millisecond per tick. */
const RETRANSMIT_TICKS = 200;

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
  private readonly machines: TcpMachines;
  /** By the ID of the `sent` event. */
  private readonly inFlight = new Map<number, [from: Address, to: Address, segment: Segment]>();

  constructor(
    private readonly kernel: Kernel,
    private readonly send: (from: Address, to: Address, segment: Segment) => void,
  ) {
    this.machines = new TcpMachines((...sent) => {
      this.sendAfter(0, ...sent);
    });
    kernel.subscribe(this);
  }

  on(event: ViewFor<PluginTcp>): void {
    const { kernel, machines, inFlight } = this;
    const { kind, id, node, cause } = event;
    if (event.kind === 'sent') {
      const { a: to, data: message } = event;
      if (!isSegment(message!)) return;
      inFlight.set(id, [node, to, message]);
      machines.onSent(node, to, message);
    } else if (kind === 'started') machines.onStarted(node);
    else if (kind === 'crashed' || kind === 'stopped')
      machines.onCrashed(node, kernel.unpowered.has(node));
    else {
      const sent = inFlight.get(cause);
      inFlight.delete(cause);
      if (sent === undefined || kind === 'delivered') return;
      const hasArrived = kind === 'dropped' && DROP_REASONS[event.b] === 'nobody there';
      if (!hasArrived) this.sendAfter(RETRANSMIT_TICKS, ...sent);
      // The network drops what was sent to an earlier boot, but a real one would not.
      else if (kernel.isUp(sent[1])) this.sendAfter(0, ...sent);
      else machines.onUnclaimed(...sent);
    }
  }

  /** Even without a delay, this leaves the current event, because a listener must not emit events. */
  private sendAfter(ticks: number, from: Address, to: Address, segment: Segment): void {
    this.kernel.at(this.kernel.now + ticks, 'faults', () => {
      this.send(from, to, segment);
    });
  }
}
