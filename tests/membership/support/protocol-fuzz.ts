/**
 * A randomized cluster test. Nodes crash and restart, some with wiped disks, while a client writes.
 * After a quiet period, the test checks views and replica placement.
 */

import type { Address } from '../../../src/host/base/address';
import type { StoredRecord } from '../../../src/host/stored-record';
import type { OperationName } from '../../../src/hash-table/messages/store-messages';
import { RandomRoot, type Stream } from '../../../src/simulation/random';
import { Cluster, type ClusterOptions } from './protocol-cluster';

export interface FuzzOptions extends Partial<ClusterOptions> {
  readonly seed: string;
  /** Whether the client keeps writing during the faults, or writes only before them. */
  readonly writesDuringFaults: boolean;
}

/** The client's knowledge of a key. */
interface Key {
  /** The time and value of the last acknowledged write. */
  writtenAt: number;
  value: string;
  /** Values that may have been written since then. */
  possible: string[];
  /** True while the last write may have reached some replicas and not others. */
  undecided: boolean;
  /** True if, at some point, no live node held the acknowledged write. */
  lost: boolean;
}

const FAULTS_FROM = 40;
const FAULTS_TO = 200;
const QUIET_TICKS = 120;
const UP_MIN = 5;

export class Fuzz {
  readonly cluster: Cluster;
  /** The injected faults, for debugging a failing seed. */
  readonly faults: string[] = [];
  readonly keys = new Map<string, Key>();
  /** When the most recently restarted node finishes recovery. It ignores requests until then. */
  private recoveredAt = 0;
  private readonly draw: Stream;
  private pending: { request: number; now: number; value: string; key: Key }[] = [];
  private readonly introducers: readonly Address[];

  constructor(private readonly options: FuzzOptions) {
    this.introducers = options.introducers ?? [1];
    this.cluster = new Cluster({ ...options, introducers: this.introducers });
    this.draw = new RandomRoot(options.seed).stream('fuzz');
  }

  /** Runs the test and returns the violations found at the end. */
  run(): string[] {
    const { cluster } = this;
    cluster.startAll().run(15);
    if (this.options.store !== false) {
      for (let i = 0; i < 12; i++) this.write('create', `key ${i}`);
    }
    cluster.run(FAULTS_FROM - cluster.now);
    while (cluster.now < FAULTS_TO) {
      if (this.draw.below(3) === 0) this.crashOne();
      if (this.draw.below(3) === 0) this.restartOne();
      if (this.options.writesDuringFaults && cluster.now >= this.recoveredAt) this.writeAny();
      cluster.run(1 + this.draw.below(9));
    }
    for (const node of this.down()) {
      if (this.introducers.includes(node) || this.draw.below(2) === 0) this.restart(node);
    }
    cluster.run(QUIET_TICKS);
    this.learn();
    return [...cluster.disagreeing(), ...this.misplaced()];
  }

  private crashOne(): void {
    const up = this.cluster.simulation.upNodes();
    if (up.length <= UP_MIN) return;
    const node = this.pick(up);
    this.learn();
    this.cluster.simulation.crash(node);
    this.faults.push(`${this.cluster.now} crash n${node}`);
    const stored = this.cluster.allStored();
    for (const [name, key] of this.keys) {
      const held = [...(stored.get(name)?.values() ?? [])];
      if (key.writtenAt >= 0)
        key.lost ||= !held.some(({ version }) => version.timestamp >= key.writtenAt);
    }
  }

  private restartOne(): void {
    const down = this.down();
    if (down.length > 0) this.restart(this.pick(down));
  }

  private restart(node: Address): void {
    const wiped = this.draw.below(3) === 0;
    if (wiped) this.cluster.simulation.wipe(node);
    this.cluster.simulation.start(node);
    this.recoveredAt = this.cluster.now + (this.options.diskLatency ?? 0);
    this.faults.push(`${this.cluster.now} restart n${node}${wiped ? ', wiped' : ''}`);
  }

  private writeAny(): void {
    const known = `key ${this.draw.below(12)}`;
    const choice = this.draw.below(4);
    if (choice === 0) this.write('create', `new ${this.cluster.now}`);
    else if (choice === 1) this.write('delete', known);
    else if (choice === 2) this.write('update', known);
    else this.write('create', known);
  }

  private write(operation: OperationName, name: string): void {
    const at = this.pick(this.cluster.simulation.upNodes());
    const value = operation === 'delete' ? '' : `written at ${this.cluster.now}`;
    const now = this.cluster.now;
    const request = this.cluster.operate(at, operation, name, value);
    const unwritten = { writtenAt: -1, value: '', possible: [], undecided: false, lost: false };
    const key: Key = this.keys.get(name) ?? unwritten;
    this.keys.set(name, key);
    key.possible.push(value);
    this.pending.push({ request, now, value, key });
  }

  /** Updates the key states with the operations that have completed. */
  private learn(): void {
    this.pending = this.pending.filter(({ request, now, value, key }) => {
      const end = this.cluster.outcome(request);
      if (end === undefined) return true;
      if (end.outcome === 'ok' && now > key.writtenAt) {
        key.possible = key.possible.filter((_, i) => i > key.possible.indexOf(value));
        Object.assign(key, { writtenAt: now, value, undecided: false });
      } else if (end.outcome === 'unknown') key.undecided = true;
      return false;
    });
  }

  /**
   * Checks that each key is stored on exactly its replicas, that the replicas agree, and that they
   * hold the acknowledged value or a newer one.
   */
  private misplaced(): string[] {
    const [first] = this.cluster.simulation.upNodes();
    const flaws: string[] = [];
    const all = this.cluster.allStored();
    for (const [name, key] of this.keys) {
      if (key.lost || key.writtenAt < 0) continue;
      const owners = this.cluster.owners(name, first!);
      const stored = all.get(name) ?? new Map<Address, StoredRecord>();
      const holders = [...stored.keys()];
      const records = new Set([...stored.values()].map((record) => JSON.stringify(record)));
      const wrong = [...stored.values()].find(
        ({ value }) => value !== key.value && !key.possible.includes(value),
      );
      if (holders.join() !== owners.sort((a, b) => a - b).join()) {
        flaws.push(`'${name}' is on ${holders.join()} instead of ${owners.join()}`);
      } else if (records.size !== 1 && !key.undecided) {
        flaws.push(`'${name}' differs: ${[...records].join(' ')}`);
      } else if (wrong !== undefined) {
        flaws.push(`'${name}' is '${wrong.value}', acknowledged was '${key.value}'`);
      }
    }
    return flaws;
  }

  private down(): Address[] {
    const up = this.cluster.simulation.upNodes();
    return [1, 2, 3, 4, 5, 6, 7, 8, 9, 10].filter((node) => !up.includes(node));
  }

  private pick(nodes: readonly Address[]): Address {
    return nodes[this.draw.below(nodes.length)]!;
  }
}
