/** Determines which nodes a fault applies to. */

import type { Address } from '../../host/base/address';
import { positionOfNode, RING_SIZE } from '../../hash-table/ring/placement/course-hash';
import type { TokenRing } from '../../hash-table/ring/placement/token-ring';
import type { Stream } from '../../simulation/random';
import { REPLICA_RANKS, type Target } from '../../scenario/model/fault-plan';

export interface TargetContext {
  /** Cluster size. */
  readonly nodes: number;
  /** Live nodes, in ascending order. */
  readonly up: readonly Address[];
  readonly introducers: readonly Address[];
  /**
   * Returns the token ring used to find a key's replicas. An operator-managed ring may include
   * nodes that are down; otherwise, the ring contains only live nodes.
   */
  readonly ring: () => TokenRing;
  /** Returns undefined unless the store places its keys itself. */
  readonly ownReplicasOf?: (key: string) => readonly Address[] | undefined;
  /** The coordinator of the latest operation on each key. */
  readonly coordinators: ReadonlyMap<string, Address>;
  /** The node of the latest event of each kind. */
  readonly eventNodes?: ReadonlyMap<string, Address>;
  /** Returns the live servers, busiest first. */
  readonly servers?: () => readonly Address[];
  readonly stream: () => Stream;
}

/**
 * Returns the distinct nodes that a fault target selects. The result may include nodes that are
 * down, and may have fewer nodes than the target asks for.
 */
export function nodesOf(target: Target, context: TargetContext): Address[] {
  const { up } = context;
  const replicasOf = (key: string) => {
    const own = context.ownReplicasOf?.(key);
    if (own !== undefined) return [...own];
    return context
      .ring()
      .preferenceList(key, REPLICA_RANKS.length)
      .map(({ address }) => address);
  };
  if ('nodes' in target) return [...new Set(target.nodes)];
  if ('draw' in target) return target.draw === 'one' ? sample(up, 1, context) : half(context);
  if ('random' in target) return sample(up, target.random, context);
  if ('busiest' in target) {
    const { busiest } = target;
    const ranked = context.servers?.() ?? [];
    return ranked.filter((server) => busiest === true || busiest.includes(server)).slice(0, 1);
  }
  if ('replica' in target) {
    return replicasOf(target.of).slice(...only(REPLICA_RANKS.indexOf(target.replica)));
  }
  if ('replicas' in target) return sample(replicasOf(target.of), target.replicas, context);
  if ('noReplicaOf' in target) {
    const replicas = replicasOf(target.noReplicaOf);
    return up.filter((node) => !replicas.includes(node)).slice(...only(0));
  }
  if ('coordinatorOf' in target) {
    const coordinator = context.coordinators.get(target.coordinatorOf);
    return up.filter((node) => node === coordinator);
  }
  if ('nodeOf' in target)
    return up.filter((node) => node === context.eventNodes?.get(target.nodeOf));
  if ('introducers' in target) return up.filter((node) => context.introducers.includes(node));
  const [from, to] = target.slots;
  return up.filter((node) => clockwise(from, positionOfNode(node)) <= clockwise(from, to));
}

function only(index: number): [number, number] {
  return [index, index + 1];
}

function clockwise(from: number, to: number): number {
  return (to - from + RING_SIZE) % RING_SIZE;
}

function sample(nodes: readonly Address[], count: number, { stream }: TargetContext): Address[] {
  const left = [...nodes];
  const draws = stream();
  const length = Math.min(count, left.length);
  return Array.from({ length }, () => left.splice(draws.below(left.length), 1)[0]!);
}

function half({ nodes, stream }: TargetContext): Address[] {
  const first = 1 + Math.floor(stream().below(nodes) / 2);
  return Array.from({ length: Math.floor(nodes / 2) }, (_, i) => first + i);
}
