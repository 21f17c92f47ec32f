/** A membership protocol to complete. So far, each node knows only itself. */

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

// Give each message kind a number from 224 to 255.
const messages = { heartbeat: { number: 224, fields: { beat: fields.counter } } };
type Message = MessageOf<typeof messages>;

interface Options {
  /** The nodes to contact when joining. */
  readonly introducers: readonly Address[];
  readonly periodTicks: number;
  readonly removeTicks: number;
}

const PERIOD: TimerKind = { name: 'period', layer: 'membership' };

class MyProtocol implements Membership<Message> {
  readonly view = this;
  private readonly alive = new Set<Address>();
  private beat = 0;

  constructor(
    private readonly host: Host<Message>,
    private readonly options: Options,
    private readonly listener: MembershipListener,
  ) {}

  start(): void {
    this.add(this.host.self, this.host.boot);
    this.onTimer();
  }

  leave(): void {
    // Optional: tell the other members that this node is leaving.
  }

  onTimer(): void {
    const { host, options } = this;
    host.setTimer(options.periodTicks, PERIOD);
    this.beat++;
    for (const introducer of options.introducers) {
      if (introducer !== host.self) host.send(introducer, { kind: 'heartbeat', beat: this.beat });
    }
    // TODO: Send heartbeats to other members, and remove members that were silent for removeTicks.
  }

  onMessage(_from: Address, _message: Message): boolean {
    // TODO: Add the sender, and spread what this node knows about the other members.
    return true;
  }

  get size(): number {
    return this.alive.size;
  }

  members(): Iterable<Address> {
    return this.alive;
  }

  stateOf(member: Address): MemberState | undefined {
    return this.alive.has(member) ? 'alive' : undefined;
  }

  inspect(): unknown {
    return [...this.alive];
  }

  /** Every change to the view must be recorded and reported. For a removal, use `removed`. */
  private add(member: Address, incarnation: number): void {
    this.alive.add(member);
    this.host.record({ kind: 'joined', member, incarnation });
    this.listener.joined(member, incarnation);
  }
}

export default membershipProtocol({
  name: 'mine',
  messages,
  // `inCourse` is the default, in ticks, for the course's scenarios.
  parameters: {
    periodTicks: { what: 'Gossip interval.', kind: 'time', min: 1, default: '500ms', inCourse: 1 },
    removeTicks: { what: 'Removal timeout.', kind: 'time', min: 1, default: '10s', inCourse: 20 },
  },
  // The checks expect every node to remove a failed member within this time.
  noticeTicks: ({ removeTicks }: Options) => 2 * removeTicks,
  create: (host, options, listener) => new MyProtocol(host, options, listener),
});
