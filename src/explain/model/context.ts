/** Gathers the facts of a replay that explainers need. */

import type { PassResult } from '../../run/task';
import type { Scenario } from '../../scenario/model/scenario';
import { ActiveFaults } from '../trace/active-faults';
import type { EventTrace } from '../trace/event-trace';
import type { ExplainContext } from './types';

export function contextOf(
  scenario: Scenario,
  { plan, omitsIds, innocent }: PassResult,
  trace: EventTrace,
): ExplainContext {
  const changes = new ActiveFaults(plan, trace.changes);
  return {
    scenario,
    faults: plan.faults,
    tickMicros: scenario.tickMicros,
    trace,
    changes,
    omitsIds,
    innocent,
  };
}
