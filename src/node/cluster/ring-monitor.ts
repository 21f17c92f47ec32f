/** Reports a ring change that has stalled, and a node outside the ring that has lost contact with it. */

import type { Address } from '../../host/base/address';
import { addressOf } from '../../host/base/contact';
import { isMoving, votersOf } from '../../hash-table/ring/consensus/ring-state';
import { diagnose, isBlocking, type RingFacts } from '../../hash-table/ring/diagnosis';
import { ROUND_TICKS } from './greeting';
import type { IdentityStore } from './identity-store';
import type { NodeSession } from './session';
import { recordEvent } from '../../host/base/events';

/** The interval between checks. A problem is reported if three checks in a row find it. */
const CHECK_ROUNDS = 5_000 / ROUND_TICKS;
const CHECKS = 3;

export class RingMonitor {
  private rounds = 0;
  private blockedChecks = 0;
  private isolatedChecks = 0;

  constructor(
    private readonly session: NodeSession,
    private readonly identityStore: IdentityStore,
    private readonly view: {
      facts(): RingFacts;
      stalledSources(): Address[];
      isRecovering(): boolean;
    },
  ) {}

  get isStalled(): boolean {
    return this.blockedChecks >= CHECKS;
  }

  /** Whether this node has reported that no ring owner responds. */
  get isIsolated(): boolean {
    return this.isolatedChecks >= CHECKS;
  }

  onRound(): void {
    if (++this.rounds % CHECK_ROUNDS !== 0) return;
    const facts = this.view.facts();
    this.checkRingChange(facts);
    // Until the stored ring has been read, every node but the founders seems to be outside it.
    if (!this.view.isRecovering()) this.checkContact(facts);
  }

  private checkRingChange(facts: RingFacts): void {
    const awaitsDisk = facts.awaited.some((node) =>
      facts.conditionsOf(node).includes('diskStalled'),
    );
    const isBlocked = isMoving(facts.state) && (awaitsDisk || diagnose(facts).some(isBlocking));
    this.blockedChecks = isBlocked ? this.blockedChecks + 1 : 0;
    if (this.blockedChecks !== CHECKS) return;
    recordEvent(this.session.host, { kind: 'ringChangeStalled', from: this.view.stalledSources() });
  }

  /** The owners dial only the nodes that they remember, so they may never find another one again. */
  private checkContact({ state, isUnreachable }: RingFacts): void {
    const { identity, peers } = this.identityStore;
    const owners = votersOf(state);
    const isIsolated = owners.every(
      (owner) => owner !== identity.number && !peers.isConnected(owner),
    );
    this.isolatedChecks = isIsolated ? this.isolatedChecks + 1 : 0;
    if (this.isolatedChecks !== CHECKS) return;
    const known = owners.flatMap((owner) => peers.get(owner) ?? []);
    const tried = known.map((peer) => `${peer.id} at ${addressOf(peer)}`).join(', ');
    const fix = owners.some((owner) => isUnreachable?.(owner))
      ? 'Restart them with the right addresses in --advertise, or allow connections to those addresses'
      : 'Start them or, if their addresses have changed, restart this node with the new addresses in --join';
    this.session.report(
      'waiting',
      `cannot join the ring, because no ring owner responds (${tried}). ${fix}`,
    );
  }
}
