/**
 * Gossip-style heartbeat membership, a solution to the course's first assignment.
 *
 *     ringsim grade testcases/*failure.conf --protocol examples/gossip-membership.ts
 */

import { fields, membershipProtocol } from 'ringsim';
import type { Address, MessageOf, OptionsOf, PluginHost, PluginNode } from 'ringsim';

const { address, counter } = fields;
const entry = fields.struct({ member: address, incarnation: counter, beat: counter });
// `removed` is the incarnation at which the sender removed the receiver, or 0 if it has not.
const table = { entries: fields.listOf(entry, 1000), removed: counter };
const messages = { table: { fields: table }, bye: { fields: { incarnation: counter } } };
type Message = MessageOf<typeof messages>;
type Table = Extract<Message, { kind: 'table' }>;
type Entry = Table['entries'][number];

const parameters = {
  periodTicks: { what: 'Gossip interval.', kind: 'time', min: 1, default: '500ms', inCourse: 1 },
  removeTicks: { what: 'Removal timeout.', kind: 'time', min: 1, default: '10s', inCourse: 20 },
} as const;

const FAN_OUT = 3;
const INCARNATIONS_PER_BOOT = 65536;

class Gossip implements PluginNode<Message> {
  /** The newest heartbeat of each node. Removed nodes stay here, so old gossip cannot revive them. */
  private readonly newest = new Map<Address, Entry>();
  /** The current members, each with the time at which its newest heartbeat arrived. */
  private readonly heardAt = new Map<Address, number>();
  private beat = 0;
  private incarnation: number;

  constructor(
    private readonly host: PluginHost<Message>,
    private readonly options: OptionsOf<typeof parameters>,
  ) {
    this.incarnation = host.boot * INCARNATIONS_PER_BOOT;
    this.gossip();
  }

  private gossip(): void {
    const { host, options } = this;
    host.setTimer(options.periodTicks, this.gossip.bind(this));
    this.merge({ member: host.self, incarnation: this.incarnation, beat: ++this.beat });
    const entries: Entry[] = [];
    for (const [member, heardAt] of this.heardAt) {
      const silence = host.monotonicNow() - heardAt;
      // Stop spreading a heartbeat well before any node removes its owner.
      if (silence < options.removeTicks / 2) entries.push(this.newest.get(member)!);
      else if (silence >= options.removeTicks) this.remove(member);
    }
    for (const target of this.pickTargets()) {
      const removed = this.heardAt.has(target) ? 0 : (this.newest.get(target)?.incarnation ?? 0);
      host.send(target, { kind: 'table', entries, removed });
    }
  }

  onMessage(from: Address, message: Message): void {
    if (message.kind === 'table') this.onTable(message);
    else if (message.incarnation === this.newest.get(from)?.incarnation) this.remove(from, 'left');
  }

  onLeave(): void {
    const { host, incarnation } = this;
    for (const peer of host.members())
      if (peer !== host.self) host.send(peer, { kind: 'bye', incarnation });
  }

  inspect(): unknown {
    return [...this.newest.values()];
  }

  private onTable({ entries, removed }: Table): void {
    // A node that was removed can rejoin only with a higher incarnation.
    this.incarnation = Math.max(this.incarnation, removed + 1);
    for (const each of entries) this.merge(each);
  }

  private merge(received: Entry): void {
    const { member, incarnation, beat } = received;
    const known = this.newest.get(member);
    if (known !== undefined && (incarnation - known.incarnation || beat - known.beat) <= 0) return;
    if (incarnation === known?.incarnation && !this.heardAt.has(member)) return;
    this.newest.set(member, received);
    this.heardAt.set(member, this.host.monotonicNow());
    this.host.updateView(member, 'alive', incarnation);
  }

  private remove(member: Address, state: 'removed' | 'left' = 'removed'): void {
    this.heardAt.delete(member);
    this.host.updateView(member, state);
  }

  /** Picks a few members, and one node outside the view, which joins groups and heals partitions. */
  private pickTargets(): Address[] {
    const known = new Set([...this.options.introducers, ...this.newest.keys()]);
    const outside = [...known].filter((node) => !this.heardAt.has(node));
    const peers = this.host.members().filter((node) => node !== this.host.self);
    return [...this.sample(peers, FAN_OUT), ...this.sample(outside, 1)];
  }

  private sample(nodes: Address[], count: number): Address[] {
    const length = Math.min(count, nodes.length);
    return Array.from({ length }, () => nodes.splice(this.host.random.below(nodes.length), 1)[0]!);
  }
}

export default membershipProtocol({
  name: 'gossip',
  messages,
  parameters,
  // The last heartbeat of a failed node spreads for up to half of the removal timeout.
  noticeTicks: ({ removeTicks }) => 2 * removeTicks,
  pauseToleranceTicks: ({ removeTicks }) => Math.floor(removeTicks / 4),
  lossTolerance: 0.1,
  maxNodes: 100,
  maxClockStepTicks: 60_000,
  create: (host, options) => new Gossip(host, options),
});
