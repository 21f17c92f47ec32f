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
      const mayHaveHappened = begun.has(request) && operation !== 'read';
      return {
        id,
        at,
        text: `${name} ${describeUnfinished(history, coordinator!, at, mayHaveHappened)}.`,
      };
    }
    return { id, at: end.time, text: `${name} ${verdictOf(end)}.` };
  });
}

function describeUnfinished(
  history: History,
  coordinator: Address,
  at: number,
  mayHaveHappened: boolean,
): string {
  const node = nodeName(coordinator);
  const changes = history.where({
    kind: ['crashed', 'stopped', 'paused', 'resumed', 'started'],
    node,
  });
  // In its tick, an operation begins after the faults.
  const end = changes.find(({ kind, time }) => time > at && STATES[kind] === 'down');
  if (end !== undefined)
    return `${mayHaveHappened ? MAY_HAVE_HAPPENED : 'failed'}: ${node} ${end.kind} before it answered`;
  // A later step, such as the end of the pause, can still let it succeed.
  const why = changes.at(-1)?.kind === 'paused' ? `: ${node} is paused` : '';
  return `is still waiting when the run ends${why}`;
}
