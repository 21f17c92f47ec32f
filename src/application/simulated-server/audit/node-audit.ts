/** Judges the invariants of one boot of a node, and records the first violation of each. */

import type { Audit, AuditSubject } from '../../../host/base/audit';
import { recordEvent } from '../../../host/base/events';
import type { Host, TimerId } from '../../../host/host';
import type { Kernel } from '../../../simulation/kernel';
import { Violation } from './violation';

/** When something in progress was first and last reported. */
interface Sighting {
  readonly since: number;
  readonly sinceOnNode: number;
  round: number;
  count: number;
}

/**
 * Work that ends in a periodic sweep or after several timers may overrun its limit a little. A pause
 * of the node restarts the time.
 */
const LIMIT_FACTOR = 1.25;
/** If a limit is shorter than the time between audits, a few sightings may be a coincidence. */
const SIGHTINGS_MIN = 3;

export class NodeAudit implements Audit {
  private readonly violated = new Set<string>();
  private readonly sightings = new Map<string, Map<unknown, Sighting>>();
  private round = 0;

  constructor(
    private readonly kernel: Kernel,
    private readonly host: Host,
  ) {}

  require(holds: boolean, name: string, subject: AuditSubject = {}): void {
    if (holds || this.violated.has(name)) return;
    this.violated.add(name);
    recordEvent(this.host, new Violation(name, subject));
  }

  requireTimer(timer: TimerId | undefined, name: string): void {
    this.require(timer !== undefined && this.kernel.isPending(this.host.self, timer), name);
  }

  requireEnd(ticks: number, name: string, identity: unknown, subject?: AuditSubject): void {
    const { round } = this;
    const now = this.kernel.now;
    const nowOnNode = this.host.monotonicNow();
    const seen = this.sightings
      .getOrInsert(name, new Map())
      .getOrInsert(identity, { since: now, sinceOnNode: nowOnNode, round, count: 0 });
    seen.round = round;
    seen.count++;
    // A timer keeps the speed that the node's clock had when it was set.
    const age = Math.min(now - seen.since, nowOnNode - seen.sinceOnNode);
    this.require(age <= LIMIT_FACTOR * ticks || seen.count < SIGHTINGS_MIN, name, subject);
  }

  /** Forgets whatever the audit that has just run no longer reported. */
  endRound(): void {
    for (const byIdentity of this.sightings.values())
      for (const [identity, { round }] of byIdentity)
        if (round < this.round) byIdentity.delete(identity);
    this.round++;
  }

  onPaused(): void {
    this.sightings.clear();
  }
}
