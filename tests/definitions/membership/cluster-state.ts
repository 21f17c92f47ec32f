/** The state of a cluster at any point of its event log. Each `id` is the last event to include. */

import type { EventView } from '../../../src/host/base/events';
import { startingNodes } from '../../../src/scenario/model/scenario';
import { type Answer, eventsOf, type Log, lossChanges } from '../definition';

/** Computes a function once for each log, because finding a threshold asks many times. */
export function perLog<T>(compute: (log: Log) => T): (log: Log) => T {
  const results = new WeakMap<Log, T>();
  return (log) => {
    if (!results.has(log)) results.set(log, compute(log));
    return results.get(log)!;
  };
}

export const lifecycles = perLog((log) => eventsOf(log, 'started', 'crashed', 'stopped'));
export const viewEvents = perLog((log) =>
  eventsOf(log, 'knewAll', 'joined', 'returned', 'suspected', 'aliveAgain', 'removed', 'left'),
);

export function nodesOf({ scenario }: Log): number[] {
  return Array.from({ length: scenario.cluster.nodes }, (_, i) => i + 1);
}

/** Returns the start of a node's current boot, or undefined if it is down. */
export function bootOf(log: Log, node: number, id: number): EventView<'started'> | undefined {
  const last = lifecycles(log).findLast((each) => each.node === node && each.id <= id);
  return last?.kind === 'started' ? last : undefined;
}

export function liveNodes(log: Log, id: number): number[] {
  return nodesOf(log).filter((node) => bootOf(log, node, id) !== undefined);
}

/** Returns what a node has recorded about a member in its current boot. */
export function opinions(log: Log, node: number, member: number, id: number) {
  const since = bootOf(log, node, id)?.id ?? Infinity;
  return viewEvents(log)
    .filter((each) => each.node === node && each.id > since && each.id <= id)
    .filter(({ data }) =>
      data.kind === 'knewAll'
        ? startingNodes(log.scenario.cluster).includes(member)
        : data.member === member,
    );
}

export function isInView(log: Log, node: number, member: number, id: number): boolean {
  const last = opinions(log, node, member, id).findLast(
    ({ kind }) => kind !== 'suspected' && kind !== 'aliveAgain',
  );
  return last !== undefined && last.kind !== 'removed' && last.kind !== 'left';
}

export function ringRequests({ run }: Log) {
  return run.plan.faults.filter(
    (step) => 'addOwner' in step || 'removeOwner' in step || 'forceRemove' in step,
  );
}

export const lastFault = perLog((log) => {
  const faults = eventsOf(log, 'started', 'crashed', 'stopped', 'paused', 'resumed', 'changed');
  return Math.max(
    0,
    ...faults.map(({ time }) => time),
    ...lossChanges(log),
    ...ringRequests(log).map(({ at }) => at),
  );
});

/** Returns the tick since which a condition has held, or Infinity if it is false at the end. */
export function heldSince(changes: readonly EventView[], holds: (id: number) => boolean): number {
  const sorted = changes.toSorted((a, b) => a.id - b.id);
  return sorted[sorted.findLastIndex(({ id }) => !holds(id)) + 1]?.time ?? Infinity;
}

/** Judges something that happened at `time`, which is Infinity if it has not. */
export function byDeadline({ end }: Log, time: number, deadline: number): Answer {
  if (time < Infinity && time <= deadline) return 'pass';
  return deadline < end ? 'fail' : 'unknown';
}

export function allOf(answers: readonly Answer[]): Answer {
  if (answers.includes('fail')) return 'fail';
  return answers.length === 0 || answers.includes('unknown') ? 'unknown' : 'pass';
}

export function passIf(holds: boolean): Answer {
  return holds ? 'pass' : 'fail';
}

/** Returns the next start or failure of any of the nodes, or else the end of the run. */
export function nextLifecycle(log: Log, id: number, ...nodes: number[]) {
  const next = lifecycles(log).find((each) => each.id > id && nodes.includes(each.node));
  return next ?? { id: Infinity, time: log.end };
}

export const pauses = perLog((log) =>
  eventsOf(log, 'paused').map(({ node, id, time }) => {
    const ends = eventsOf(log, 'paused', 'resumed', 'crashed', 'stopped');
    const end = ends.find((each) => each.node === node && each.id > id);
    return { node, from: time, to: end?.time ?? Infinity };
  }),
);
