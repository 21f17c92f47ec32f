/**
 * Gossip-style heartbeat membership, a solution to the course's first assignment.
 *
 *     ringsim grade testcases/*failure.conf --protocol examples/gossip-membership.ts
 */

import { fields, membershipProtocol } from 'ringsim';
import type {
  Address,
  Host,
  Membership,
  MembershipListener,
  MemberState,
  MessageOf,
  TimerKind,
} from 'ringsim';

const { address, counter } = fields;
const entry = fields.struct({ member: address, incarnation: counter, beat: counter });
// `removed` is the incarnation at which the sender removed the receiver, or 0 if it has not.
const table = { entries: fields.listOf(entry, 1000), removed: counter };
const messages = { table: { number: 224, fields: table } };
type Table = MessageOf<typeof messages>;
type Entry = Table['entries'][number];

interface Options {
  readonly introducers: readonly Address[];
  readonly periodTicks: number;
  readonly removeTicks: number;
}

const GOSSIP: TimerKind = { name: 'gossip', layer: 'membership' };
const FAN_OUT = 3;
const INCARNATIONS_PER_BOOT = 65536;

class Gossip implements Membership<Table> {
  readonly view = this;
  /** The newest heartbeat of each node. Removed nodes stay here, so old gossip cannot revive them. */
  private readonly newest = new Map<Address, Entry>();
  /** The current members, each with the time at which its newest heartbeat arrived. */
  private readonly heardAt = new Map<Address, number>();
  private beat = 0;
  private incarnation: number;

  constructor(
    private readonly host: Host<Table>,
    private readonly options: Options,
    private readonly listener: MembershipListener,
  ) {
    this.incarnation = host.boot * INCARNATIONS_PER_BOOT;
  }

  start(): void {
    this.onTimer();
  }

  leave(): void {
    // The other members will remove this node when its heartbeats stop.
  }

  onTimer(): void {
    const { host, options } = this;
    host.setTimer(options.periodTicks, GOSSIP);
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

  onMessage(_from: Address, { entries, removed }: Table): boolean {
    // A node that was removed can rejoin only with a higher incarnation.
    this.incarnation = Math.max(this.incarnation, removed + 1);
    for (const each of entries) this.merge(each);
    return true;
  }

  get size(): number {
    return this.heardAt.size;
  }

  members(): Iterable<Address> {
    return this.heardAt.keys();
  }

  stateOf(member: Address): MemberState | undefined {
    if (this.heardAt.has(member)) return 'alive';
    return this.newest.has(member) ? 'removed' : undefined;
  }

  inspect(): unknown {
    return [...this.newest.values()];
  }

  private merge(received: Entry): void {
    const { member, incarnation, beat } = received;
    const known = this.newest.get(member);
    if (known !== undefined && (incarnation - known.incarnation || beat - known.beat) <= 0) return;
    const isMember = this.heardAt.has(member);
    const isSameIncarnation = incarnation === known?.incarnation;
    if (isSameIncarnation && !isMember) return;
    this.newest.set(member, received);
    this.heardAt.set(member, this.host.monotonicNow());
    if (isSameIncarnation) return;
    const kind = isMember ? 'returned' : 'joined';
    this.host.record({ kind, member, incarnation });
    this.listener[kind](member, incarnation);
  }

  private remove(member: Address): void {
    this.heardAt.delete(member);
    const { incarnation } = this.newest.get(member)!;
    this.host.record({ kind: 'removed', member, incarnation });
    this.listener.removed(member);
  }

  /** Picks a few members, and one node outside the view, which joins groups and heals partitions. */
  private pickTargets(): Address[] {
    const known = new Set([...this.options.introducers, ...this.newest.keys()]);
    const outside = [...known].filter((node) => !this.heardAt.has(node));
    const peers = [...this.members()].filter((node) => node !== this.host.self);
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
  parameters: {
    periodTicks: { what: 'Gossip interval.', kind: 'time', min: 1, default: '500ms', inCourse: 1 },
    removeTicks: { what: 'Removal timeout.', kind: 'time', min: 1, default: '10s', inCourse: 20 },
  },
  // The last heartbeat of a failed node spreads for up to half of the removal timeout.
  noticeTicks: ({ removeTicks }: Options) => 2 * removeTicks,
  create: (host, options, listener) => new Gossip(host, options, listener),
});
