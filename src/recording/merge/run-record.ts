/** Describes a recorded history as a run, for the code that checks and explains runs. */

import { RUN_VERSION, type RunRecord } from '../../history/run';
import {
  DROP_REASONS,
  type DropReason,
  type EventSink,
  type ViewFor,
} from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';

export class RunRecordBuilder implements EventSink {
  readonly kinds = ['sent', 'delivered', 'lost', 'dropped'] as const;
  private readonly counts = { sent: 0, duplicated: 0, delivered: 0, lost: 0, bytes: 0 };
  private readonly dropped = Object.fromEntries(
    DROP_REASONS.map((reason) => [reason, 0]),
  ) as Record<DropReason, number>;

  on(event: ViewFor<RunRecordBuilder>): void {
    if (event.kind === 'dropped') this.dropped[event.reason]++;
    else this.counts[event.kind]++;
    if (event.kind === 'sent') this.counts.bytes += event.bytes;
  }

  /** A recorded run has no seed, no plan and no fingerprint. */
  build(scenario: Scenario, events: number): RunRecord {
    const network = { ...this.counts, dropped: { ...this.dropped } };
    return {
      version: RUN_VERSION,
      scenario,
      seed: '',
      plan: { announcements: [], operations: [], faults: [] },
      counts: { events, network, commandsDropped: 0 },
      fingerprint: '',
      checkPoints: [],
    };
  }
}
