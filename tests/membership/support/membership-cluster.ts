/** Simulated nodes that run only a membership protocol. */

import type { Address } from '../../../src/host/base/address';
import type { Host, Reactor } from '../../../src/host/host';
import type { Membership, MembershipListener } from '../../../src/membership/core/membership';
import { membershipEvents } from '../../../src/membership/core/membership-events';
import type { Catalog } from '../../../src/host/base/message';
import type { NetworkOptions } from '../../../src/simulation/network/emulnet';
import { ClusterWithViews } from '../../host/support/kernel-cluster';
import { eventNamesOf } from '../../../src/host/base/events';

export interface Recorded {
  readonly time: number;
  readonly node: Address;
  readonly kind: string;
  readonly member: Address;
  readonly incarnation: number;
}

export interface MembershipClusterOptions {
  readonly messages: Catalog;
  readonly create: (host: Host, listener: MembershipListener) => Membership;
  readonly nodes: number;
  readonly seed?: string;
  readonly network?: Partial<NetworkOptions> | undefined;
}

export class MembershipCluster extends ClusterWithViews {
  readonly events: Recorded[] = [];
  /** Each node's listener notifications, across all its boots. */
  readonly notifications: string[][];
  private readonly memberships = new Map<Address, Membership>();

  constructor({ messages, create, ...options }: MembershipClusterOptions) {
    const reactor = {
      messages,
      events: membershipEvents,
      create: (host: Host) => {
        const membership = create(host, listenerOf(this.notifications[host.self]!));
        this.memberships.set(host.self, membership);
        return reactorOf(membership);
      },
    };
    super({ ...options, reactor });
    this.notifications = Array.from({ length: options.nodes + 1 }, () => []);
    this.simulation.subscribe({
      kinds: eventNamesOf(membershipEvents),
      on: ({ time, node, kind, data }) => {
        const { member = 0, incarnation = 0 } = data as Partial<Recorded>;
        this.events.push({ time, node, kind, member, incarnation });
      },
    });
  }

  /** Starts nodes 1 to `last`, `apart` ticks apart. */
  startInTurn(last: Address, apart = 0): this {
    for (let node = 1; node <= last; node++) this.start(node).run(apart);
    return this;
  }

  view(node: Address): Address[] {
    return [...this.memberships.get(node)!.view.members()].sort((a, b) => a - b);
  }

  /** Returns the events of one kind, optionally only those about a member or from a tick on. */
  recorded(
    kind: string,
    { member, since = 0 }: { member?: Address; since?: number } = {},
  ): Recorded[] {
    return this.events.filter(
      (event) =>
        event.kind === kind && event.time >= since && event.member === (member ?? event.member),
    );
  }
}

function listenerOf(notifications: string[]): MembershipListener {
  const notify = (what: string) => (member: number, incarnation?: number) => {
    notifications.push(
      [what, `n${member}`, incarnation].filter((part) => part !== undefined).join(' '),
    );
  };
  return {
    joined: notify('joined'),
    returned: notify('returned'),
    suspected: notify('suspected'),
    aliveAgain: notify('aliveAgain'),
    removed: notify('removed'),
    left: notify('left'),
  };
}

function reactorOf(membership: Membership): Reactor {
  return {
    start: () => {
      membership.start();
    },
    leave: () => {
      membership.leave();
    },
    onMessage: (from, message) => membership.onMessage(from, message),
    onTimer: (kind, data) => {
      membership.onTimer(kind, data);
    },
    onDisk: () => undefined,
    onCommand: () => undefined,
    inspect: () => membership.inspect(),
  };
}
