/** Says what keeps a cluster from being settled. */

import type { Application } from '../../application/application';
import { storeMessages } from '../../hash-table/messages/store-messages';
import { atomicMessages } from '../../hash-table/requests/linearizable/messages';
import { ringMessages } from '../../hash-table/ring/consensus/ring-messages';
import { type Address, nodeName } from '../../host/base/address';
import type { Message } from '../../host/base/message';
import type { Node } from '../../node/node';
import { startingNodes } from '../../scenario/model/scenario';
import { runsOnlyPlugin } from '../../scenario/model/under-test';
import { type NodeParts, partsOf } from './node-parts';
import { describeOperation, type ScriptedOperations } from './operations';

/** The messages of operations, repairs and ring changes. Nodes send `ringHealth` even when idle. */
const WORK = new Set(
  [storeMessages, atomicMessages, ringMessages]
    .flatMap((catalog) => catalog.kinds().map(({ name }) => name))
    .filter((name) => name !== 'ringHealth'),
);

interface RunningNode extends NodeParts {
  readonly address: Address;
  readonly name: string;
}

/** Yields the cheapest findings first, because a wait asks for only one after each tick. */
export function* unsettled(
  application: Application,
  operations: ScriptedOperations,
): Generator<string> {
  const { kernel, scenario } = application;
  for (const step of operations.inProgress()) yield `${describeOperation(step)} has not ended`;
  for (const address of startingNodes(scenario.cluster))
    if (kernel.bootOf(address) === 0) yield `${nodeName(address)} has not started`;
  const nodes: RunningNode[] = [];
  for (const address of kernel.upNodes()) {
    const [name, parts] = [nodeName(address), partsOf(application, address)];
    if (kernel.isPaused(address)) yield `${name} is paused`;
    else if (parts === undefined) yield `${name} has not joined a cluster`;
    else nodes.push({ address, name, ...parts });
  }
  // The view of a plug-in that owns its nodes may be partial by design.
  if (runsOnlyPlugin(scenario.cluster)) return;
  yield* wrongViews(nodes, kernel.upNodes());
  for (const each of nodes) {
    const work = each.node && workOf(each.node, each.address, application);
    if (work !== undefined) yield `${each.name} ${work}`;
    if (each.ring?.checksum !== nodes[0]!.ring?.checksum)
      yield `${each.name} and ${nodes[0]!.name} use different rings`;
  }
  yield* workInTransit(application);
  for (const node of application.faults.data.repairingNodes())
    yield `${nodeName(node)} has not finished its repair`;
  yield* partitions(application);
  for (const { why, isUnfinished } of application.idleSteps())
    if (isUnfinished === true) yield `a rolling restart has not finished (${why})`;
}

function* wrongViews(nodes: readonly RunningNode[], up: readonly Address[]): Generator<string> {
  // Comparing sizes finds most differences without visiting every pair of nodes.
  const hasWrongSize = ({ view }: RunningNode) => view.size !== up.length;
  const ordered = [...nodes.filter(hasWrongSize), ...nodes.filter((each) => !hasWrongSize(each))];
  for (const { name, view } of ordered) {
    const doubted = up.find((member) => view.stateOf(member) !== 'alive');
    if (doubted !== undefined) {
      const state = view.stateOf(doubted);
      const verb =
        state === undefined ? 'has not heard of' : state === 'removed' ? 'has removed' : 'suspects';
      yield `${name} ${verb} ${nodeName(doubted)}, which is up`;
    } else if (view.size > up.length) {
      const gone = [...view.members()].find((member) => !up.includes(member))!;
      yield `${name} has not removed ${nodeName(gone)}, which is down`;
    }
  }
}

/** Work that waits for a node that is down does not count. */
function workOf(
  node: Node,
  address: Address,
  { deployment, kernel }: Application,
): string | undefined {
  if (node.store === undefined) return undefined;
  const { store, replica, repairs, context, clockGuard } = node.store;
  if (replica.recovering) return 'is reading its disk';
  if (store.recovery.isRebuilding) return 'is rebuilding its data';
  const active = deployment?.server(address).reactor!.active;
  if (active?.identityStore.identity.isMember === false) return 'has yet to join the ring';
  if (node.ring!.hasRequests === true || node.ring!.isOutdated)
    return 'is deciding on a ring change';
  const { movement } = node.ring!.status();
  if (movement !== undefined)
    return `waits for ${movement.member} to ${movement.change === 'comes' ? 'join' : 'leave'} the ring`;
  const stranger = kernel
    .upNodes()
    .find((peer) => peer !== address && !context.peers.isConnected(peer));
  if (stranger !== undefined) return `is not connected to ${nodeName(stranger)}`;
  if (context.options.atomic === true && !store.isAtomic) return 'has not enabled consensus';
  if (clockGuard?.currentState() === 'unchecked') return 'has not checked its clock';
  // A write that has its quorum still stores hints when it ends.
  if (node.store.isCoordinating || node.store.calls.size > 0) return 'is coordinating an operation';
  if (replica.isWriting) return 'is writing to its disk';
  if (repairs.streams.size > 0) return 'is streaming keys';
  if (repairs.stabilizer.isReviewing || repairs.offers.isAwaitingLiveOwner)
    return 'is copying keys to other replicas';
  return repairs.hints?.hasHintsForLiveNode === true ? 'has hints to deliver' : undefined;
}

/** Views still agree just after a partition has begun, but they will not for long. */
function* partitions({ kernel }: Application): Generator<string> {
  const [first, ...others] = kernel.upNodes();
  if (first === undefined) return;
  for (const isOutbound of [true, false]) {
    const reached = [first];
    const unreached = new Set(others);
    // The loop also visits the nodes that it appends.
    for (const node of reached)
      for (const other of unreached) {
        if (isOutbound ? kernel.net.isBlocked(node, other) : kernel.net.isBlocked(other, node))
          continue;
        unreached.delete(other);
        reached.push(other);
      }
    for (const other of unreached) {
      const [from, to] = (isOutbound ? [first, other] : [other, first]).map(nodeName);
      yield `no message can get from ${from!} to ${to!}`;
    }
  }
}

function* workInTransit({ kernel }: Application): Generator<string> {
  const found: string[] = [];
  kernel.net.forEachUndelivered((from, to, content) => {
    const { kind } = content as Message;
    if (WORK.has(kind) && kernel.isUp(to))
      found.push(`a ${kind} message from ${nodeName(from)} to ${nodeName(to)} is on its way`);
  });
  yield* found;
  for (const node of kernel.upNodes())
    if ((kernel.cpuOf(node)?.length ?? 0) > 0) yield `${nodeName(node)} has messages in its queue`;
}
