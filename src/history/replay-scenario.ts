/** Builds a scenario that replays a run, with every time, target node and coordinator fixed. */

import type { RunRecord } from './run';
import { omitUndefined } from '../common/omit-undefined';
import { isClient } from '../host/base/address';
import type { FaultStep } from '../scenario/model/fault-plan';
import { hasPrograms } from '../scenario/model/under-test';
import type { Scenario } from '../scenario/model/scenario';
import type { OperationStep } from '../scenario/sections/workload';
import { isScheduled } from '../scenario/sections/schedule';
import type { SeededScenario } from '../scenario/model/seeding';
import { INJECTED, isExecutionOf } from '../scenario/model/step-ids';

/**
 * Returns a scenario that lists the run's executed faults and operations as explicit steps.
 * Removing one of these steps does not change the times, target nodes or coordinators of the
 * others.
 * @param kept the fault steps that stay as written; by default those of programs, because they depend
 * on `withFaults` and on restarts
 */
export function replayScenario(
  { scenario, plan }: Pick<RunRecord, 'scenario' | 'plan'>,
  kept = hasPrograms(scenario) ? scenario.faults : [],
): Scenario {
  const { workload } = scenario;
  const clients = 'clients' in workload ? { clients: workload.clients } : {};
  // A schedule runs its own operations and faults again.
  const isListed = (step: { id: string }) => !(scenario.schedule && isScheduled(step));
  const operations = plan.operations.filter(isListed).map((operation): OperationStep => {
    const { request: _request, coordinator: found, asked, ...step } = operation;
    // The operation has no actual coordinator if no suitable node was up. In that case, keep the
    // coordinator that the original step asked for, if any. A step cannot name the standalone
    // coordinator, which is the default wherever it exists.
    const coordinator = found === undefined || isClient(found) ? asked : found;
    return { ...step, ...(coordinator === undefined ? {} : { coordinator }) };
  });
  const isOfKept = ({ id }: FaultStep) => kept.some((step) => `${id} `.startsWith(`${step.id} `));
  const isInjected = ({ id }: FaultStep) => hasPrograms(scenario) && id.startsWith(INJECTED);
  const executed = plan.faults.filter(
    (step) => isListed(step) && !isOfKept(step) && !isInjected(step),
  );
  const faults = [...kept, ...executed.map(({ rule: _rule, ...step }): FaultStep => step)];
  return {
    ...scenario,
    workload: { announcements: plan.announcements, operations, ...clients },
    faults,
  };
}

/**
 * Returns a scenario that replays a run up to tick `now`. A run that its clients have ended keeps its
 * time limit, because a report compares it with runs that may take longer.
 */
export function replayUntil(run: RunRecord, now: number): Scenario {
  const replayed = replayScenario(run);
  const hasEnded = hasPrograms(replayed) && run.counts.ticks !== undefined;
  if (hasEnded) return replayed;
  // An `addOwner` step makes its node start as a spare, even if the run never reaches the step.
  const pending = run.scenario.faults.flatMap((step) =>
    'addOwner' in step &&
    !replayed.faults.some(({ id }) => isExecutionOf(id, (name) => name === step.id))
      ? { id: step.id, at: now, addOwner: step.addOwner, ...omitUndefined({ spare: step.spare }) }
      : [],
  );
  return { ...replayed, faults: [...replayed.faults, ...pending], durationTicks: now };
}

export function seededReplay(run: Pick<RunRecord, 'scenario' | 'plan' | 'seed'>): SeededScenario {
  return { scenario: replayScenario(run), seed: run.seed };
}
