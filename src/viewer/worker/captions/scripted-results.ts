/** Describes how each operation that a scenario lists has ended. */

import type { History } from '../../../history/history';
import type { RunRecord } from '../../../history/run';
import { type Address, nodeName } from '../../../host/base/address';
import { STATES } from '../../data/cluster-state';
import { MAY_HAVE_HAPPENED, nameOperation, verdictOf } from './plain-words';

export interface ScriptedResult {
  /** The id of the operation. */
  readonly id: string;
  /** The tick at which it ended, or at which it began if it never ended. */
  readonly at: number;
  /** A sentence about the operation and its result. */
  readonly text: string;
}

export function scriptedResults(history: History, { plan }: RunRecord): ScriptedResult[] {
  if (plan.operations.length === 0) return [];
  const ends = history.where({ kind: 'completed', client: 0 });
  const byRequest = new Map(ends.map((event) => [event.request, event]));
  const begun = new Set(history.where({ kind: 'invoked', client: 0 }).map((each) => each.request));
  return plan.operations.map(({ id, at, request, operation, key, coordinator }) => {
    const through = coordinator === undefined ? '' : ` through ${nodeName(coordinator)}`;
    const name = `The ${nameOperation({ operation, key })}${through}`;
    const end = byRequest.get(request);
    if (end === undefined && coordinator === undefined)
      return { id, at, text: `${name} failed: its coordinator was down.` };
    if (end === undefined) {
      const isBegun = begun.has(request);
      const verdict = isBegun && operation !== 'read' ? MAY_HAVE_HAPPENED : 'failed';
      return { id, at, text: `${name} ${verdict}: ${whyUnfinished(history, coordinator!, at)}.` };
    }
    return { id, at: end.time, text: `${name} ${verdictOf(end)}.` };
  });
}

function whyUnfinished(history: History, coordinator: Address, at: number): string {
  const node = nodeName(coordinator);
  const changes = history.where({
    kind: ['crashed', 'stopped', 'paused', 'resumed', 'started'],
    node,
  });
  // In its tick, an operation begins after the faults.
  const end = changes.find(({ kind, time }) => time > at && STATES[kind] === 'down');
  if (end !== undefined) return `${node} ${end.kind} before it answered`;
  return changes.at(-1)?.kind === 'paused' ? `${node} was paused` : 'the run ended first';
}
