/**
 * Replaces a scenario's repeating, event-triggered and random faults with the concrete faults that
 * one run executed.
 */

import type { EventSink, ViewFor } from '../../host/base/events';
import { isClient } from '../../host/base/address';
import type { RunRecord } from '../../history/run';
import { replayScenario } from '../../history/replay-scenario';
import { actionOf, type FaultStep, type ResolvedFault } from '../../scenario/model/fault-plan';
import type { Scenario } from '../../scenario/model/scenario';
import type { OperationStep } from '../../scenario/sections/workload';
import { isExecutionOf } from '../../scenario/model/step-ids';
import { isPlanted, isPreload } from '../../hash-table/messages/request-numbers';

/**
 * The fields of a fault step that say when and how the fault ends. A recorded run omits them and
 * lists the end as a separate step, so they are copied from the original step.
 */
const END_FIELDS = ['for', 'restartAfter', 'wipe'];

/**
 * Turns each fault that a run executed into a step with a fixed tick, fixed nodes and its original
 * duration.
 */
export function materialize(run: RunRecord): Scenario {
  const { faults: rules } = run.scenario;
  const names = new Set(rules.map(({ id }) => id));
  const isOwn = ({ id }: ResolvedFault) => isExecutionOf(id, (name) => names.has(name));
  const applied = run.plan.faults.filter((step) => isOwn(step) && !hasEmptyTarget(step));
  return { ...replayScenario(run), faults: applied.map(withEnd) };
}

function hasEmptyTarget(step: ResolvedFault): boolean {
  const nodes = Object.values(actionOf(step)).map((target) => {
    return (target as { readonly nodes?: readonly unknown[] } | undefined)?.nodes;
  });
  return nodes.some((found) => found?.length === 0);
}

function withEnd({ rule, ...step }: ResolvedFault): FaultStep {
  const ends = Object.entries(rule).filter(([name]) => END_FIELDS.includes(name));
  return { ...step, ...Object.fromEntries(ends) };
}

/**
 * Records the client requests that coordinators receive, so that a scenario can list them as
 * explicit operations.
 */
export class ClientRequestRecorder implements EventSink {
  readonly kinds = ['invoked'] as const;
  readonly operations: OperationStep[] = [];
  /** The put of each preloaded key, until a client uses the key. */
  private readonly preloads = new Map<string, OperationStep>();

  on({ node, time, data }: ViewFor<ClientRequestRecorder>): void {
    const { client, operation, key, value, options } = data;
    if (isPreload(data) && !isPlanted(data))
      this.preloads.set(key, { id: `preload ${key}`, at: time, operation, key, value });
    if (client === 0) return;
    const preload = this.preloads.get(key);
    if (this.preloads.delete(key)) this.operations.unshift(preload!);
    // A request that has any options has zero for those that it does not set.
    const { quorum = 0, ttlTicks = 0, expected = '' } = options ?? {};
    this.operations.push({
      id: `asked ${this.operations.length + 1}`,
      at: time,
      operation,
      key,
      value,
      ...(isClient(node) ? {} : { coordinator: node }),
      ...(quorum === 0 ? {} : { quorum }),
      ...(ttlTicks === 0 ? {} : { ttlTicks }),
      ...(operation === 'compareAndSet' ? { expected } : {}),
    });
  }
}
