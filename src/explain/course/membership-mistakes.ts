/** Finds the first wrong or missing change to a view in a run of a student's protocol. */

import { type Address, nodeName } from '../../host/base/address';
import type { ViewFor } from '../../host/base/events';
import type { PluginSink, PropertyMonitor } from '../../plugins/running/property-monitor';
import { addressesOf, type Scenario } from '../../scenario/model/scenario';
import type { Mistake } from './mistake';

interface Moment {
  readonly time: number;
  readonly event: number;
}

/** The ticks at which one node last added, removed and received a message from another. */
type Contact = Partial<Record<'joined' | 'removed' | 'delivered', number>> & {
  /** The ID of the event that delivered the first message. */
  first?: number;
  /** The event whose handler last called `updateView` with 'alive'. */
  lastAlive?: Moment;
};

export class MembershipMistakes implements PluginSink {
  readonly kinds = ['joined', 'removed', 'delivered', 'crashed', 'timer'] as const;
  private readonly contacts = new Map<string, Contact>();
  private readonly crashes = new Map<Address, number>();
  /** The ID of each node's latest timer event. */
  private readonly timers = new Map<Address, number>();
  /** The latest delivery or timer. */
  private handling: Moment | undefined;
  private falseRemoval: Mistake | undefined;
  private comeback: Mistake | undefined;

  constructor(private readonly scenario: Scenario) {}

  /** Reporting a member's current state again records no event, so this observes the calls. */
  watch(monitor: PropertyMonitor): void {
    const { create = monitor.plugin.create } = monitor;
    monitor.create = (host, options) => {
      const original = host.updateView.bind(host);
      const updateView: typeof original = (member, state, incarnation) => {
        original(member, state, incarnation);
        if (state === 'alive' && this.handling)
          this.contactOf(host.self, member).lastAlive = this.handling;
      };
      return create(Object.assign(host, { updateView }), options);
    };
  }

  on(view: ViewFor<MembershipMistakes>): void {
    const { kind, node, time, id: event } = view;
    if (kind === 'delivered' || kind === 'timer') this.handling = { time, event };
    if (kind === 'crashed') this.crashes.set(node, time);
    if (kind === 'timer') this.timers.set(node, event);
    if (kind === 'crashed' || kind === 'timer') return;
    const member = kind === 'delivered' ? view.from : view.data.member;
    const contact = this.contactOf(node, member);
    const observer = nodeName(node);
    const other = nodeName(member);
    const crash = this.crashes.get(member);
    if (kind === 'removed' && crash === undefined) {
      const silence =
        contact.delivered === undefined
          ? `had added it ${time - contact.joined!} ticks earlier, and had received no message directly from it`
          : `had last received a message directly from it ${time - contact.delivered} ticks earlier`;
      const text = `${observer} removed ${other} at tick ${time}, but ${other} was alive. ${observer} ${silence}.`;
      this.falseRemoval ??= { text, clues: { evidence: [event] } };
    } else if (kind === 'joined' && crash !== undefined && contact.removed !== undefined) {
      const text = `A removed node came back: ${other} crashed at tick ${crash}, and ${observer} removed it at tick ${contact.removed}, but added it again at tick ${time}.`;
      this.comeback ??= { text, clues: { evidence: [event] } };
    }
    if (kind === 'delivered') contact.first ??= event;
    contact[kind] = time;
  }

  mistakeOf(test: string): Mistake | undefined {
    if (test === 'join') return this.missingJoin();
    if (test === 'completeness') return this.missingRemoval();
    return this.falseRemoval ?? this.missingRemoval() ?? this.comeback;
  }

  private missingJoin(): Mistake | undefined {
    const pair = this.findPair((node, member) => this.contactOf(node, member).joined === undefined);
    if (pair === undefined) return undefined;
    const [node, member] = pair;
    const { first } = this.contactOf(node, member);
    const heard =
      first === undefined ? 'and received no message directly' : 'although it received messages';
    const text = `${nodeName(node)} never called host.updateView(${member}, 'alive'), ${heard} from ${nodeName(member)}.`;
    return this.lastingMistake(text, pair, first ?? this.timers.get(member));
  }

  private missingRemoval(): Mistake | undefined {
    const { crashes } = this;
    const pair = this.findPair(
      (node, member) =>
        crashes.has(member) &&
        !crashes.has(node) &&
        this.contactOf(node, member).removed === undefined,
    );
    if (pair === undefined) return undefined;
    const [node, member] = pair;
    const { joined, lastAlive } = this.contactOf(node, member);
    if (joined === undefined) return this.missingJoin();
    const crash = crashes.get(member)!;
    const start = `${nodeName(member)} crashed at tick ${crash}, but ${nodeName(node)}`;
    // A correct node also reports it as alive for a while, until its last heartbeat has spread.
    if (lastAlive !== undefined && lastAlive.time > (crash + this.scenario.durationTicks) / 2) {
      const text = `${start} never removed it, and still called host.updateView(${member}, 'alive') at tick ${lastAlive.time}.`;
      return this.lastingMistake(text, pair, lastAlive.event);
    }
    const text = `${start} never called host.updateView(${member}, 'removed').`;
    return this.lastingMistake(text, pair, this.timers.get(node));
  }

  private lastingMistake(
    text: string,
    [node, member]: readonly [Address, Address],
    event?: number,
  ): Mistake {
    const tick = this.scenario.durationTicks - 1;
    return { text, clues: { evidence: event ? [event] : [], member, nodes: [node], tick } };
  }

  private findPair(matches: (node: Address, member: Address) => boolean) {
    const nodes = addressesOf(this.scenario.cluster);
    for (const node of nodes)
      for (const member of nodes) if (matches(node, member)) return [node, member] as const;
    return undefined;
  }

  private contactOf(node: Address, member: Address): Contact {
    const pair = `${node} ${member}`;
    if (!this.contacts.has(pair)) this.contacts.set(pair, {});
    return this.contacts.get(pair)!;
  }
}
