/**
 * Explains an event using only a saved event log, for runs that the current version of ringsim
 * cannot reproduce. The explanation covers as much of the causal chain as the log contains.
 */

import type { SimulationEvent } from '../history/event';
import type { EventLevel } from '../history/history';
import type { RunRecord } from '../history/run';
import { describeCausalChain } from './evidence/causal-chain';
import type { TickLength } from './format/times';
import { formatHeadline } from './format/describe-event';
import { formatLine } from './render/format-explanation';

export interface SavedHistory extends TickLength {
  readonly events: Iterable<SimulationEvent>;
  readonly level: EventLevel;
  readonly plan: RunRecord['plan'];
  readonly scenario?: RunRecord['scenario'];
}

/** Returns the lines that explain the event with this id. */
export function explainSavedEvent(history: SavedHistory, id: number): string[] {
  const { events, level, tickMicros } = history;
  const plan = { faults: history.plan.faults, tickMicros, scenario: history.scenario };
  const byId = new Map<number, SimulationEvent>();
  for (const event of events) {
    byId.set(event.id, event);
    if (event.id >= id) break;
  }
  const event = byId.get(id);
  if (event === undefined)
    return [`Event ${id} is not in the saved log. ${describeLogLevel(level)}`];
  const chain = [event];
  let cause = byId.get(event.cause);
  while (cause !== undefined) {
    chain.push(cause);
    cause = byId.get(cause.cause);
  }
  const first = chain.at(-1)!;
  const ids = chain.map((each) => each.id);
  const missing =
    first.cause === 0
      ? []
      : [
          `The preceding cause, event ${first.cause}, is not in the saved log. ${describeLogLevel(level)}`,
        ];
  return [
    formatHeadline(event, plan),
    '',
    'Causal chain, latest first:',
    ...describeCausalChain(ids, byId, plan).map((line) => `  ${formatLine(line, plan)}`),
    ...missing,
  ];
}

function describeLogLevel(level: EventLevel): string {
  return level === 'messages'
    ? 'The log was truncated at the --max-log limit.'
    : `This run was saved at level ${level}; use --save with --level messages to save every event.`;
}
