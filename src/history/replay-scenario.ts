/** Builds a scenario that replays a run, with all random choices and rules already resolved. */

import type { RunRecord } from './run';
import type { FaultStep } from '../scenario/model/fault-plan';
import type { Scenario } from '../scenario/model/scenario';
import type { OperationStep } from '../scenario/parts/workload';

/**
 * Turns the run's plan into explicit steps. If one step is then removed, the others keep their
 * times, target nodes and coordinators.
 */
export function replayScenario({ scenario, plan }: Pick<RunRecord, 'scenario' | 'plan'>): Scenario {
  const { workload } = scenario;
  const clients = 'clients' in workload ? { clients: workload.clients } : {};
  const operations = plan.operations.map((operation): OperationStep => {
    const { request: _request, coordinator: found, asked, ...step } = operation;
    // Fall back to the requested coordinator if the operation had none, because that node was down
    // or no node was up.
    const coordinator = found ?? asked;
    return { ...step, ...(coordinator === undefined ? {} : { coordinator }) };
  });
  const faults = plan.faults.map(({ rule: _rule, ...step }): FaultStep => step);
  return {
    ...scenario,
    workload: { announcements: plan.announcements, operations, ...clients },
    faults,
  };
}
