/** Describes an event for a student: without the IDs of steps, or the names of messages. */

import { nodesIn } from '../../analysis/state/fault-steps';
import { quoteValue } from '../../common/quote-value';
import { describeEvent, describeResult } from '../../explain/format/describe-event';
import { describeFault } from '../../explain/format/describe-fault';
import { renamerOf, withHostNames } from '../../explain/format/host-names';
import { timedPlanOf } from '../../explain/format/times';
import type { AnsweredEvent, EventOf, OutcomeEvent, SimulationEvent } from '../../history/event';
import type { RunRecord } from '../../history/run';
import { isHealable } from '../../scenario/model/fault-traits';
import { healableIds } from '../../scenario/model/step-ids';
import { describePartition } from '../data/describe-partition';

/** @param members names the event's member, or all that its handler has treated alike */
export function plainWords(event: SimulationEvent, run: RunRecord, members = ''): string {
  const named = withHostNames(event, run.scenario);
  const { node = '' } = named;
  const whom = members || ('member' in event ? event.member : '');
  switch (event.kind) {
    case 'changed':
      return renamerOf(run.scenario)(describeChange(event, run));
    case 'started':
      return `${node} ${event.boot === 1 ? 'started' : 'restarted'}`;
    case 'joined':
      return `${node} added ${whom} to its table`;
    case 'returned':
      return `${node} learned that ${whom} had rejoined`;
    case 'suspected':
    case 'removed':
      return `${node} ${event.kind} ${whom}`;
    case 'aliveAgain':
      return `${node} stopped suspecting ${whom}`;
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

/** The one verdict that every panel gives an operation. A read without a result has simply failed. */
export function verdictOf(end: AnsweredEvent | OutcomeEvent): string {
  const { operation, outcome, reason, siblings = [] } = end;
  const isRead = operation === 'read';
  const values = siblings.length > 1 && `returned ${siblings.map(quoteValue).join(' and ')}`;
  const why = reason === '' || (isRead && reason === 'no such key') ? '' : `: ${reason}`;
  const unknown = isRead ? 'failed' : 'may or may not have taken effect';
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
  if ('partition' in fault) {
    const [subject, verb, state] = describePartition(fault.partition.map(nodesIn), fault.oneWay);
    return `${subject} ${verb} ${isEnd ? 'no longer ' : ''}${state}`;
  }
  const what = describeFault(fault, scenario.tickMicros);
  return `${isHealable(fault) ? `a fault ${isEnd ? 'ended' : 'began'}` : 'this happened'}: ${what}`;
}
