/** How the steps of a schedule, timed or untimed, act on a simulation. */

import { allNodes, nodeName } from '../../host/base/address';
import type { Host } from '../../host/host';
import type { ProposedFault } from '../../plugins/running/plugin-api';
import { nodeFault } from '../../plugins/running/property-monitor';
import type { FaultStep } from '../../scenario/model/fault-plan';
import type { Scenario } from '../../scenario/model/scenario';
import {
  nodeOfStep,
  type Schedule,
  type TimedStep,
  toOperation,
} from '../../scenario/sections/schedule';
import type { OperationStep } from '../../scenario/sections/workload';
import type { Kernel } from '../../simulation/kernel';
import type { IdleStep } from '../faults/idle-steps';

export interface ScheduleRunner {
  readonly idle: readonly IdleStep[];
  /** The next tick of a schedule that has steps left and no end, which prolongs the run. */
  readonly nextTick?: number | undefined;
  /** Returns the host of a plug-in, if it differs from that of its node. */
  hostFor?(host: Host): Host;
  /** Sends a message for a machine, if `Kernel.send` would bypass the schedule. */
  readonly send?: Kernel['send'];
}

export interface ScheduleTarget {
  readonly kernel: Kernel;
  readonly scenario: Scenario;
  addFault(step: FaultStep): void;
  addOperation(step: OperationStep): void;
  reportFault(fault: ProposedFault): void;
}

/** An invariant may excuse runs with certain faults, so it must see those that a schedule implies. */
export function impliedFaults({ maxDelayTicks, pause }: Schedule, count: number): ProposedFault[] {
  const nodes = allNodes(count);
  const faults: ProposedFault[] = [{ kind: 'link' }];
  if (maxDelayTicks === undefined)
    faults.push({ kind: 'partition', groups: nodes.map((node) => [nodeName(node)]) });
  return pause === true ? faults.concat(nodes.map((node) => nodeFault('pause', node))) : faults;
}

export function reportImpliedFaults(target: ScheduleTarget, schedule: Schedule): void {
  target.kernel.at(schedule.from, 'faults', () => {
    for (const fault of impliedFaults(schedule, target.scenario.cluster.nodes))
      target.reportFault(fault);
  });
}

/** Performs an operation, action, restart, crash or start. */
export function inject(target: ScheduleTarget, step: TimedStep, id: string): void {
  const { at, unsynced } = step;
  const node = { nodes: [nodeOfStep(step)] };
  const crash = { id, at, crash: node, ...(unsynced && { unsynced }) };
  if (step.operation !== undefined) target.addOperation(toOperation(step, id));
  else if (step.act !== undefined)
    target.addFault({ id, at, act: step.act, to: node, ...(step.value && { value: +step.value }) });
  else if ('start' in step) target.addFault({ id, at, start: node });
  else target.addFault('restart' in step ? { ...crash, restartAfter: 1 } : crash);
}
