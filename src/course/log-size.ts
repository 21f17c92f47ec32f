/** Estimates the size of a run's dbg.log from its membership changes and operations. */

import type { FaultStep, Target } from '../scenario/model/fault-plan';
import { hasEffect, targetOf } from '../scenario/model/fault-traits';
import { type Scenario, startingNodes } from '../scenario/model/scenario';
import { expectedOperationCount } from '../scenario/sections/clients';

/** Typical size in bytes of a log line that reports a join or a removal. */
const CHANGE_BYTES = 56;
/**
 * Typical size in bytes of a log line about a store operation. Each operation logs one line when it
 * starts, one per replica, and one when it ends.
 */
const OPERATION_BYTES = 87;

/**
 * Number of log lines that a node start adds for each existing member: the new node and the member
 * each log the other's join.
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

/** Estimates how many join and removal lines each node logs because of a fault step. */
function changesOf(step: FaultStep, nodes: number): number {
  if (!hasEffect(step, 'down', 'up')) return 0;
  const each = hasEffect(step, 'up') ? PER_START : 'restartAfter' in step ? 1 + PER_START : 1;
  return each * timesOf(step) * countOf(targetOf(step), nodes);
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
