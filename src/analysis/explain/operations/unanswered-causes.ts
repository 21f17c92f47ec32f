/** Decides why an operation was not answered, from what happened to its nodes while it ran. */

import type { Reason, ReplicaReply, RequestId } from '../../../hash-table/messages/store-messages';
import { requestKey, type RequestKey } from '../../../history/request-key';
import { type Address, isClient } from '../../../host/base/address';
import type { EventName, EventView } from '../../../host/base/events';
import { addressesOf, ringPlan, type Scenario } from '../../../scenario/model/scenario';
import { NodeConditions } from '../../state/node-conditions';
import { ReplicaPlacement } from '../../state/replica-placement';
import { type Delay, type Delays, describeDelay } from '../overload/delays';
import { LONG_SHARE, timeoutOf } from '../overload/queue-waits';
import { durationOf } from '../times';

export interface Cause {
  /** A column heading. */
  readonly name: string;
  readonly text: string;
  /** The nodes that were down, or at the ends of the faulty links. */
  readonly nodes: readonly Address[];
  /** The delay that the text states, if any. */
  readonly ticks?: number;
}

/** An operation in progress. */
export interface OpenOperation {
  readonly start: number;
  /** ID of the event that began the operation. */
  readonly event: number;
  readonly key: string;
  readonly quorum: number;
  /** The client, or the node to which the scenario submitted the operation. */
  readonly origin: Address;
  /** The node that the client asked last. */
  contact: Address | undefined;
  coordinator: Address | undefined;
  /** The nodes to which that coordinator sent the operation. */
  asked: Address[];
  /** Why each replica that refused the latest attempt of a write did so. Undefined for a read. */
  readonly refusals: Map<Address, Reason> | undefined;
}

/** Reasons that only report a timeout, and so say nothing about its cause. */
const TIMEOUTS: readonly Reason[] = ['', 'no quorum', 'canceled'];
const REFUSALS: Partial<Record<Reason, string>> = {
  full: 'disk full',
  'wrong epoch': 'outdated ring',
  stale: 'outdated version',
};

export class UnansweredCauses {
  readonly kinds: readonly EventName[];
  private readonly conditions: NodeConditions;
  private readonly open = new Map<RequestKey, OpenOperation>();
  /** When each running node last started or resumed. */
  private readonly upSince = new Map<Address, number>();
  /** When each link last failed to carry a message, by the kind of failure and the link's ends. */
  private readonly failedAt = new Map<string, number>();
  /** Undefined unless all coordinators use the same replicas for a key, whether or not they are up. */
  private readonly placement: ReplicaPlacement | undefined;
  private readonly cluster: Scenario['cluster'];

  constructor(
    private readonly scenario: Scenario,
    private readonly delays: Delays,
  ) {
    const { cluster } = scenario;
    this.cluster = cluster;
    const { store, customStore, ring } = cluster;
    this.conditions = new NodeConditions(cluster);
    this.kinds = [
      ...this.conditions.kinds,
      ...delays.kinds,
      'asked',
      'invoked',
      'sent',
      'lost',
      'dropped',
      'ringChanged',
    ];
    if (store && !customStore && ring.policy !== 'auto' && store.quorum !== 'sloppy')
      this.placement = new ReplicaPlacement(store.replicas, ringPlan(cluster));
  }

  on(event: EventView): void {
    const { kind, node, time } = event;
    this.conditions.on(event);
    this.delays.on(event);
    if (kind === 'started' || kind === 'resumed') this.upSince.set(node, time);
    else if (kind === 'crashed' || kind === 'stopped' || kind === 'paused')
      this.upSince.delete(node);
    else if (kind === 'ringChanged') this.placement?.onRingChanged(event.data);
    else if (kind === 'asked' || kind === 'invoked') this.onBegin(event);
    else if (kind === 'sent') this.onSent(event);
    else if (kind === 'lost' || (kind === 'dropped' && event.reason !== 'nobody there')) {
      const failure = kind === 'dropped' && event.reason === 'cut' ? 'cut' : 'lost';
      this.failedAt.set(`${failure} ${node} ${event.to}`, time);
    }
  }

  /** Returns an operation that has just ended, and forgets it. */
  take(id: RequestKey): OpenOperation {
    const operation = this.open.get(id)!;
    this.open.delete(id);
    return operation;
  }

  /**
   * Returns the first cause that applies to an operation that has just ended. A missing quorum
   * comes first, because no choice of the client would have helped.
   */
  causeOf(operation: OpenOperation, reported: Reason): Cause {
    const { start, origin, contact = origin, coordinator = contact } = operation;
    const wasDown = (node: Address) =>
      !isClient(node) && (this.upSince.get(node) ?? Infinity) > start;
    const wasAbsent = (node: Address) => wasDown(node) || this.wasRecovering(node, operation);
    const replicas = this.placement?.replicasOf(operation.key) ?? operation.asked;
    const down = replicas.filter(wasAbsent);
    if (
      down.length > 0 &&
      replicas.length - down.length < Math.min(operation.quorum, replicas.length)
    )
      return {
        name: 'no quorum',
        text: 'too many replicas of the key were down or recovering',
        nodes: down,
      };
    // A coordinator also reports `no quorum` if refusals left too few replicas.
    const refusals = [...(operation.refusals?.values() ?? [])];
    const isRefused =
      TIMEOUTS.includes(reported) &&
      !wasDown(coordinator) &&
      replicas.length - refusals.length < operation.quorum;
    const reason = isRefused ? (refusals[0] ?? reported) : reported;
    if (!TIMEOUTS.includes(reason))
      return {
        name: REFUSALS[reason] ?? reason,
        text: 'the store refused the operation',
        nodes: [],
      };
    const { customStore, store } = this.cluster;
    // With vector clocks, a write can time out before it is sent to its replicas.
    const sendsAtOnce = !customStore && (store?.clock !== 'vector' || !operation.refusals);
    if (reason === 'no quorum' && replicas.length === 0 && sendsAtOnce)
      return {
        name: 'small ring',
        text: "the coordinator's ring had too few nodes for a quorum",
        nodes: [coordinator],
      };
    if (wasDown(contact))
      return {
        name: 'dead node',
        text: 'the client chose a node that was down or went down',
        nodes: [contact],
      };
    const peers = this.cluster.customStore ? addressesOf(this.cluster) : replicas;
    const links = [
      [origin, contact] as const,
      ...[contact, ...peers].map((peer) => [coordinator, peer] as const),
    ];
    const [cut, lost] = [this.endsOf('cut', links, start), this.endsOf('lost', links, start)];
    if (cut.length > 0)
      return {
        name: 'partition',
        text: 'a link to the coordinator or a replica was cut',
        nodes: cut,
      };
    const delay = this.delays.longest(
      links.filter((ends) => !ends.some(wasAbsent)),
      start,
    );
    const timeout = timeoutOf(this.scenario);
    if (delay && delay.ticks >= timeout) return this.causeOfDelay(delay);
    if (lost.length > 0)
      return {
        name: 'loss',
        text: 'a link to the coordinator or a replica lost messages',
        nodes: lost,
      };
    const absent = [coordinator, ...peers].filter(wasAbsent);
    if (absent.length > 0)
      return {
        name: 'failover',
        text: 'it timed out while other nodes were down or recovering',
        nodes: absent,
      };
    if (delay && delay.ticks >= LONG_SHARE * timeout) return this.causeOfDelay(delay);
    return {
      name: 'timeout',
      text: 'it timed out, although its nodes were up and connected',
      nodes: [],
    };
  }

  private causeOfDelay(delay: Delay): Cause {
    const { scenario } = this;
    const timeout = `the timeout is ${durationOf(timeoutOf(scenario), scenario)}, and `;
    return {
      ...delay,
      text: (delay.ticks < Infinity ? timeout : '') + describeDelay(delay, scenario),
    };
  }

  /** Whether a node had restarted, and was not ready to serve when the operation began. */
  private wasRecovering(node: Address, { event }: OpenOperation): boolean {
    const { conditions } = this;
    return conditions.of(node, event).length > 0 && conditions.lifecycles.of(node).length > 1;
  }

  /** Returns the hosts at the ends of those links that have failed since a tick. */
  private endsOf(
    failure: 'cut' | 'lost',
    links: readonly (readonly [Address, Address])[],
    since: number,
  ): Address[] {
    const hasFailed = (from: Address, to: Address) =>
      (this.failedAt.get(`${failure} ${from} ${to}`) ?? -1) >= since;
    return links.filter(([a, b]) => hasFailed(a, b) || hasFailed(b, a)).flat();
  }

  private onBegin({ id: event, kind, node, time, data }: EventView<'asked' | 'invoked'>): void {
    const id = requestKey(data);
    if (kind === 'asked' || data.client <= 0) {
      const { readQuorum = 0, writeQuorum = 0 } = this.cluster.store ?? {};
      const usual = data.operation === 'read' ? readQuorum : writeQuorum;
      const { quorum = 0 } = data.options ?? {};
      this.open.set(id, {
        start: time,
        event,
        key: data.key,
        quorum: quorum === 0 ? usual : quorum,
        origin: node,
        contact: undefined,
        coordinator: undefined,
        asked: [],
        refusals: data.operation === 'read' ? undefined : new Map(),
      });
    }
    const operation = this.open.get(id);
    if (kind !== 'invoked' || operation === undefined) return;
    [operation.coordinator, operation.asked] = [node, []];
    operation.refusals?.clear();
  }

  private onSent({ node, to, data }: EventView<'sent'>): void {
    if (data === undefined || !('client' in data && 'request' in data)) return;
    const operation = this.open.get(requestKey(data as RequestId));
    if (operation === undefined) return;
    if (data.kind === 'replicaRequest') {
      if (node === operation.coordinator && !operation.asked.includes(to)) operation.asked.push(to);
    } else if (data.kind === 'replicaReply') {
      const { ok, reason } = data as ReplicaReply;
      if (!ok) operation.refusals?.set(node, reason);
    } else if (node === operation.origin && isClient(node)) operation.contact = to;
  }
}
