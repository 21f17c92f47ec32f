/** Describes an event for a student: without the IDs of steps, or the names of messages. */

import { quoteValue } from '../../../common/quote-value';
import { describeEvent, describeResult } from '../../../explain/format/describe-event';
import { describeFault } from '../../../explain/format/describe-fault';
import { renamerOf, withHostNames } from '../../../explain/format/host-names';
import { timedPlanOf } from '../../../explain/format/times';
import type { AnsweredEvent, EventOf, OutcomeEvent, SimulationEvent } from '../../../history/event';
import type { RunRecord } from '../../../history/run';
import { isHealable } from '../../../scenario/model/fault-traits';
import { healableIds } from '../../../scenario/model/step-ids';

export const MAY_HAVE_HAPPENED = 'may or may not have taken effect';

/** @param members names the event's member, or all that its handler has treated alike */
export function plainWords(event: SimulationEvent, run: RunRecord, members = ''): string {
  const named = withHostNames(event, run.scenario);
  const { node = '' } = named;
  switch (event.kind) {
    case 'changed':
      return renamerOf(run.scenario)(describeChange(event, run));
    case 'started':
      return `${node} ${event.boot === 1 ? 'started' : 'restarted'}`;
    case 'joined':
      return `${node} added ${members} to its table`;
    case 'returned':
      return `${node} saw a higher incarnation of ${members}`;
    case 'suspected':
    case 'removed':
      return `${node} ${event.kind} ${members}`;
    case 'aliveAgain':
      return `${node} stopped suspecting ${members}`;
    case 'handedOff':
      return `${node} dropped its copy of ${quoteValue(event.key)}`;
    case 'answered':
      return `${node}'s ${nameOperation(event)} ${verdictOf(event)}`;
    case 'completed':
      return `the ${nameOperation(event)} through ${node} ${verdictOf(event)}`;
    default:
      return describeEvent(named, { ...timedPlanOf(run), omitsIds: true });
  }
}

/** Returns a phrase such as `read of "mango"`. */
export function nameOperation(of: {
  readonly operation: string;
  readonly key: string;
  readonly command?: { readonly name: string } | undefined;
}): string {
  const name = of.command?.name ?? (of.operation === 'put' ? 'write' : of.operation);
  return `${name} of ${quoteValue(of.key)}`;
}

/** Returns the end of a sentence that begins with `n1 asks n2`. */
export function describeRequest(of: { operation: string; key: string; value: string }): string {
  const key = quoteValue(of.key);
  if (of.operation === 'read') return `for ${key}`;
  if (of.operation === 'delete') return `to delete ${key}`;
  // The new value of an increment, for example, depends on the old one.
  const isPlain = ['create', 'update', 'put'].includes(of.operation) && of.value !== '';
  return isPlain ? `to set ${key} to ${quoteValue(of.value)}` : `to change ${key}`;
}

/** The store gives the reason `exists` for any unmet condition, such as that of `EXPIRE GT`. */
export function hasUnmetCondition({
  operation,
  outcome,
  reason,
}: AnsweredEvent | OutcomeEvent): boolean {
  return (
    outcome === 'fail' && reason === 'exists' && !['create', 'setIfAbsent'].includes(operation)
  );
}

/** The one verdict that every panel gives an operation. A read without a result has simply failed. */
export function verdictOf(end: AnsweredEvent | OutcomeEvent): string {
  const { operation, outcome, reason, siblings = [] } = end;
  if (hasUnmetCondition(end)) return 'changed nothing: its condition did not hold';
  const isRead = operation === 'read';
  const values = siblings.length > 1 && `returned ${siblings.map(quoteValue).join(' and ')}`;
  const why = reason === '' || (isRead && reason === 'no such key') ? '' : `: ${reason}`;
  const unknown = isRead ? 'failed' : MAY_HAVE_HAPPENED;
  return (outcome === 'unknown' ? unknown : values || describeResult(end)) + why;
}

function describeChange(event: EventOf<'changed'>, { plan, scenario }: RunRecord): string {
  const step = plan.faults.find(({ id }) => id === event.step);
  if (step === undefined) return event.text;
  const isEnd = 'heal' in step;
  const fault = isEnd
    ? plan.faults.findLast(({ id, at }) => at <= step.at && healableIds(id).includes(step.heal))
    : step;
  if (fault === undefined) return 'a fault ended';
  const what = describeFault(fault, scenario.tickMicros);
  return `${isHealable(fault) ? `a fault ${isEnd ? 'ended' : 'began'}` : 'this happened'}: ${what}`;
}
