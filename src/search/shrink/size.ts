/** Counts the parts of a scenario that shrinking removes. */

import type { Scenario } from '../../scenario/model/scenario';
import { expectedOperationCount } from '../../scenario/sections/clients';
import type { Script } from '../../scenario/sections/workload';

interface Counts {
  readonly steps: number;
  readonly operations: number;
  readonly nodes: number;
}

export function countsOf({ faults, schedule, workload, cluster }: Scenario): Counts {
  const { operations = [], clients }: Partial<Script> = 'course' in workload ? {} : workload;
  const asked = clients === undefined ? 0 : Math.round(expectedOperationCount(clients));
  return {
    steps: faults.length + (schedule?.steps.length ?? 0),
    operations: operations.length + asked,
    nodes: cluster.nodes,
  };
}

export function sizeOf(scenario: Scenario): number {
  const { steps, operations, nodes } = countsOf(scenario);
  return steps + operations + nodes;
}
