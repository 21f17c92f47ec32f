/** The addresses that apps can reach: each node, and a load balancer in front of the nodes. */

import { type Address, isClient, nodeName, parseAddress } from '../../host/base/address';
import { addressOf } from '../../host/base/contact';
import type { Kernel } from '../../simulation/kernel';
import type { Stream } from '../../simulation/random';
import type { Deployment } from '../simulated-server/deployment';
import { type Endpoint, Tcp } from '../simulated-server/tcp';

const BALANCER = { host: 'cluster', port: 6379 };

export class ClusterAddresses {
  private readonly tcp: Tcp;
  /** Each client has its own random stream, so that it does not change the choices for others. */
  private readonly streams = new Map<Address, Stream>();

  constructor(
    private readonly kernel: Kernel,
    private readonly deployment: Deployment,
    private readonly nodes: number,
  ) {
    this.tcp = new Tcp(kernel);
  }

  variables(): { readonly REDIS_URL: string; readonly ADDRESSES: string } {
    return {
      REDIS_URL: `redis://${addressOf(BALANCER)}`,
      ADDRESSES: this.deployment.seeds().map(addressOf).join(','),
    };
  }

  /**
   * Returns the client's end of a new connection, or undefined if there is no such host.
   * @param onServed observes the bytes that the node writes
   */
  connect(
    client: Address,
    host: string,
    port: number,
    onServed: (bytes: string) => void,
  ): Endpoint | undefined {
    const isBalanced = host === BALANCER.host && port === BALANCER.port;
    const node = isBalanced ? this.balance(client) : parseAddress(host);
    if (node === undefined || isClient(node) || node > this.nodes) return undefined;
    const endpoint = this.tcp.connect(client, node);
    endpoint.peer.listener = (flag) => {
      const reactor = this.deployment.server(node).reactor!;
      if (flag === 'syn' && reactor.isServing && (isBalanced || port === reactor.main.port))
        reactor.redis.accept(endpoint.peer, reactor.main.port, onServed);
      else endpoint.peer.close('rst');
    };
    return endpoint;
  }

  /** Picks a node that passes a health check. Without one, picks a node that will not answer. */
  private balance(client: Address): Address {
    const { kernel, deployment, streams } = this;
    const healthy = kernel
      .upNodes()
      .filter((node) => !kernel.isPaused(node) && deployment.server(node).reactor!.isServing);
    const stream = streams.get(client) ?? kernel.random.stream(`balancer ${nodeName(client)}`);
    streams.set(client, stream);
    return healthy.length === 0 ? 1 : healthy[stream.below(healthy.length)]!;
  }
}
