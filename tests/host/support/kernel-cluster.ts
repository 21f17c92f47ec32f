/** The base of the test clusters that run a reactor directly on the simulation kernel. */

import type { Address } from '../../../src/host/base/address';
import { Kernel, type KernelOptions } from '../../../src/simulation/kernel';
import { range } from '../../support/course-logs';

export interface KernelClusterOptions extends Partial<Omit<KernelOptions, 'network' | 'disk'>> {
  readonly reactor: KernelOptions['reactor'];
  readonly nodes: number;
  readonly network?: Partial<KernelOptions['network']> | undefined;
  readonly disk?: Partial<KernelOptions['disk']>;
}

/** By default, messages take one tick, and the kernel checks that none is mutated once sent. */
export class KernelCluster {
  readonly simulation: Kernel;
  protected readonly all: readonly Address[];
  private readonly rules: string[] = [];

  constructor({ network, disk, ...options }: KernelClusterOptions) {
    this.all = range(1, options.nodes);
    this.simulation = new Kernel({
      seed: '1',
      nodeOrder: 'arrival',
      checkMessages: true,
      ...options,
      network: {
        delay: { distribution: 'constant', ticks: 1 },
        maxMessageBytes: 3983,
        maxInFlight: 1_000_000,
        ...network,
      },
      disk: { latencyTicks: 0, maxRecords: 100_000, ...disk },
    });
  }

  get now(): number {
    return this.simulation.now;
  }

  run(ticks: number): this {
    this.simulation.advance(this.now + ticks);
    return this;
  }

  start(...nodes: Address[]): this {
    for (const node of nodes) this.simulation.start(node);
    return this;
  }

  startAll(): this {
    return this.start(...this.all);
  }

  crash(...nodes: Address[]): this {
    for (const node of nodes) this.simulation.crash(node);
    return this;
  }

  /** Drops messages to the given nodes until `heal`. By default, drops every message kind. */
  drop(to: readonly Address[], kinds?: string[], from = this.all): this {
    const id = String(this.rules.length);
    this.rules.push(id);
    this.simulation.net.addRule(id, { from, to, cut: true, ...(kinds && { messages: kinds }) });
    return this;
  }

  /** Replaces all drops with a partition between these nodes and the rest. */
  cut(...group: Address[]): this {
    const others = this.all.filter((node) => !group.includes(node));
    return this.heal().drop(others, undefined, group).drop(group, undefined, others);
  }

  heal(): this {
    for (const id of this.rules.splice(0)) this.simulation.net.removeRule(id);
    return this;
  }
}

/** A cluster whose nodes run a membership protocol. */
export abstract class ClusterWithViews extends KernelCluster {
  /** The members in a node's view, in ascending order. */
  abstract view(node: Address): Address[];

  /** Describes each live node whose view differs from the set of live nodes. */
  disagreeing(): string[] {
    const up = this.simulation.upNodes();
    return up
      .filter((node) => this.view(node).join() !== up.join())
      .map((node) => `n${node} sees ${this.view(node).join()}, up are ${up.join()}`);
  }
}
