/** The invariants of the request path: every request ends, and then leaves nothing behind. */

import type { Command } from '../../../hash-table/requests/command';
import type { Audit } from '../../../host/base/audit';
import type { ActiveNode } from '../../../node/cluster/active-node';
import type { ServerReactor } from '../server-reactor';
import type { Monitor } from './monitor';

export class RequestMonitor implements Monitor {
  /** The time that each command in progress may take. */
  private readonly unanswered = new Map<Command, number>();

  constructor(
    private readonly audit: Audit,
    private readonly active: ActiveNode,
    private readonly reactor: ServerReactor,
  ) {}

  onSubmitted(command: Command): void {
    const { store, clockGuard, context } = this.active.store;
    // The eventual engine may need one quorum call to read, and another to write.
    const calls = store.isAtomic ? 1 : 3;
    // A read gets the full timeout even after it has waited for the node to check its clock.
    const waits = clockGuard?.status().state === 'unchecked' ? 1 : 0;
    this.unanswered.set(command, (waits + calls) * context.options.operationTimeoutTicks);
  }

  onAnswered(command: Command): void {
    this.unanswered.delete(command);
  }

  check(): void {
    const { audit, active, unanswered } = this;
    const { store, scan, clients } = active;
    for (const [command, limitTicks] of unanswered)
      audit.requireEnd(limitTicks, 'commandEndsByDeadline', command, { key: command.key });
    for (const part of [store.calls, store.forwarder, scan, active.readers]) part.audit(audit);
    store.linearizable?.coordinator.audit(audit);
    if (unanswered.size > 0 || scan.isBusy) return;
    audit.require(!this.reactor.holdsSlots, 'idleNodeHoldsNoSlot');
    audit.require(active.cancelable.size === 0 && !clients.isCommitting, 'endedCommandIsForgotten');
  }
}
