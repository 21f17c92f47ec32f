import type { Address } from '../host/base/address';
import { Node } from '../node/node';
import type { Kernel } from '../simulation/kernel';
import type { Deployment } from './simulated-server/deployment';

/**
 * Returns the `Node` that runs on a machine. There is none while the machine is down, before a
 * production node has joined a cluster, or if a plug-in replaces the store or the whole node.
 */
export function builtInNodeAt(
  kernel: Kernel,
  deployment: Deployment | undefined,
  address: Address,
): Node | undefined {
  const reactor = kernel.reactorOf(address);
  if (deployment === undefined) return reactor instanceof Node ? reactor : undefined;
  return reactor && deployment.server(address).reactor!.active?.node;
}
