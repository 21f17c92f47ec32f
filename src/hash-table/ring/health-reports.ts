/**
 * Reports local conditions that block ring changes, such as a failing disk, to the other nodes, so
 * that any node can explain why a change is stuck. The reports are only used for diagnosis. A
 * healthy node sends none.
 */

import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import type { RingCondition, RingHealth } from './consensus/ring-messages';

/**
 * Retry periods after which a peer's problem report expires, in case the message that clears it is
 * lost.
 */
const LIFETIME_PERIODS = 3;

interface Report {
  readonly conditions: readonly RingCondition[];
  periodsLeft: number;
}

export class HealthReports {
  private readonly received = new Map<Address, Report>();
  private wasHealthy = true;

  constructor(
    private readonly host: Host,
    private readonly members: () => Iterable<Address>,
    private readonly ownConditions: () => readonly RingCondition[],
  ) {}

  conditionsOf(node: Address): readonly RingCondition[] {
    if (node === this.host.self) return this.ownConditions();
    return this.received.get(node)?.conditions ?? [];
  }

  onReport(from: Address, { conditions }: RingHealth): void {
    this.received.set(from, { conditions, periodsLeft: LIFETIME_PERIODS });
  }

  onRetry(): void {
    for (const [node, report] of this.received) {
      if (--report.periodsLeft === 0) this.received.delete(node);
    }
    this.broadcast();
  }

  broadcast(): void {
    const report: RingHealth = { kind: 'ringHealth', conditions: this.ownConditions() };
    const isHealthy = report.conditions.length === 0;
    if (isHealthy && this.wasHealthy) return;
    this.wasHealthy = isHealthy;
    for (const member of this.members()) {
      if (member !== this.host.self) this.host.send(member, report);
    }
  }
}
