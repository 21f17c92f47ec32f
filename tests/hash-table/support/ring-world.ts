/**
 * Runs the operator-managed ring on the simulated network, with a stub store that takes a fixed
 * time to stream.
 */

import type { Address } from '../../../src/host/base/address';
import type { Host, Reactor, TimerKind } from '../../../src/host/host';
import { Catalog, type Message } from '../../../src/host/base/message';
import { type OperatorOptions, OperatorRing } from '../../../src/hash-table/ring/operator-ring';
import {
  type RingChangedEvent,
  type RingEvent,
  ringEvents,
} from '../../../src/hash-table/ring/consensus/ring-events';
import {
  type RingCommand,
  ringMessages,
} from '../../../src/hash-table/ring/consensus/ring-messages';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import type { PendingRule } from '../../../src/hash-table/ring/placement/ring-settings';
import type { PersistedRing } from '../../../src/hash-table/ring/consensus/persisted-ring';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import type { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { fireTimer } from '../../../src/host/timer';
import { range } from '../../support/course-logs';
import { KernelCluster } from '../../host/support/kernel-cluster';

const STREAM: TimerKind = { name: 'stream', layer: 'store' };
const STORED: TimerKind = { name: 'stored', layer: 'store' };
const RETRY_TICKS = 5;

export interface RingWorldOptions {
  readonly seed?: string;
  /** The number of nodes. The first `owners` of them own the ring at the start. */
  readonly nodes: number;
  readonly owners: number;
  readonly pending?: PendingRule;
  readonly replicas?: number;
  readonly loss?: number;
  /** How long a node takes to stream its new token ranges. */
  readonly streamTicks?: number;
  /** How long a node takes to persist a ring version. */
  readonly storeTicks?: number;
}

/** The ring state that each node has persisted. */
interface Disks {
  readonly kept: Map<Address, PersistedRing>;
  /** The nodes that have ever lost their disk. */
  readonly wiped: Set<Address>;
}

class RingReactor implements Reactor {
  readonly versions: RingVersion[] = [];
  readonly ring: OperatorRing;
  private readonly storing: (() => void)[] = [];

  constructor(
    private readonly host: Host,
    private readonly disks: Disks,
    isUp: OperatorOptions['isUp'],
    {
      storeTicks = 0,
      nodes,
      owners,
      pending = 'inflate',
      replicas = 3,
      streamTicks = 10,
    }: RingWorldOptions,
  ) {
    const space = createTokenSpace({ hash: 'murmur3', tokens: 8, ties: 'address' });
    const initial = ringOf(space, range(1, owners));
    const members = () => range(1, nodes);
    const persist: OperatorOptions['persist'] = (ring, then) => {
      this.storing.push(() => {
        disks.kept.set(host.self, ring);
        then(true);
      });
      host.setTimer(storeTicks, STORED);
    };
    this.ring = new OperatorRing(
      host,
      { initial, pending, replicas, retryTicks: RETRY_TICKS, members, isUp, persist },
      (version) => {
        const isOther = version.name !== this.versions.at(-1)?.name;
        this.versions.push(version);
        if (version.next !== undefined && isOther) {
          host.setTimer(streamTicks, STREAM, this.versions.length - 1);
        }
      },
    );
  }

  start(): void {
    const { self } = this.host;
    this.ring.recovered(this.disks.kept.get(self), this.disks.wiped.has(self));
    this.ring.joined(this.host.self, 0);
  }

  leave(): void {
    return;
  }

  onMessage(from: Address, message: Message): boolean {
    return this.ring.onMessage(from, message);
  }

  onTimer(kind: TimerKind, data: number): void {
    if (kind === STREAM) this.ring.onStreamingDone(this.versions[data]!.name);
    else if (kind === STORED) this.storing.shift()!();
    else fireTimer(kind, data);
  }

  onDisk(): void {
    return;
  }

  onCommand(command: Message): void {
    this.ring.onCommand(command);
  }

  inspect(): OperatorRing {
    return this.ring;
  }
}

/** A ring event recorded by a node. */
export interface Recorded {
  readonly time: number;
  readonly node: Address;
  /** How many times the node had lost its disk before the event. */
  readonly disk: number;
  readonly event: RingEvent;
}

export class RingWorld extends KernelCluster {
  readonly recorded: Recorded[] = [];
  private readonly disks: Disks = { kept: new Map(), wiped: new Set() };
  private readonly lost = new Map<Address, number>();

  constructor(options: RingWorldOptions) {
    const { seed = 'ring world', nodes, loss = 0 } = options;
    const network = {
      delay: { distribution: 'uniform', minTicks: 1, maxTicks: 4 } as const,
      loss: { probability: loss, firstTick: 0, lastTick: 1000 },
    };
    const isUp = (node: Address) => this.simulation.isUp(node);
    const reactor = {
      messages: Catalog.union(ringMessages),
      events: ringEvents,
      create: (host: Host) => new RingReactor(host, this.disks, isUp, options),
    };
    super({ seed, network, reactor, nodes });
    this.simulation.subscribe({
      kinds: ['ringChanged', 'moveRefused'],
      on: ({ time, node, data }) => {
        const disk = this.lost.get(node) ?? 0;
        this.recorded.push({ time, node, disk, event: data });
      },
    });
    this.startAll();
  }

  /** @param replaced the owner that `member` replaces */
  command(by: Address, kind: RingCommand['kind'], member: Address, replaced = 0): this {
    const command: RingCommand =
      kind === 'replaceOwner' ? { kind, member, replaced } : { kind, member };
    if (this.simulation.isUp(by)) this.simulation.command(by, command);
    return this;
  }

  override start(...nodes: Address[]): this {
    return super.start(...nodes.filter((node) => !this.simulation.isUp(node)));
  }

  override crash(...nodes: Address[]): this {
    return super.crash(...nodes.filter((node) => this.simulation.isUp(node)));
  }

  /** Wipes the disks of those given nodes that are down. */
  wipe(...nodes: Address[]): this {
    for (const node of nodes) {
      if (this.simulation.isUp(node)) continue;
      this.disks.kept.delete(node);
      this.disks.wiped.add(node);
      this.lost.set(node, (this.lost.get(node) ?? 0) + 1);
    }
    return this;
  }

  /** Returns whether every wiped node has regained its right to vote. */
  allMayVote(): boolean {
    const { kept, wiped } = this.disks;
    return [...wiped].every((node) => kept.get(node)?.isVoter === true);
  }

  version(node: Address): RingVersion {
    return (this.simulation.inspect(node) as OperatorRing).current;
  }

  /** The distinct ring versions that the nodes use, formatted as `epoch: owners -> next owners`. */
  views(nodes: readonly Address[] = this.simulation.upNodes()): string[] {
    const seen = nodes.map((node) => {
      const { epoch, owners, next } = this.version(node);
      const names = (of: typeof owners) => of.map(({ address }) => address).join(' ');
      return `${epoch}: ${names(owners)}${next === undefined ? '' : ` -> ${names(next.owners)}`}`;
    });
    return [...new Set(seen)];
  }

  changes(): (Recorded & { readonly event: RingChangedEvent })[] {
    return this.recorded.filter(
      (each): each is Recorded & { readonly event: RingChangedEvent } =>
        each.event.kind === 'ringChanged',
    );
  }

  refusals(): string[] {
    return this.recorded.flatMap(({ node, event }) =>
      event.kind === 'moveRefused' ? [`n${node}: n${event.member}: ${event.reason}`] : [],
    );
  }
}
