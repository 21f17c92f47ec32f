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
import { isProcedure } from '../data/procedure';
import type { RequestId } from '../messages/store-messages';
import type { Command } from './command';
import type { RequestContext } from './request-context';
import { SlowPeers } from './slow-peers';
import { UsualTime } from './usual-time';

/** Builds a read that shows whether its recipient could coordinate a key quickly. */
export type ProbeOf = (key: string) => { readonly message: Message; readonly id: RequestId };

/** The slow command that has put a key's replicas in doubt. */
interface Incident {
  readonly key: string;
  readonly probeOf: ProbeOf;
  /** How long the command took; infinite if its coordinator did not answer. */
  readonly ticks: number;
}

/** A node that is being probed. If it is not avoided yet, it will be once its probe is overdue. */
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
/** How long a node waits for the answer to a probe before it sends another. */
const PROBE_SWEEPS = 4;
/** A forwarded command goes to its coordinator, which then prepares and accepts. */
const ROUND_TRIPS_PER_COMMAND = 3;

export class CoordinatorChoice {
  private readonly slow: SlowPeers<Address>;
  private readonly usual: UsualTime;
  private readonly probations = new Map<Address, Probation>();

  constructor(private readonly context: RequestContext) {
    this.slow = new SlowPeers(context.host);
    // Neither distance nor a kind of disk that this node has too makes a peer slow.
    this.usual = new UsualTime(
      () => ROUND_TRIPS_PER_COMMAND * context.roundTripTicks() + context.roundTime.diskTicks,
    );
  }

  /** The nodes to try, best first. This node is among them, even if it is not a replica. */
  candidatesFor({ key, change }: Command): Address[] {
    const { context } = this;
    const { self } = context.host;
    for (const [node, probation] of this.probations)
      if (!this.isAvoided(node) && this.isOverdue(probation)) this.demote(node, probation);
    const nodes = this.slow.order(this.replicasOf(key));
    if (!nodes.includes(self)) nodes.push(self);
    const reachable = nodes.filter(
      (node) =>
        context.isReachable(node) && (!isProcedure(change) || context.peers.isNewerThan03(node)),
    );
    const staying = reachable.filter((node) => !context.peers.isStopping(node));
    return staying.length > 0 ? staying : reachable;
  }

  isAvoided(node: Address): boolean {
    return this.slow.isAvoided(node);
  }

  /** Records how long a command has spent with a coordinator. */
  observe(node: Address, ticks: number, key: string, probeOf: ProbeOf | undefined): void {
    const { host, roundTime } = this.context;
    if (this.slow.isExplained(node, host.monotonicNow() - ticks)) return;
    const isSlow = this.usual.observe(ticks);
    if (isSlow) this.avoid(node, key, probeOf, ticks);
    // A slow node's times would also make this node wait longer for the rounds of others.
    if (!isSlow || !this.isAvoided(node)) roundTime.observe(ticks);
    // Once the others have proved to be as slow, the incident says nothing about any one node.
    for (const [other, { incident }] of this.probations)
      if (incident.ticks <= this.probeTicksMax) this.endProbation(other);
  }

  /**
   * Avoids a coordinator, and tests the replicas that could take its place.
   * @param probeOf undefined for an engine whose coordinators do not compete, so that time suffices
   */
  avoid(node: Address, key: string, probeOf: ProbeOf | undefined, ticks = Infinity): void {
    // Under overload, every node is slow at times, and competing coordinators would add to the work.
    if (this.context.peers.isCongested() || this.isAvoided(node)) return;
    if (probeOf === undefined || !this.canProbe(node)) {
      this.slow.avoid(node, 'after a time');
      return;
    }
    const incident = { key, probeOf, ticks };
    this.demote(node, this.beginProbation(node, incident));
    for (const other of this.replicasOf(key))
      if (this.canProbe(other) && !this.probations.has(other))
        this.sendProbe(other, this.beginProbation(other, incident));
  }

  /** Sends a probe to each of these nodes that is due for one. */
  probe(nodes: readonly Address[]): void {
    if (this.probations.size === 0) return;
    for (const node of nodes) {
      const probation = this.probations.get(node);
      if (probation === undefined || !this.canProbe(node)) continue;
      if (this.isOverdue(probation, PROBE_SWEEPS * this.context.sweepTicks)) {
        probation.passed = 0;
        probation.needed = Math.min(2 * probation.needed, PROBES_MAX);
        probation.probe = undefined;
      }
      if (probation.probe === undefined) this.sendProbe(node, probation);
    }
  }

  /** Handles a response that belongs to no command. A late one counts as lost. */
  onProbeResponse(node: Address, { client, request }: RequestId): void {
    const probation = this.probations.get(node);
    if (probation?.probe?.client !== client || probation.probe.request !== request) return;
    if (this.isOverdue(probation)) return;
    probation.probe = undefined;
    if (++probation.passed >= probation.needed) this.endProbation(node);
  }

  private beginProbation(node: Address, incident: Incident): Probation {
    const probation = { incident, needed: 1, passed: 0, probe: undefined, sentAt: 0 };
    this.probations.set(node, probation);
    return probation;
  }

  private demote(node: Address, probation: Probation): void {
    probation.needed = PROBES_MIN << this.slow.avoid(node, 'when forgiven');
  }

  private endProbation(node: Address): void {
    this.probations.delete(node);
    this.slow.forgive(node);
  }

  private sendProbe(node: Address, probation: Probation): void {
    const { host } = this.context;
    const { message, id } = probation.incident.probeOf(probation.incident.key);
    probation.probe = id;
    probation.sentAt = host.monotonicNow();
    host.send(node, message);
  }

  private isOverdue({ probe, sentAt }: Probation, leastTicks = 0): boolean {
    const ticks = this.context.host.monotonicNow() - sentAt;
    return probe !== undefined && ticks > Math.max(leastTicks, this.probeTicksMax);
  }

  /** Release 0.3 cannot decode a probe. */
  private canProbe(node: Address): boolean {
    return this.context.isReachable(node) && this.context.peers.isNewerThan03(node);
  }

  private replicasOf(key: string): Address[] {
    const { context } = this;
    const replicas = context.ring().preferenceList(key, context.options.replicas);
    return replicas.map(({ address }) => address);
  }

  /** A probe has fewer steps than a command, and a node that barely passes would soon be slow again. */
  private get probeTicksMax(): number {
    return this.usual.limitTicks / 2;
  }
}
