/**
 * Runs reactors on fake hosts with a shared clock. Each tick handles messages, disks, membership
 * timers and store timers, in the simulator's order. The test can drop, duplicate or reorder any
 * message.
 */

import type { Address } from '../../../src/host/base/address';
import type { Host, Reactor } from '../../../src/host/host';
import { completeDisk, FakeHost, type Sent } from '../../host/support/fake-host';

export class FakeWorld<P extends Reactor> {
  now = 0;
  readonly hosts = new Map<Address, FakeHost>();
  readonly reactors = new Map<Address, P>();
  /** Returns how many copies of a message to deliver. 0 drops it. */
  fate: (sent: Sent) => number = () => 1;
  /** The order in which the messages of a tick arrive. */
  order: (mail: Sent[]) => Sent[] = (mail) => mail;
  /** Everything that was sent, in order. */
  readonly history: Sent[] = [];
  diskWorks = true;
  private mail: Sent[] = [];

  constructor(
    private readonly create: (host: Host) => P,
    private readonly configure: (host: FakeHost) => void = () => undefined,
    private readonly seed = 'fake world',
  ) {}

  start(...nodes: Address[]): this {
    for (const node of nodes) {
      let host = this.hosts.get(node);
      if (host === undefined) {
        host = new FakeHost(node, this.seed);
        this.configure(host);
        this.hosts.set(node, host);
      } else host.restart();
      host.now = this.now;
      const reactor = this.create(host);
      this.reactors.set(node, reactor);
      reactor.start();
    }
    return this;
  }

  crash(...nodes: Address[]): this {
    for (const node of nodes) {
      this.reactors.delete(node);
      this.hosts.get(node)!.restart();
      // Messages in flight to a crashed node are lost, even if it restarts.
      this.mail = this.mail.filter(({ to }) => to !== node);
    }
    return this;
  }

  host(node: Address): FakeHost {
    return this.hosts.get(node)!;
  }

  reactor(node: Address): P {
    return this.reactors.get(node)!;
  }

  /** Advances by one tick. */
  step(): void {
    this.collect();
    this.now++;
    for (const host of this.hosts.values()) host.now = this.now;
    const arriving = this.order(this.mail.splice(0));
    for (const sent of arriving) this.reactors.get(sent.to)?.onMessage(sent.from, sent.message);
    if (this.diskWorks) this.forEach(completeDisk);
    for (const layer of ['membership', 'store'] as const) {
      this.forEach((host, reactor) => {
        for (const { kind, data } of host.dueTimers(layer)) reactor.onTimer(kind, data);
      });
    }
    this.collect();
  }

  run(ticks: number): this {
    for (let i = 0; i < ticks; i++) this.step();
    return this;
  }

  /** Returns the sent messages of one kind, starting at index `since` of the history. */
  sentOf(kind: string, since = 0): Sent[] {
    return this.history.slice(since).filter(({ message }) => message.kind === kind);
  }

  private forEach(action: (host: FakeHost, reactor: P) => void): void {
    for (const [node, reactor] of this.reactors) action(this.hosts.get(node)!, reactor);
  }

  private collect(): void {
    for (const host of this.hosts.values()) {
      for (const sent of host.take()) {
        this.history.push(sent);
        for (let times = this.fate(sent); times > 0; times--) this.mail.push(sent);
      }
    }
  }
}
