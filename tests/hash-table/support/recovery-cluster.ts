/** Simulated nodes with the default `serve` settings, for disaster recovery tests. */

import type { Address } from '../../../src/host/base/address';
import type { Host } from '../../../src/host/host';
import { Node, nodeEvents, nodeMessages } from '../../../src/node/node';
import { diagnose, type RingFacts } from '../../../src/hash-table/ring/diagnosis';
import type { RingEvent } from '../../../src/hash-table/ring/consensus/ring-events';
import type {
  ForceCommand,
  RingCommand,
} from '../../../src/hash-table/ring/consensus/ring-messages';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import type { TokenRing } from '../../../src/hash-table/ring/placement/token-ring';
import type { MemoryLimitOptions } from '../../../src/hash-table/replica/memory-budget';
import type { StoreEvent } from '../../../src/hash-table/messages/store-events';
import type { Operation } from '../../../src/hash-table/messages/store-messages';
import { defaultSettings } from '../../../src/server/config/settings';
import { range } from '../../support/course-logs';
import { KernelCluster } from '../../host/support/kernel-cluster';
import { scenarioOf } from '../../support/yaml-files';

export const KEYS = range(1, 40).map((i) => `key${i}`);

const { network, disk } = scenarioOf(`
duration: 1s
cluster: { nodes: 3, replication: { n: 3 }, storage: { kind: log } }
network: { latency: 1ms..10ms }
`);
const SETTINGS = defaultSettings();

export class RecoveryCluster extends KernelCluster {
  readonly initial: TokenRing;
  readonly refusals: string[] = [];
  private readonly nodes = new Map<Address, Node>();
  private readonly results = new Map<string, string>();
  private requests = 0;

  /** Nodes 1 to `owners` own the ring; two more are spares. Every key starts with the value "old". */
  constructor(owners: number, seed = '1', memory: MemoryLimitOptions = {}) {
    const all = range(1, owners + 2);
    const settings = { ...SETTINGS.ring, tokens: 8 };
    const initial = ringOf(createTokenSpace(settings), range(1, owners));
    // Background repair would hide a recovery that copies too little.
    const { hints: _, ...store } = SETTINGS.store!;
    const options = {
      ...SETTINGS,
      store: { ...store, ...memory, antiEntropy: { kind: 'merkle', everyTicks: 1e9 } as const },
      ring: {
        settings,
        initial,
        reportsHealth: true,
      },
    };
    const create = (host: Host) => {
      const introducers = all.filter((other) => other !== host.self);
      const node = new Node(host, {
        ...options,
        membership: { ...SETTINGS.membership, introducers },
      });
      this.nodes.set(host.self, node);
      return node;
    };
    const reactor = { messages: nodeMessages, events: nodeEvents, create };
    super({ seed, network, disk, reactor, nodes: all.length, checkMessages: false });
    this.initial = initial;
    this.simulation.subscribe({
      kinds: ['moveRefused', 'completed'],
      on: ({ data }) => {
        this.onEvent(data);
      },
    });
    this.startAll().run(10).write(1, 'old');
  }

  /** Counts in seconds instead of ticks. */
  override run(seconds: number): this {
    return super.run(Math.round(1000 * seconds));
  }

  /** Simulates a power failure. */
  override crash(...nodes: Address[]): this {
    for (const node of nodes) this.simulation.crash(node, 'lost');
    return this;
  }

  /** Restarts nodes with empty disks. */
  wipe(...nodes: Address[]): this {
    this.crash(...nodes);
    for (const node of nodes) this.simulation.wipe(node);
    return this.start(...nodes);
  }

  command(by: Address, command: RingCommand | ForceCommand): this {
    this.simulation.command(by, command);
    return this;
  }

  force(by: Address, ...members: Address[]): this {
    return this.command(by, { kind: 'forceRemove', members });
  }

  /** Writes every key, and returns those that were acknowledged. */
  write(by: Address, value: string): string[] {
    return this.operate(by, 'put', value).get(value) ?? [];
  }

  /** Reads every key, and groups the keys by value, or by "fail" (no such key) and "unknown". */
  read(by: Address): Record<string, string[]> {
    return Object.fromEntries(this.operate(by, 'read', ''));
  }

  /** The running nodes that store this value under a key. */
  holders(key: string, value: string): Address[] {
    return this.simulation.upNodes().filter((node) => {
      const { store } = this.simulation.inspect(node) as {
        store: { records: Record<string, { value: string }> };
      };
      return store.records[key]?.value === value;
    });
  }

  facts(node: Address): RingFacts {
    return this.nodes.get(node)!.ringFacts()!;
  }

  problems(node: Address): string[] {
    return diagnose(this.facts(node)).map(({ cause, nodes }) => `${cause} ${nodes.join(' ')}`);
  }

  /** The distinct rings that running nodes use. */
  rings(): string[] {
    const rings = this.simulation.upNodes().map((node) => {
      const { owners, movement } = this.nodes.get(node)!.status().ring!;
      return owners.join(' ') + (movement === undefined ? '' : ', moving');
    });
    return [...new Set(rings)];
  }

  private operate(by: Address, operation: 'put' | 'read', value: string): Map<string, string[]> {
    this.results.clear();
    for (const key of KEYS) {
      const command: Operation = {
        kind: 'operation',
        client: 0,
        request: ++this.requests,
        operation,
        key,
        value,
      };
      this.simulation.command(by, command);
    }
    while (this.results.size < KEYS.length) this.run(0.1);
    const groups = new Map<string, string[]>();
    for (const key of KEYS) {
      const result = this.results.get(key)!;
      groups.set(result, [...(groups.get(result) ?? []), key]);
    }
    return groups;
  }

  private onEvent(event: RingEvent | StoreEvent): void {
    if (event.kind === 'moveRefused') this.refusals.push(`n${event.member}: ${event.reason}`);
    if (event.kind !== 'completed') return;
    this.results.set(event.key, event.outcome === 'ok' ? event.value : event.outcome);
  }
}
