/**
 * The runs that test repair. A store need not repair a replica that has missed a write. One that repairs
 * missed puts must also repair missed deletes, or the replica keeps the deleted values forever.
 */

import { settleTicksOf } from '../../../analysis/measures/settle-time';
import { serves } from '../../../scenario/model/cluster-plugins';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import type { RingRunType } from './ring-run';
import { Writer } from './writer';

/** The deletes get more time, so that a repair that picks keys at random cannot fail by bad luck. */
const SETTLE_TIMES = { put: 2, delete: 8 };

/** Both runs of a seed have the same keys and faults, and differ only in the operation that is missed. */
export function missed(operation: 'put' | 'delete'): RingRunType {
  return ({ scenario, random, targets, allows }) => {
    const { nodes, victim, storeMessages: messages } = targets;
    if (!allows('loss', 'partition') || !serves(scenario.cluster, 'delete')) return undefined;
    const coordinator = nodes.find((node) => node !== victim)!;
    const writer = new Writer(random.stream('search: missed writes'), scenario, { coordinator });
    const at = writer.writeAll(targets.firstTick);
    const endsAt = writer.writeAll(at + 1, operation);
    const loss: FaultStep = {
      id: `generated missed ${operation}s`,
      at,
      link: { loss: 1 },
      to: { nodes: [victim] },
      messages,
      for: endsAt - at,
    };
    const withinTicks = SETTLE_TIMES[operation] * settleTicksOf(scenario);
    return {
      faults: [loss],
      operations: writer.operations,
      endTick: endsAt + 1,
      onlyCheck: { check: 'replicasAgree', withinTicks },
    };
  };
}
