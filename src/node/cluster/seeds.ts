/** Expands the `--join` list into the addresses to contact, and keeps them current as DNS changes. */

import type { ClusterHost, JoinTarget } from './cluster-host';
import { ROUND_TICKS } from './greeting';
import { addressOf, type Contact } from '../../host/base/contact';

/** Interval between lookups of a name, and between probes of the seeds, in `ROUND_TICKS`. */
export const DISCOVERY_ROUNDS = 20;
/** The most addresses that one `--join` entry may expand to. */
export const SEEDS_MAX = 1_024;
/** How long a member of another cluster is reported after its last reply. */
const FOREIGN_TICKS = 3 * DISCOVERY_ROUNDS * ROUND_TICKS;

export interface Seed extends Contact {
  /**
   * `listed` is an address exactly as the operator wrote it. `resolved` is one of several addresses
   * of a DNS name. `range` is a port of a range, which may be unused.
   */
  readonly origin: 'listed' | 'resolved' | 'range';
}

/**
 * Returns the addresses that a `--join` entry stands for.
 * @param answer the IP addresses of the entry's name; empty if they are unknown
 */
export function seedsOf({ host, port, lastPort }: JoinTarget, answer: readonly string[]): Seed[] {
  // Use one address family, because a dual-stack host usually listens on only one of its addresses.
  const ipv4 = answer.filter((address) => !address.includes(':'));
  const addresses = [...new Set(ipv4.length > 0 ? ipv4 : answer)].sort();
  // Keep a name that has only one address, so that a connection tries both families.
  const hosts = addresses.length > 1 ? addresses : [host];
  const origin = lastPort !== undefined ? 'range' : addresses.length > 1 ? 'resolved' : 'listed';
  const ports = Array.from({ length: (lastPort ?? port) - port + 1 }, (_, i) => port + i);
  return hosts.flatMap((each) => ports.map((number) => ({ host: each, port: number, origin })));
}

export class SeedList {
  /** The current addresses. An address that a name no longer resolves to is removed. */
  all: readonly Seed[] = [];
  /** When `all` last changed. */
  changedAt: number;
  /**
   * Whether the list has a name or a port range. Such a list does not fix the set of nodes: even a
   * name with one address may be a partial answer for several nodes.
   */
  readonly isOpen: boolean;
  private readonly names: ReadonlySet<string>;
  private readonly answers = new Map<string, readonly string[]>();
  private readonly resolving = new Set<string>();
  /** For each address at which a member of another cluster replied, the time of its last reply. */
  private readonly foreign = new Map<string, number>();
  private rounds = 0;

  constructor(
    private readonly host: Pick<ClusterHost, 'resolve' | 'monotonicNow'>,
    private readonly targets: readonly JoinTarget[],
  ) {
    this.names = new Set(targets.filter(({ isName }) => isName).map((target) => target.host));
    this.isOpen = this.names.size > 0 || targets.some(({ lastPort }) => lastPort !== undefined);
    this.changedAt = host.monotonicNow();
    this.expand();
  }

  /** Whether the first lookup of every name has finished, successfully or not. */
  get isResolved(): boolean {
    return this.answers.size === this.names.size;
  }

  /** Call it at startup and then once per round. */
  onRound(): void {
    if (this.rounds++ % DISCOVERY_ROUNDS !== 0) return;
    for (const [address, at] of this.foreign)
      if (this.host.monotonicNow() - at >= FOREIGN_TICKS) this.foreign.delete(address);
    for (const name of this.names) {
      if (this.resolving.has(name)) continue;
      this.resolving.add(name);
      this.host.resolve(name);
    }
  }

  /** Stores a DNS answer. Returns false if it is too large, in which case it counts as empty. */
  onResolved(name: string, answer: readonly string[]): boolean {
    const fits = this.targets.every(
      (target) => target.host !== name || seedsOf(target, answer).length <= SEEDS_MAX,
    );
    this.resolving.delete(name);
    this.answers.set(name, fits ? answer : []);
    this.expand();
    return fits;
  }

  /** Records that the node at a seed's address belongs to another cluster. */
  markForeign(seed: Contact): void {
    this.foreign.set(addressOf(seed), this.host.monotonicNow());
  }

  /** The addresses at which a member of another cluster has replied recently. */
  get foreignNodes(): string[] {
    return [...this.foreign.keys()];
  }

  private expand(): void {
    const all = this.targets.flatMap((each) => seedsOf(each, this.answers.get(each.host) ?? []));
    if (all.map(addressOf).join() !== this.all.map(addressOf).join())
      this.changedAt = this.host.monotonicNow();
    this.all = all;
  }
}
