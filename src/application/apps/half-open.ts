/** Deals with the connections that crashes have left half open, when `withFaults` returns. */

import type { Address } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Lan, OpenConnection } from '../../runtime/machine/lan';
import { formatSite } from '../../runtime/process-types';
import { type AppHalfOpen, HALF_OPEN_TICKS, loggedBug } from '../../scenario/model/app-events';
import type { Kernel } from '../../simulation/kernel';

const POLL_TICKS = 1000;
const FAILURES = ['appExited', 'appAsserted', 'appLogged'] as const;

export class HalfOpenConnections {
  private readonly handled = new WeakSet<OpenConnection>();
  /** The number of connections that stay half open, and whose servers may yet notice that. */
  private watched = 0;
  private hasFailed = false;
  private onDecided: (() => void) | undefined;

  constructor(
    private readonly kernel: Kernel,
    private readonly lan: Lan,
    private readonly isServer: (machine: Address) => boolean,
  ) {
    // A step with `halfOpen` tests servers. A client without a timeout must still finish its work.
    const on = () => {
      if (lan.keptHalfOpen.size > 0) this.close((host) => !isServer(host));
    };
    kernel.subscribe({ kinds: ['clientStarted'], on });
  }

  /**
   * Closes them, so that no later request fails on one. Only those that a step has chosen stay open.
   * @returns whether it has closed any
   */
  close(isOn: (host: Address) => boolean = () => true): boolean {
    let hasClosed = false;
    for (const connection of this.lan.connections()) {
      if (!connection.isHalfOpen || this.handled.has(connection)) continue;
      const { host, connection: id } = connection.pendingRead();
      if (!isOn(host)) continue;
      this.handled.add(connection);
      if (this.lan.keptHalfOpen.has(id!) && this.isServer(host)) this.watch(connection);
      else {
        connection.closeHalfOpen();
        hasClosed = true;
      }
    }
    return hasClosed;
  }

  /**
   * A failure counts only if no server ever notices such a connection, so the run must go on.
   * @param isFailure whether the exit that ends the run is a failure, which this has not seen yet
   */
  whenDecided(isFailure: boolean, end: () => void): void {
    if (this.watched > 0 && (isFailure || this.hasFailed)) this.onDecided = end;
    else end();
  }

  private watch(connection: OpenConnection): void {
    const { kernel } = this;
    const { host, target: peer, site } = connection.pendingRead();
    const record = (phase: AppHalfOpen['phase']) => {
      const event: AppHalfOpen = { kind: 'appHalfOpen', phase, peer, source: formatSite(site) };
      kernel.record(host, event);
    };
    const lastTick = kernel.now + HALF_OPEN_TICKS;
    const poll = () => {
      const isNoticed = !connection.isHalfOpen || !this.lan.connections().includes(connection);
      if (isNoticed) record('noticed');
      if (!isNoticed && kernel.now < lastTick)
        kernel.at(kernel.now + POLL_TICKS, 'application', poll);
      else if (--this.watched === 0) this.onDecided?.();
    };
    this.watched++;
    record('kept');
    kernel.subscribe({ kinds: FAILURES, on: this.onEvent.bind(this) });
    poll();
  }

  private onEvent({ data: event }: EventView<(typeof FAILURES)[number]>): void {
    if (event.kind === 'appExited') this.hasFailed ||= event.isFailure;
    else if (event.kind === 'appLogged') this.hasFailed ||= loggedBug(event) !== undefined;
    else this.hasFailed ||= !event.holds && event.assertion !== 'sometimes';
  }
}
