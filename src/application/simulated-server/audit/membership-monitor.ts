/** The invariants of SWIM and Lifeguard. */

import type { Address } from '../../../host/base/address';
import type { Audit } from '../../../host/base/audit';
import type { Swim } from '../../../membership/swim/swim';
import { ALIVE, SUSPECT, UNKNOWN, updateOf } from '../../../membership/swim/table/members';
import {
  type Update,
  UPDATE_WORDS,
  updateAt,
  type Updates,
} from '../../../membership/swim/table/updates';
import type { Node } from '../../../node/node';
import type { Monitor } from './monitor';

export class MembershipMonitor implements Monitor {
  /** The latest state of each member that this monitor has seen. */
  private readonly known = new Map<Address, Update>();
  private readonly suspectedAt = new Map<Address, number>();
  /** The changes that no message has carried yet. */
  private readonly unsent = new Map<Address, Update>();
  /** The highest incarnation at which a peer has called this node suspected or dead. */
  private accusedAt = -1;

  /** @param deaths shared by all nodes; see `Auditor` */
  constructor(
    private readonly audit: Audit,
    private readonly node: Node,
    private readonly swim: Swim,
    private readonly deaths: Set<string>,
  ) {}

  readonly events: Monitor['events'] = {
    joined: this.onChanged.bind(this),
    returned: this.onChanged.bind(this),
    aliveAgain: this.onChanged.bind(this),
    left: this.onChanged.bind(this),
    suspected: (event) => {
      this.onChanged(event);
      this.suspectedAt.set(event.member, this.swim.host.monotonicNow());
    },
    removed: (event) => {
      this.onDeath(this.onChanged(event));
    },
  };

  readonly received = onGossip(({ member, state, incarnation }) => {
    if (member === this.swim.host.self && state !== ALIVE)
      this.accusedAt = Math.max(this.accusedAt, incarnation);
  });

  readonly sent = onGossip((update) => {
    const change = this.unsent.get(update.member);
    if (change !== undefined && overrides(update, change)) this.unsent.delete(update.member);
  });

  check(): void {
    const { audit, swim } = this;
    const { members, options, selfIndex } = swim;
    const { probeIntervalTicks, suspicionMult, suspicionMaxTimeoutMult } = options;
    // The number of digits bounds the logarithm by which the timeout grows.
    const longestTicks =
      suspicionMaxTimeoutMult * suspicionMult * String(members.size).length * probeIntervalTicks;
    for (let index = 0; index < members.size; index++) {
      if (index === selfIndex || members.stateAt(index) === UNKNOWN) continue;
      const { member, state, incarnation } = this.observe(index);
      const subject = { members: [member] };
      audit.require(this.node.isUp(member) === (state === ALIVE), 'storeFollowsView', subject);
      if (state === SUSPECT)
        audit.requireEnd(
          longestTicks,
          'suspicionEndsByDeadline',
          `${member} ${incarnation}`,
          subject,
        );
    }
    audit.require(members.incarnationAt(selfIndex) > this.accusedAt, 'accusationIsRefuted');
    swim.audit(audit);
    if (members.viewSize < 2) return;
    const gossipTicks = 2 * options.awarenessMax * probeIntervalTicks;
    for (const change of this.unsent.values())
      audit.requireEnd(gossipTicks, 'changeIsGossiped', change, { members: [change.member] });
  }

  private onChanged({ member }: { member: Address }): Update {
    const update = this.observe(this.swim.members.find(member));
    if (member !== this.swim.host.self) this.unsent.set(member, update);
    return update;
  }

  private onDeath({ member, incarnation }: Update): void {
    const { host, options } = this.swim;
    const death = `${member} ${incarnation}`;
    // Only the first node to declare a death cannot have heard of it from another.
    if (this.deaths.has(death)) return;
    this.deaths.add(death);
    const ticks = host.monotonicNow() - (this.suspectedAt.get(member) ?? Infinity);
    const isLate = ticks >= options.suspicionMult * options.probeIntervalTicks;
    this.audit.require(isLate, 'deathFollowsSuspicionTimeout', { members: [member] });
  }

  private observe(index: number): Update {
    const update = updateOf(this.swim.members, index, 0);
    const { member } = update;
    const before = this.known.get(member) ?? update;
    this.audit.require(overrides(update, before), 'memberStateNeverRegresses', {
      members: [member],
    });
    this.known.set(member, update);
    return update;
  }
}

/** Whether one state of a member is the same as another, or takes precedence over it. */
function overrides(a: Update, b: Update): boolean {
  return a.incarnation > b.incarnation || (a.incarnation === b.incarnation && a.state >= b.state);
}

/** Returns the handlers that visit each update in the messages that carry gossip. */
function onGossip(visit: (update: Update) => void) {
  const handler = ({ updates: { words, start, end } }: { updates: Updates }) => {
    for (let at = start; at < end; at += UPDATE_WORDS) visit(updateAt(words, at));
  };
  return { ping: handler, ack: handler, pingRequest: handler, news: handler };
}
