/** The addresses at which apps reach the built-in store: each node, and a load balancer. */

import { type Address, nodeName } from '../../host/base/address';
import { addressOf } from '../../host/base/contact';
import { addressOf as machineAt, ipOf } from '../../runtime/machine/addresses';
import type { StoreHosts } from '../../runtime/machine/lan';
import type { Kernel } from '../../simulation/kernel';
import type { Stream } from '../../simulation/random';
import type { Deployment } from '../simulated-server/deployment';

/** No machine has this IP address. */
const BALANCER = { host: 'cluster', ip: '10.255.0.1', port: 6379 };

export class StoreRoutes implements StoreHosts {
  /** Each client has its own random stream, so that it does not change the choices for others. */
  private readonly streams = new Map<Address, Stream>();

  constructor(
    private readonly kernel: Kernel,
    private readonly deployment: Deployment,
    private readonly nodes: number,
  ) {}

  variables(): { readonly REDIS_URL: string; readonly ADDRESSES: string } {
    return {
      REDIS_URL: `redis://${addressOf(BALANCER)}`,
      ADDRESSES: this.deployment.seeds().map(addressOf).join(','),
    };
  }

  has(machine: Address): boolean {
    return machine <= this.nodes;
  }

  resolve(name: string): string | undefined {
    if (name === BALANCER.host || name === BALANCER.ip) return BALANCER.ip;
    const node = machineAt(name);
    return node !== undefined && this.has(node) ? ipOf(node) : undefined;
  }

  /** Returns where a new connection leads, or undefined if the address is not the store's. */
  route(client: Address, name: string, port: number) {
    const ip = this.resolve(name);
    if (ip === undefined) return undefined;
    if (ip !== BALANCER.ip) return { ip, node: machineAt(ip)!, port };
    if (port !== BALANCER.port) return undefined;
    const node = this.balance(client);
    return { ip, node, port: this.deployment.server(node).port };
  }

  /** Picks a node that passes a health check. Without one, picks a node that will not answer. */
  private balance(client: Address): Address {
    const { kernel, deployment } = this;
    const healthy = kernel
      .upNodes()
      .filter((node) => !kernel.isPaused(node) && deployment.server(node).reactor!.isServing);
    const stream = this.streams.getOrInsertComputed(client, () =>
      kernel.random.stream(`balancer ${nodeName(client)}`),
    );
    return healthy.length === 0 ? 1 : healthy[stream.below(healthy.length)]!;
  }
}
