/**
 * Orders the nodes that can coordinate a key: its reachable replicas, with those last that have failed
 * this node or were slow.
 *
 * Nodes that choose different coordinators for a busy key interrupt each other's rounds. An avoided
 * node must therefore get its place back soon after it has recovered, and must not lose it to one that
 * is no faster. Probes, which are reads of the key that was slow, show both without risking a client's
 * request. Only commands cause probes, so an idle node sends none.
 */

import type { Address } from '../../host/base/address';
import type { Message } from '../../host/base/message';
import type { RequestId } from '../messages/store-messages';
import { Baseline } from './baseline';
import type { Command } from './command';
import type { RequestContext } from './request-context';
import { SlowPeers } from './slow-peers';
import { SLOW_FACTOR, slowTicksFor, UsualTime } from './usual-time';

/** Builds a read that shows whether its recipient could coordinate a key quickly. */
export type ProbeOf = (key: string) => { readonly message: Message; readonly id: RequestId };

interface Subject {
  readonly key: string;
  readonly probeOf: ProbeOf;
}

/** The slow command that has put a key's replicas in doubt. */
interface Incident extends Subject {
  /** The time of the first of the comparison's probes to pass, with which the others are compared. */
  fastestTicks: number | undefined;
}

/** One probe to each of a key's replicas that this node does not avoid. */
interface Comparison {
  readonly incident: Incident;
  readonly sentAt: number;
  /** A replica that answers within this time is a better coordinator than the one that was slow. */
  readonly betterTicks: number;
  readonly unanswered: Map<Address, RequestId>;
}

/** A node that is avoided until it has passed enough probes. */
interface Probation {
  readonly incident: Incident;
  /** The number of fast probes in a row that end the probation. */
  needed: number;
  passed: number;
  /** The probe that has yet to be answered. */
  probe: RequestId | undefined;
  sentAt: number;
}

/** A link that loses a third of its messages rarely passes this many probes in a row. */
const PROBES_MIN = 16;
const PROBES_MAX = 256;
/** How long a node waits before it repeats an unanswered probe. */
const PROBE_SWEEPS = 4;
/** Limits how often a coordinator causes a comparison, while none of its commands is unusually slow. */
const COMPARISON_TICKS = 100;
/** A forwarded command goes to its coordinator, which then prepares and accepts. */
const ROUND_TRIPS_PER_COMMAND = 3;

export class CoordinatorChoice {
  private readonly slow: SlowPeers<Address>;
  private readonly usual: UsualTime;
  private readonly baseline: Baseline;
  private readonly probations = new Map<Address, Probation>();
  private readonly comparisons = new Set<Comparison>();
  private readonly comparedAt = new Map<Address, number>();

  constructor(private readonly context: RequestContext) {
    this.slow = new SlowPeers(context.host);
    this.usual = new UsualTime(() => this.expectedTicks);
    this.baseline = new Baseline(context, this.usual);
  }

  /** The nodes to try, best first. This node is among them, even if it is not a replica. */
  candidatesFor({ key }: Command): Address[] {
    const { context } = this;
    const { self } = context.host;
    this.concludeComparisons();
    const nodes = this.slow.order(this.replicasOf(key));
    if (!nodes.includes(self)) nodes.push(self);
    const reachable = nodes.filter((node) => context.isReachable(node));
    const staying = reachable.filter((node) => !context.peers.isStopping(node));
    return staying.length > 0 ? staying : reachable;
  }

  isAvoided(node: Address): boolean {
    return this.slow.isAvoided(node);
  }

  /** Records how long a command that is still running has spent with a coordinator. */
  onWaiting(node: Address, ticks: number, key: string, probeOf: ProbeOf | undefined): void {
    if (probeOf === undefined || ticks <= this.usual.limit || this.baseline.isMeasuring) return;
    if (this.context.peers.isCongested() || this.isAvoided(node)) return;
    const replicas = this.replicasOf(key);
    const others = replicas.filter((each) => each !== node);
    this.baseline.begin(replicas, this.probeAll(others, { key, probeOf }));
  }

  /** Records how long a command has spent with a coordinator. Returns whether that node is to blame. */
  observe(node: Address, ticks: number, key: string, probeOf: ProbeOf | undefined): boolean {
    const { host } = this.context;
    this.concludeComparisons();
    if (this.slow.isExplained(node, host.monotonicNow() - ticks)) return true;
    const isShared = this.baseline.isOverdue && this.baseline.covers(this.replicasOf(key));
    const isSlow = this.usual.observe(ticks) && !isShared;
    if (isSlow) this.avoid(node, ticks, key, probeOf);
    // The usual time may be that of a node that became slow gradually, or together with the others.
    else if (this.isComparisonDue(node, ticks) && probeOf !== undefined) {
      this.comparedAt.set(node, host.monotonicNow());
      this.compare({ key, probeOf, fastestTicks: undefined }, 0);
    }
    return isSlow && this.isAvoided(node);
  }

  /**
   * Avoids a coordinator, and tests the replicas that could take its place.
   * @param ticks how long the command has spent with it
   * @param probeOf undefined for an engine whose coordinators do not compete, so that time suffices
   */
  avoid(node: Address, ticks: number, key: string, probeOf: ProbeOf | undefined): void {
    // Under overload, every node is slow at times, and competing coordinators would add to the work.
    if (this.context.peers.isCongested()) return;
    // All of the key's replicas may be avoided, some only because another key's quorum is slow for them.
    if (this.isAvoided(node)) {
      this.slow.demote(node);
      return;
    }
    if (probeOf === undefined) {
      this.slow.avoid(node, 'after a time');
      return;
    }
    const incident = { key, probeOf, fastestTicks: undefined };
    this.beginProbation(node, incident);
    this.compare(incident, ticks / SLOW_FACTOR);
  }

  /** Sends a probe to each of these nodes that is due for one. */
  probe(nodes: readonly Address[]): void {
    if (this.probations.size === 0) return;
    for (const node of nodes) {
      const probation = this.probations.get(node);
      if (probation === undefined || !this.context.isReachable(node)) continue;
      const repeatTicks = PROBE_SWEEPS * this.context.sweepTicks;
      if (probation.probe !== undefined && this.isOverdue(probation, repeatTicks)) {
        probation.passed = 0;
        probation.needed = Math.min(2 * probation.needed, PROBES_MAX);
        probation.probe = undefined;
      }
      if (probation.probe !== undefined) continue;
      probation.sentAt = this.context.host.monotonicNow();
      probation.probe = this.sendProbe(node, probation.incident);
    }
  }

  /** Handles a response that belongs to no command. A late one counts as lost. */
  onProbeResponse(node: Address, { client, request }: RequestId): void {
    const now = this.context.host.monotonicNow();
    const isAnswered = (probe?: RequestId) => probe?.client === client && probe.request === request;
    this.baseline.onResponse(node, isAnswered);
    this.concludeComparisons();
    for (const { incident, sentAt, unanswered } of this.comparisons) {
      if (!isAnswered(unanswered.get(node))) continue;
      incident.fastestTicks ??= now - sentAt;
      unanswered.delete(node);
    }
    const probation = this.probations.get(node);
    if (probation === undefined || !isAnswered(probation.probe) || this.isOverdue(probation, 0))
      return;
    probation.probe = undefined;
    if (++probation.passed >= probation.needed) this.endProbation(node);
  }

  private isComparisonDue(node: Address, ticks: number): boolean {
    const { context } = this;
    if (ticks <= slowTicksFor(this.expectedTicks) || context.peers.isCongested()) return false;
    // Each coordinator has its own limit, but their total must not grow with the cluster.
    const interval = (COMPARISON_TICKS * context.ring().owners.length) / context.options.replicas;
    return context.host.monotonicNow() - (this.comparedAt.get(node) ?? -Infinity) >= interval;
  }

  private compare(incident: Incident, betterTicks: number): void {
    const sentAt = this.context.host.monotonicNow();
    const unanswered = this.probeAll(this.replicasOf(incident.key), incident);
    this.comparisons.add({ incident, sentAt, betterTicks, unanswered });
  }

  /** Sends a probe to each of these nodes that is not avoided. */
  private probeAll(nodes: readonly Address[], subject: Subject): Map<Address, RequestId> {
    const targets = nodes.filter((node) => this.context.isReachable(node) && !this.isAvoided(node));
    return new Map(targets.map((node) => [node, this.sendProbe(node, subject)]));
  }

  /**
   * A replica is to blame only if another was fast on the same key. Otherwise the cause is shared, as
   * when the key has no quorum or all disks are slow.
   */
  private concludeComparisons(): void {
    if (this.comparisons.size === 0) return;
    for (const comparison of this.comparisons) {
      const { incident, sentAt, betterTicks, unanswered } = comparison;
      if (unanswered.size > 0 && !this.isOverdue(comparison, betterTicks)) continue;
      this.comparisons.delete(comparison);
      if (incident.fastestTicks === undefined) this.dismiss(incident);
      else
        for (const [node, probe] of unanswered) this.beginProbation(node, incident, probe, sentAt);
    }
  }

  private dismiss(incident: Incident): void {
    for (const [node, probation] of this.probations)
      if (probation.incident === incident) this.endProbation(node);
  }

  /** @param probe the unanswered probe, if any, that was sent at `sentAt` */
  private beginProbation(node: Address, incident: Incident, probe?: RequestId, sentAt = 0): void {
    const needed =
      this.probations.get(node)?.needed ?? PROBES_MIN << this.slow.avoid(node, 'when forgiven');
    this.probations.set(node, { incident, needed, passed: 0, probe, sentAt });
  }

  private endProbation(node: Address): void {
    this.probations.delete(node);
    this.slow.forgive(node);
  }

  private sendProbe(node: Address, { key, probeOf }: Subject): RequestId {
    const { message, id } = probeOf(key);
    this.context.host.send(node, message);
    return id;
  }

  /** A probe has fewer steps than a command, and a node that barely passes would soon be slow again. */
  private isOverdue({ incident, sentAt }: Probation | Comparison, leastTicks: number): boolean {
    const limit = Math.max(slowTicksFor(this.expectedTicks) / 2, 2 * (incident.fastestTicks ?? 0));
    return this.context.host.monotonicNow() - sentAt > Math.max(leastTicks, limit);
  }

  private replicasOf(key: string): Address[] {
    const { context } = this;
    const replicas = context.ring().preferenceList(key, context.options.replicas);
    return replicas.map(({ address }) => address);
  }

  /** Neither distance nor a kind of disk that this node has too makes a peer slow. */
  private get expectedTicks(): number {
    const { context } = this;
    return ROUND_TRIPS_PER_COMMAND * context.roundTripTicks() + context.roundTime.diskTicks;
  }
}
