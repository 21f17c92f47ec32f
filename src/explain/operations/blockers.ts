/**
 * Finds what kept an operation from being answered: which of its own messages were lost or waited,
 * and which nodes had received one and not replied.
 */

import type { RequestId } from '../../hash-table/messages/store-messages';
import type { SimulationEvent } from '../../history/event';
import { requestKey } from '../../history/request-key';
import { type Address, isClient, parseAddress } from '../../host/base/address';
import type { EventName, EventView } from '../../host/base/events';
import { CONNECTION_CLOSED } from '../../node/client/retry-loop';
import { ringPlan, type Scenario } from '../../scenario/model/scenario';
import { stateAfter } from '../../analysis/state/lifecycles';
import { NodeConditions } from '../../analysis/state/node-conditions';
import { ReplicaPlacement } from '../../analysis/state/replica-placement';
import { causeOf, delaysOf, lossOf, type Obstacle, totalsOf } from '../network/obstacles';
import { LONG_SHARE, timeoutOf } from '../network/timeouts';
import { isReply } from '../trace/message-references';
import type { TrackedMessage } from '../trace/message-tracker';
import {
  isOnRoute,
  isRoundRequest,
  type OpenOperation,
  OperationMessages,
} from './operation-messages';

export interface Blocker extends Omit<Obstacle, 'place'> {
  readonly place: Obstacle['place'] | 'absent' | 'recovering' | 'stopping';
  /** The replica or coordinator whose reply was missing. */
  readonly node: Address;
  /** The message that met the obstacle, or whose handling did. */
  readonly message?: TrackedMessage | undefined;
  /** The longest wait of one message, or the longest latency of one disk operation. */
  readonly singleTicks?: number;
  /** The crashes, stops or pauses behind an absent or recovering node. */
  readonly outages?: readonly SimulationEvent[];
}

export interface Blockage {
  /** What kept replicas from replying to the coordinator. */
  readonly replicas: readonly Blocker[];
  /** How many more replies the quorum needed from those replicas; 0 or less if it did without them. */
  readonly missing: number;
  /** Whether any message was addressed to a replica. */
  readonly hasAsked: boolean;
  /** What kept the request from a coordinator, or its response from the client. */
  readonly route: readonly Blocker[];
  /** Whether the client gave up because its connection closed, and so before its timeout. */
  readonly isClosed: boolean;
}

type QuorumBlockage = Omit<Blockage, 'route' | 'isClosed'>;

/** Nothing waits for these. */
const NOTICE_TYPES = ['keyCancel', 'keyLearn', 'keyBusy'];

export class Blockers {
  readonly kinds: readonly EventName[];
  readonly operations: OperationMessages;
  private readonly conditions: NodeConditions;
  /** Each attempt is judged when it ends, because its late replies may arrive before the next one does. */
  private readonly attempts = new WeakMap<OpenOperation, QuorumBlockage>();
  /** Undefined unless all coordinators use the same replicas for a key, whether or not they are up. */
  private readonly placement: ReplicaPlacement | undefined;
  private readonly longTicks: number;
  private readonly sigterms: EventView<'changed'>[] = [];
  private lastClose: number | undefined;
  private isClosed = false;
  private now = 0;

  constructor(
    private readonly scenario: Scenario,
    only?: RequestId & { readonly key: string },
  ) {
    const { cluster } = scenario;
    const { store, customStore, ring } = cluster;
    this.operations = new OperationMessages(cluster, only);
    this.conditions = new NodeConditions(cluster);
    this.longTicks = LONG_SHARE * timeoutOf(scenario);
    this.kinds = [...this.conditions.kinds, ...this.operations.kinds, 'ringChanged', 'completed'];
    if (store && !customStore && ring.policy !== 'auto' && store.quorum !== 'sloppy')
      this.placement = new ReplicaPlacement(store.replicas, ringPlan(cluster));
  }

  on(event: EventView): void {
    this.now = event.time;
    this.conditions.on(event);
    if (event.data === CONNECTION_CLOSED) this.lastClose = event.id;
    this.isClosed = event.kind === 'answered' && event.cause === this.lastClose;
    if (event.kind === 'changed' && event.data.fault === 'stop') this.sigterms.push(event.copy());
    if (event.kind === 'ringChanged') this.placement?.onRingChanged(event.data);
    if (event.kind === 'invoked' || (event.kind === 'completed' && event.data.outcome !== 'ok')) {
      const operation = this.operations.open.get(requestKey(event.data));
      if (operation?.coordinator !== undefined)
        this.attempts.set(operation, this.worstOf(operation));
    }
    this.operations.on(event);
  }

  /** Returns what has blocked an operation until now. */
  of(operation: OpenOperation): Blockage {
    const { origin, start } = operation;
    const route = [...this.branchesOf(operation, true)].flatMap(([node, copies]) =>
      this.ofBranch(node, copies, true),
    );
    return {
      ...this.worstOf(operation),
      isClosed: this.isClosed,
      route: isClient(origin)
        ? route
        : [...this.outageOf(origin, operation.event, start), ...route],
    };
  }

  /** Returns the latest attempt that lacked a quorum, or else the one that came closest to that. */
  private worstOf(operation: OpenOperation): QuorumBlockage {
    const earlier = this.attempts.get(operation);
    const latest = this.ofReplicas(operation);
    return earlier === undefined || latest.missing >= Math.min(1, earlier.missing)
      ? latest
      : earlier;
  }

  private ofReplicas(operation: OpenOperation): QuorumBlockage {
    const { key, quorum, event } = operation;
    const branches = this.branchesOf(operation, false);
    const placed = this.placement?.replicasOf(key) ?? [];
    // A coordinator need not write to a replica that it knows to be unavailable.
    const unasked = placed.filter((node) => !branches.has(node));
    const replicas = [
      ...[...branches].flatMap(([node, copies]) => this.ofBranch(node, copies, false)),
      ...unasked.flatMap((node) => [
        ...this.stateOf(node, event),
        ...this.ofLocalWrite(node, operation),
      ]),
    ];
    const spare = Math.max(0, (this.scenario.cluster.store?.replicas ?? 0) - quorum);
    return {
      replicas,
      missing: new Set(replicas.map(({ node }) => node)).size - spare,
      hasAsked: branches.size > 0,
    };
  }

  /** A coordinator of consensus writes to its own replica without a message. */
  private ofLocalWrite(node: Address, operation: OpenOperation): Blocker[] {
    const messages = this.operations.of(operation).flat();
    const isWriting = operation.refusals ?? messages.some(({ type }) => isRoundRequest(type));
    const message = messages.find(
      ({ to, fate }) => fate === 'arrived' && parseAddress(to) === node,
    );
    if (!isWriting || !message?.transit?.diskWaits(this.now - 1, this.now).length) return [];
    return diskWaitsOf(node, message, this.now).filter(({ ticks }) => ticks >= this.longTicks);
  }

  /** Groups the messages of the route, or the others, by the node whose reply they ask for or carry. */
  private branchesOf(operation: OpenOperation, isRoute: boolean) {
    const { coordinator } = operation;
    const branches = new Map<Address, TrackedMessage[][]>();
    for (const copies of this.operations.of(operation)) {
      const { type } = copies[0]!;
      const from = parseAddress(copies[0]!.from)!;
      const to = parseAddress(copies[0]!.to)!;
      if (NOTICE_TYPES.includes(type) || isOnRoute(copies[0]!, operation) !== isRoute) continue;
      const isToCoordinator = this.scenario.cluster.customStore && !isRoute && to === coordinator;
      const node = isReply(type) || isToCoordinator ? from : to;
      branches.set(node, [...(branches.get(node) ?? []), copies]);
    }
    return branches;
  }

  private ofBranch(node: Address, copies: TrackedMessage[][], isRoute: boolean): Blocker[] {
    const messages = copies.map((each) => each.find(({ fate }) => fate === 'arrived') ?? each[0]!);
    const isRequest = ({ to, type }: TrackedMessage) => parseAddress(to) === node && !isReply(type);
    const received = messages.filter((each) => each.fate === 'arrived' && isRequest(each));
    const { customStore } = this.scenario.cluster;
    // A plug-in may pass a request on instead of replying. A node's own requests are no replies.
    const replyTo = (request: TrackedMessage) =>
      copies
        .flat()
        .find(
          ({ id, from, to, type }) =>
            id > request.fateId &&
            from === request.to &&
            (customStore ?? (to === request.from && isReply(type))),
        );
    const unanswered = received.filter((request) => replyTo(request) === undefined);
    const undelivered = messages.filter(({ fate }) => fate !== 'arrived');
    // A replica that has replied is no obstacle, but the time on the route is gone in any case.
    if (!isRoute && unanswered.length + undelivered.length === 0) return [];
    const hasDisk = !isRoute || customStore !== undefined;
    const waits = [
      ...messages.flatMap((message) =>
        delaysOf(message, this.now).map((delay) => ({
          ...delay,
          node,
          message,
          singleTicks: delay.ticks,
        })),
      ),
      ...(hasDisk ? received : []).flatMap((request) =>
        diskWaitsOf(node, request, replyTo(request)?.sentAt ?? this.now),
      ),
    ];
    // A lost copy matters until another one has arrived.
    const losses = copies
      .filter((each) => each.every(({ fate }) => fate !== 'arrived'))
      .flat()
      .flatMap((message) => {
        const loss = lossOf(message);
        return loss === undefined ? [] : { ...loss, node, message };
      });
    return [
      ...losses,
      // A request that the network lost would not have reached a node that is down either.
      ...(losses.some((loss) => loss.place !== 'nobody there' && isRequest(loss.message))
        ? this.outageOf(node, losses[0]!.message.id)
        : []),
      ...unanswered
        .slice(-1)
        .flatMap((request) =>
          isRoute ? this.ofCoordinator(node, request) : this.stateOf(node, request.fateId, request),
        ),
      ...sumByCause(waits).filter(({ ticks }) => ticks >= this.longTicks),
    ];
  }

  /** Returns what has kept a node from coordinating a request that it received. */
  private ofCoordinator(node: Address, message: TrackedMessage): Blocker[] {
    const { fateId, fateAt, from } = message;
    const boot = this.conditions.lifecycles
      .of(node)
      .findLast((each) => each.kind === 'started' && each.id < fateId);
    const sigterm = this.sigterms.find((each) => each.node === node && each.id > (boot?.id ?? 0));
    const blocker = { node, message, steps: [], ticks: Infinity };
    // A node that drains still serves its peers.
    if (sigterm && sigterm.id < fateId && isClient(parseAddress(from)!))
      return [{ ...blocker, place: 'stopping', steps: [sigterm.data.step] }];
    // A node coordinates requests while it rebuilds its own data.
    if (this.conditions.of(node, fateId).every(({ kind }) => kind === 'rebuilding'))
      return this.outageOf(node, fateId, fateAt);
    const state = this.stateOf(node, fateId, message);
    return state.length > 0 ? state : [{ ...blocker, place: 'recovering' }];
  }

  /** Returns what has kept a replica from serving since an event. */
  private stateOf(node: Address, event: number, message?: TrackedMessage): Blocker[] {
    const { conditions } = this;
    const outage = this.outageOf(node, event, message?.fateAt);
    const earlier = conditions.lifecycles.of(node).filter(({ id }) => id < event);
    const outages = earlier.filter((each) => stateAfter(each) === 'down');
    if (outage.length > 0 || outages.length === 0 || conditions.of(node, event).length === 0)
      return outage;
    return [{ place: 'recovering', node, steps: [], ticks: Infinity, outages, message }];
  }

  /**
   * Returns the crash or stop that ended a node's work on an event, or the pause that still delays it.
   * @param time the tick of the event, if the node handled it
   */
  private outageOf(node: Address, event: number, time?: number): Blocker[] {
    const all = this.conditions.lifecycles.of(node);
    const since = all.slice(
      Math.max(
        0,
        all.findLastIndex(({ id }) => id < event),
      ),
    );
    const last = all.at(-1);
    const isPaused = last?.kind === 'paused' && this.now - last.time >= this.longTicks;
    const exit = since.find((each) => stateAfter(each) === 'down');
    // A node that was never asked is an obstacle only while it stays down.
    const isLasting = time !== undefined || (last !== undefined && stateAfter(last) === 'down');
    const outage = (isLasting ? exit : undefined) ?? (isPaused ? last : undefined);
    return outage ? [{ place: 'absent', node, steps: [], ticks: Infinity, outages: [outage] }] : [];
  }
}

function diskWaitsOf(node: Address, message: TrackedMessage, until: number): Blocker[] {
  const waits = message.transit?.diskWaits(message.fateAt, until) ?? [];
  const singleTicks = waits.reduce((most, each) => Math.max(most, each.operationTicks!), 0);
  return totalsOf(waits).map((total) => ({ ...total, node, message, singleTicks }));
}

/** Adds up the waits that have the same cause. The longest of them supplies the message. */
function sumByCause(waits: Blocker[]): Blocker[] {
  const sums = new Map<string, Blocker>();
  for (const wait of waits.sort((a, b) => b.ticks - a.ticks)) {
    const sum = sums.get(causeOf(wait));
    sums.set(causeOf(wait), sum ? { ...sum, ticks: sum.ticks + wait.ticks } : wait);
  }
  return [...sums.values()];
}
