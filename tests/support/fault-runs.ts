/** Runs small clusters under a fault plan and records every event. */

import type { Application } from '../../src/application/application';
import { createApplication } from '../../src/application/create-application';
import type { FaultStep, ResolvedFault } from '../../src/scenario/model/fault-plan';
import { cluster, type ClusterOptions } from '../../src/scenario/builder/cluster';
import type { Scenario } from '../../src/scenario/model/scenario';
import { DROP_REASONS, type EventView, type EventName } from '../../src/host/base/events';
import { ALL_KINDS } from './course-runs';

/** Membership timeouts so long that no node is ever suspected, so all nodes keep gossiping. */
export const NEVER_SUSPECT = { failTicks: 10_000, removeTicks: 20_000 };

/** A completed run. */
export class FaultRun {
  readonly events: EventView[] = [];
  readonly application: Application;

  constructor(
    readonly scenario: Scenario,
    seed = '1',
  ) {
    const sink = { kinds: ALL_KINDS, on: (event: EventView) => this.events.push(event.copy()) };
    this.application = createApplication(scenario, seed, [sink]);
    this.application.advance();
  }

  get fingerprint(): string {
    return this.application.run().fingerprint;
  }

  get resolved(): readonly ResolvedFault[] {
    return this.application.run().plan.faults;
  }

  of(...kinds: EventName[]): EventView[] {
    return this.events.filter(({ kind }) => kinds.includes(kind));
  }

  /** Node lifecycle events after startup, formatted as `crashed n3 at 20`. */
  get lifecycle(): string[] {
    const events = this.of('started', 'crashed', 'stopped', 'paused', 'resumed');
    return events.filter(({ time }) => time > 1).map(formatEvent);
  }

  /**
   * The outcome of each message on a link (`got`, `lost` or a drop reason), by the tick it was
   * sent.
   */
  fates(from: number, to: number): Map<number, string[]> {
    const sent = new Map<number, EventView>();
    const fates = new Map<number, string[]>();
    for (const event of this.events) {
      if (event.kind === 'sent' && event.node === from && event.a === to) {
        sent.set(event.id, event);
      }
      const cause = sent.get(event.cause);
      if (cause === undefined || !['delivered', 'lost', 'dropped'].includes(event.kind)) continue;
      const fate = event.kind === 'delivered' ? 'got' : event.kind;
      const shown = fate === 'dropped' ? DROP_REASONS[event.b]! : fate;
      fates.set(cause.time, [...(fates.get(cause.time) ?? []), shown]);
    }
    return fates;
  }

  /** Returns the send ticks of the messages on a link that had the given outcome. */
  ticks(from: number, to: number, fate: string): number[] {
    return [...this.fates(from, to)].filter(([, all]) => all.includes(fate)).map(([tick]) => tick);
  }
}

/** Runs a fault plan, by default on five nodes for 80 ticks. */
export function faultRun(
  faults: readonly FaultStep[],
  changes: Partial<ClusterOptions> = {},
  seed = '1',
): FaultRun {
  return new FaultRun(cluster({ nodes: 5, durationTicks: 80, ...changes, faults }), seed);
}

/** Converts resolved faults back into a fault plan. */
export function asPlan(resolved: readonly ResolvedFault[]): FaultStep[] {
  return resolved.map(({ rule: _rule, ...step }) => step);
}

function formatEvent({ kind, node, time }: EventView): string {
  return `${kind} n${node} at ${time}`;
}
