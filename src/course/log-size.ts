/** Estimates the size of a run's dbg.log from its membership changes and operations. */

import type { FaultStep, Target } from '../scenario/model/fault-plan';
import { type Scenario, startingNodes } from '../scenario/model/scenario';
import { expectedOperationCount } from '../scenario/parts/clients';

/** Typical size of a join or removal line. */
const CHANGE_BYTES = 56;
/**
 * Typical size of an operation line. One is logged at the start, at each replica, and at the end.
 */
const OPERATION_BYTES = 87;

/**
 * Log lines per cluster member for each node start: the new node logs the member's join, and the
 * member logs the new node's.
 */
const PER_START = 2;

export function estimatedLogBytes({ cluster, workload, faults }: Scenario): number {
  const { nodes, start, store } = cluster;
  const joins = start === 'joining' ? startingNodes(cluster).length : 0;
  const changes = faults.reduce((sum, step) => sum + changesOf(step, nodes), joins);
  const clients = 'clients' in workload ? workload.clients : undefined;
  const operations = clients === undefined ? 0 : expectedOperationCount(clients);
  const lines = 2 + (store?.replicas ?? 0);
  return changes * nodes * CHANGE_BYTES + operations * lines * OPERATION_BYTES;
}

/** The number of membership lines per node that a fault step produces. */
function changesOf(step: FaultStep, nodes: number): number {
  const times = timesOf(step);
  if ('crash' in step) {
    const each = step.restartAfter === undefined ? 1 : 1 + PER_START;
    return each * times * countOf(step.crash, nodes);
  }
  if ('start' in step) return PER_START * times * countOf(step.start, nodes);
  return 'leave' in step ? times * countOf(step.leave, nodes) : 0;
}

function timesOf(step: FaultStep): number {
  if ('at' in step) return 1;
  return 'every' in step ? 1 + (step.last - step.first) / step.every : step.times;
}

function countOf(target: Target, nodes: number): number {
  if ('nodes' in target) return target.nodes.length;
  if ('random' in target) return target.random;
  return 'draw' in target && target.draw === 'half' ? nodes / 2 : 1;
}
