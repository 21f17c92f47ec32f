/** Says what keeps a cluster from being settled. */

import { describeBlocker, formatNodes } from '../../analysis/summary/describe-ring-change';
import type { Application } from '../../application/application';
import { storeMessages } from '../../hash-table/messages/store-messages';
import { atomicMessages } from '../../hash-table/requests/linearizable/messages';
import { ringMessages } from '../../hash-table/ring/consensus/ring-messages';
import { type Address, nodeName, parseAddress } from '../../host/base/address';
import type { Message } from '../../host/base/message';
import { firstIncarnationOfBoot } from '../../membership/core/incarnations';
import type { Node } from '../../node/node';
import { workloadClientsOf } from '../../scenario/model/machines';
import { startingNodes } from '../../scenario/model/scenario';
import { runsOnlyPlugin } from '../../scenario/model/under-test';
import { type NodeParts, partsOf } from './node-parts';
import { describeOperation, type ScriptedOperations } from './operations';
import type { Outages } from './outages';
import type { PluginStoreWork } from './plugin-store-work';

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

/**
 * Yields causes before their effects, and otherwise the cheapest findings first, because a wait asks
 * for only one after each tick.
 * @param isLast see `Outages.recent`
 */
export function* unsettled(
  application: Application,
  operations: ScriptedOperations,
  outages: Outages,
  pluginStore: PluginStoreWork | undefined,
  isLast: boolean,
): Generator<string> {
  const { kernel, scenario, deployment } = application;
  for (const step of operations.inProgress()) yield `${describeOperation(step)} has not ended`;
  for (const address of startingNodes(scenario.cluster))
    if (kernel.bootOf(address) === 0) yield `${nodeName(address)} has not started`;
  const nodes: RunningNode[] = [];
  for (const address of kernel.upNodes()) {
    const name = nodeName(address);
    const parts = partsOf(application, address);
    if (kernel.isPaused(address)) yield `${name} is paused`;
    else if (deployment?.server(address).isStopping === true) yield `${name} is stopping`;
    else if (parts === undefined) yield `${name} has not joined a cluster`;
    else nodes.push({ address, name, ...parts });
  }
  // The view of a plug-in that owns its nodes may be partial by design.
  if (runsOnlyPlugin(scenario.cluster)) return;
  let areViewsRight = nodes.length === kernel.upNodes().length;
  for (const finding of wrongViews(nodes, application)) {
    areViewsRight = false;
    yield finding;
  }
  yield* outages.current();
  for (const each of nodes) {
    const change = each.node?.store && changeOf(each.node, each.address, application);
    if (change !== undefined) yield change;
    if (each.ring?.checksum !== nodes[0]!.ring?.checksum)
      yield `${each.name} and ${nodes[0]!.name} use different rings`;
  }
  for (const node of application.faults.commands.data.repairingNodes())
    yield `${nodeName(node)} has not finished its repair`;
  if (application.faults.commands.bursts?.isRunning === true) yield 'a burst has not finished';
  for (const { why, isUnfinished } of application.idleSteps())
    if (isUnfinished === true) yield `a rolling restart has not finished (${why})`;
  for (const work of workInProgress(nodes, application)) yield* [...busyClients(application), work];
  yield* outages.delayedMessages();
  if (!areViewsRight) return;
  for (const work of pluginStore?.unfinished(application) ?? [])
    yield* [...busyClients(application), work];
  if (!outages.isOfPlugin) yield* oldIncarnations(nodes, application);
  yield* outages.recent(nodes, isLast);
}

function* wrongViews(
  nodes: readonly RunningNode[],
  { kernel, scenario }: Application,
): Generator<string> {
  const up = kernel.upNodes();
  const { introducers } = scenario.cluster.membership;
  // Comparing sizes finds most differences without visiting every pair of nodes.
  const hasWrongSize = ({ view }: RunningNode) => view.size !== up.length;
  const ordered = [...nodes.filter(hasWrongSize), ...nodes.filter((each) => !hasWrongSize(each))];
  for (const { name, view } of ordered) {
    const doubted = up.find((member) => view.stateOf(member) !== 'alive');
    if (doubted !== undefined) {
      const state = view.stateOf(doubted);
      const verb =
        state === undefined ? 'has not heard of' : state === 'removed' ? 'has removed' : 'suspects';
      const cannotJoin =
        state !== 'suspected' &&
        introducers.length > 0 &&
        !introducers.some((each) => kernel.isUp(each));
      const why = cannotJoin ? `; it joins through an introducer, and ${areDown(introducers)}` : '';
      yield `${name} ${verb} ${nodeName(doubted)}, which is up${why}`;
    } else if (view.size > up.length) {
      const gone = [...view.members()].find((member) => !up.includes(member))!;
      yield `${name} has not removed ${nodeName(gone)}, which is down`;
    }
  }
}

/** A node that has restarted gets its keys, and a suspicion ends, only once its peers know of that. */
function* oldIncarnations(
  nodes: readonly RunningNode[],
  { kernel }: Application,
): Generator<string> {
  const isSpreading = nodes.some(({ view }) => view.isSpreading !== false);
  for (const member of nodes) {
    const own = member.view.incarnationOf!(member.address);
    // A node that has restarted keeps announcing that.
    const due = isSpreading
      ? own
      : Math.min(own, firstIncarnationOfBoot(kernel.bootOf(member.address)));
    if (due === 0) continue;
    for (const { name, view } of nodes)
      if (view.incarnationOf!(member.address) < due)
        yield `${name} has not learned that ${member.name} has restarted or rejoined`;
  }
}

/** Returns what keeps a node of the built-in store from serving under its final ring. */
function changeOf(node: Node, address: Address, application: Application): string | undefined {
  const { deployment, kernel } = application;
  const { store, replica, repairs, context, clockGuard } = node.store!;
  const name = nodeName(address);
  const blocked = (what: string, awaited?: readonly Address[]) =>
    [what, ...blockerOf(node, application, awaited)].join(', and ');
  if (replica.recovering) return `${name} is reading its disk`;
  if (store.recovery.isRebuilding)
    return blocked(`${name} is rebuilding its data`, repairs.streams.sources);
  const active = deployment?.server(address).reactor!.active;
  if (active?.identityStore.identity.isMember === false)
    return blocked(`${name} has yet to join the ring`);
  if (node.ring!.hasRequests === true || node.ring!.isOutdated)
    return blocked(`${name} is deciding on a ring change`);
  if (
    !node.ring!.hasVotes &&
    node.ring!.current.hasOwner(address) &&
    hasMajority(node, application)
  )
    return `${name} has yet to recover its vote on ring changes`;
  const { movement } = node.ring!.status();
  if (movement !== undefined) {
    const verb = movement.change === 'comes' ? 'joining' : 'leaving';
    const awaited = movement.awaited.map((each) => parseAddress(each)!);
    return blocked(`${movement.member} has not finished ${verb} the ring`, awaited);
  }
  if (repairs.streams.size > 0)
    return blocked(`${name} is streaming keys`, repairs.streams.sources);
  const stranger = kernel
    .upNodes()
    .find((peer) => peer !== address && !context.peers.isConnected(peer));
  if (stranger !== undefined) return `${name} is not connected to ${nodeName(stranger)}`;
  if (context.options.atomic === true && !store.isAtomic)
    return blocked(`${name} has not enabled consensus`);
  if (clockGuard?.currentState() === 'unchecked')
    return blocked(`${name} has not checked its clock`);
  return undefined;
}

function hasMajority({ ring }: Node, application: Application): boolean {
  const { owners } = ring!.current;
  const voters = owners.filter(
    ({ address }) => partsOf(application, address)?.node?.ring?.hasVotes,
  );
  return 2 * voters.length > owners.length;
}

/** A change needs the nodes that it waits for, and a majority of the owners. */
function blockerOf(
  node: Node,
  application: Application,
  awaited: readonly Address[] = [],
): string[] {
  const isDown = (each: Address) => !application.kernel.isUp(each);
  if (awaited.some(isDown)) return [areDown([...new Set(awaited)].filter(isDown))];
  const owners = node.ring!.current.owners.map(({ address }) => address);
  if (owners.some(isDown)) return [areDown(owners.filter(isDown))];
  const nodes = owners.filter((each) => partsOf(application, each)?.node?.ring?.hasVotes === false);
  return nodes.length === 0 || 2 * nodes.length < owners.length
    ? []
    : [describeBlocker({ cause: 'votesLost', nodes })];
}

/** Work that waits for a node that is down does not count. */
function* workInProgress(
  nodes: readonly RunningNode[],
  application: Application,
): Generator<string> {
  for (const { name, node } of nodes) {
    if (node?.store === undefined) continue;
    const { replica, repairs, isCoordinating, calls } = node.store;
    // A write that has its quorum still stores hints when it ends.
    if (isCoordinating || calls.size > 0) yield `${name} is coordinating an operation`;
    if (replica.isWriting) yield `${name} is writing to its disk`;
    if (repairs.stabilizer.isReviewing || repairs.offers.isAwaitingLiveOwner)
      yield `${name} is copying keys to other replicas`;
    if (repairs.hints?.hasHintsForLiveNode === true) yield `${name} has hints to deliver`;
  }
  yield* workInTransit(application);
}

/** Clients prevent settling only if they leave no pause between their operations. */
function busyClients({ scenario, now }: Application): string[] {
  const clients = workloadClientsOf(scenario);
  if (clients === undefined || now < clients.firstTick || now > clients.lastTick) return [];
  return ["the workload's clients keep sending operations; end them with `workload.to`"];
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

function areDown(nodes: readonly Address[]): string {
  return `${formatNodes(nodes)} ${nodes.length === 1 ? 'is' : 'are'} down`;
}
