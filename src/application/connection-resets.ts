/**
 * Implements `network.refuseConnections`. The operating system closes the connections of a process
 * that has ended, and refuses new ones. A machine without power says nothing.
 *
 * The network has no connections, so a reset is a timer of its receiver, and not a message.
 */

import { type Address, isClient } from '../host/base/address';
import type { EventSink, ViewFor } from '../host/base/events';
import { StoreClient } from '../node/client/store-client';
import { COORDINATOR } from '../scenario/sections/clients';
import type { Kernel } from '../simulation/kernel';
import { type Delay, delayOf, typicalTicks } from '../simulation/network/delay';
import type { Stream } from '../simulation/random';
import type { Deployment } from './simulated-server/deployment';
import type { Resets } from './simulated-server/server-reactor';

export class ConnectionResets implements EventSink, Resets {
  readonly kinds = ['crashed', 'stopped', 'clientCrashed', 'dropped'] as const;
  private readonly draws: Stream;

  /** @param clients the clients of the workload */
  constructor(
    private readonly kernel: Kernel,
    private readonly clients: readonly Address[],
    private readonly deployment: Deployment | undefined,
  ) {
    this.draws = kernel.random.stream('refused connections');
  }

  on(event: ViewFor<ConnectionResets>): void {
    const { kernel, clients, deployment } = this;
    if (event.kind !== 'dropped') {
      for (const other of deployment ? [...kernel.upNodes(), ...clients] : clients)
        this.close(event.node, other);
    } else if (event.reason === 'nobody there') this.refuse(event.to, event.node);
  }

  /** Takes the longest usual delay, because the server's last replies must arrive first. */
  close(server: Address, other: Address): void {
    this.reset(server, other, (delay) => Math.ceil(typicalTicks(delay)));
  }

  refuse(server: Address, other: Address): void {
    this.reset(server, other, (delay) => delayOf(delay, this.draws.next()));
  }

  /** Returns the round trip after which a client's new connection would be refused, if it would. */
  refusalTicks(server: Address, client: Address): number | undefined {
    const { kernel, deployment } = this;
    const isClosed = kernel.isUp(server)
      ? !kernel.isPaused(server) && deployment?.server(server).reactor!.isServing === false
      : !kernel.unpowered.has(server);
    const there = kernel.net.resetDelayOf(client, server);
    const back = kernel.net.resetDelayOf(server, client);
    if (!isClosed || there === undefined || back === undefined) return undefined;
    return delayOf(there, this.draws.next()) + delayOf(back, this.draws.next());
  }

  private reset(server: Address, other: Address, ticksOf: (delay: Delay) => number): void {
    const { kernel } = this;
    if ((isClient(server) && server !== COORDINATOR) || kernel.unpowered.has(server)) return;
    const reactor = kernel.reactorOf(other);
    const delay = reactor && kernel.net.resetDelayOf(server, other);
    if (delay === undefined) return;
    if (reactor instanceof StoreClient) reactor.onClosed(server, ticksOf(delay));
    else if (!isClient(server)) this.deployment?.onClosed(server, other, ticksOf(delay));
  }
}
