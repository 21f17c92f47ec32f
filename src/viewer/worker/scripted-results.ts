/** Describes how each operation that a scenario lists has ended. */

import type { History } from '../../history/history';
import type { RunRecord } from '../../history/run';
import { nodeName } from '../../host/base/address';
import { nameOperation, verdictOf } from './plain-words';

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
  return plan.operations.map(({ id, at, request, operation, key, coordinator }) => {
    const through = coordinator === undefined ? '' : ` through ${nodeName(coordinator)}`;
    const name = `The ${nameOperation({ operation, key })}${through}`;
    const end = byRequest.get(request);
    if (end === undefined) {
      const why = coordinator === undefined ? 'its coordinator was down' : 'it got no answer';
      return { id, at, text: `${name} failed: ${why}.` };
    }
    return { id, at: end.time, text: `${name} ${verdictOf(end)}.` };
  });
}
