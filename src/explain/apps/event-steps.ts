/** Describes the steps of programs that are events: Redis commands, assertions, exits and faults. */

import type { SimulationEvent } from '../../history/event';
import { loggedBug } from '../../scenario/model/app-events';
import { mayWrite } from '../../node/redis/procedures/command-keys';
import { hasEffect } from '../../scenario/model/fault-traits';
import { describeAction } from '../format/describe-event';
import { describeFault } from '../format/describe-fault';
import type { TimedPlan } from '../format/times';
import { nodeName } from '../../host/base/address';
import type { ResolvedFault } from '../../scenario/model/fault-plan';
import { joinWithAnd } from '../../common/join-with-and';
import { nodesIn, stepOf } from '../../analysis/state/fault-steps';
import { faultTimeline } from '../../analysis/state/fault-timeline';
import { valuesIn } from '../format/payload';
import type { Helpers } from '../story/helpers';
import { parseSite, parseSource } from '../story/system-trace';
import type { StoryStep } from '../model/story';
import { describeAppEvent, formatCall, isAppEvent, shorten } from '../format/describe-app-event';
import { type RecordedStep, RECOVERIES } from './story-recorder';

/** The headline has the whole of a failure's message. */
const FAILURE_MAX = 40;

/** An app has no `inspect()`, and the list does not follow its messages. */
export const PLAIN_STEP = {
  circumstances: [],
  changes: [],
  sent: [],
  effects: [],
  actions: [],
  isEssential: true,
  distance: 0,
};

export interface EventStep extends StoryStep {
  /** Whether the step ends a fault. */
  readonly isRecovery?: true;
  /** Equal for the events of one fault step, including its end. */
  readonly fault?: string | number;
  /** Whether it is an error or a long wait that does not fail the run. */
  readonly isMishap?: boolean;
  /** For a Redis command, its first key, and the values of its arguments and its reply. */
  readonly call?: { key: string; values: string[]; isWrite: boolean } | undefined;
}

/**
 * Describes the recorded steps, oldest first, omitting unrelated assertions that held.
 * @param rename replaces addresses with host names
 */
export function describeSteps(
  recorded: readonly RecordedStep[],
  subject: SimulationEvent,
  plan: TimedPlan,
  rename: (text: string) => string,
  helpers: Helpers,
): EventStep[] {
  const name = subject.kind === 'appAsserted' ? subject.name : undefined;
  return recorded
    .filter(({ event }) => event.kind !== 'appAsserted' || event.name === name || !event.holds)
    .map((each) => {
      const step = describeStep(each, plan, helpers);
      const input = each.event.kind === 'changed' ? rename(step.input) : step.input;
      return { ...step, node: rename(step.node), input };
    });
}

function describeStep(recorded: RecordedStep, plan: TimedPlan, helpers: Helpers): EventStep {
  const { event, call, reply, isReceived } = recorded;
  const { id, time, node = '' } = event;
  const source = call
    ? helpers.lineOf(parseSite(call))
    : parseSource('source' in event ? event.source : '');
  const step = { ...PLAIN_STEP, event: id, lastEvent: id, time, node, source, fault: id };
  if (call !== undefined && event.kind !== 'appInterrupted') {
    const input = `${formatCall(call)}${call.resends === 0 ? '' : ' (resent)'}`;
    const result = reply && `${shorten(reply)}${isReceived ? '' : ' (not received)'}`;
    const effects = [result ?? 'no reply'];
    const words = [call.command, ...call.args];
    // The methods of `ringsim/client` are in lower case.
    const isWrite = /^[a-z]/.test(call.command) ? call.command !== 'get' : mayWrite(words);
    const data = call.command.startsWith('EVAL') ? call.args.slice(2) : call.args;
    const values = [...data, reply ?? ''].flatMap((each) => valuesIn(each));
    return {
      ...step,
      input,
      effects,
      actions: effects,
      isMishap: isReceived !== true || Reflect.get(event, 'isError') === true,
      call: { key: call.key, values, isWrite },
    };
  }
  if (isAppEvent(event)) {
    const [input = ''] = describeAppEvent(event, plan, call && formatCall(call)).split('\n');
    if (isFailure(event))
      return {
        ...step,
        role: 'failure',
        input: input.length > FAILURE_MAX ? input.split(': ')[0]! : input,
      };
    const isMishap = event.kind !== 'appAsserted' && event.kind !== 'appExited';
    if (event.kind === 'appInterrupted')
      return {
        ...step,
        role: 'fault',
        fault: event.step,
        input,
        call: call && { key: call.key, values: [], isWrite: false },
      };
    return { ...step, input, isMishap };
  }
  const change = (input: string, isRecovery: boolean): EventStep =>
    isRecovery ? { ...step, input, isRecovery } : { ...step, input, role: 'fault' };
  const crash =
    (event.kind === 'crashed' || event.kind === 'clientCrashed') &&
    stepOf({ ...event, kind: 'crashed' }, plan);
  if (crash && 'unsynced' in crash) return change('lost power', false);
  const isRecovery = RECOVERIES.some((kind) => kind === event.kind);
  if (event.kind !== 'changed') return change(describeAction(event, plan), isRecovery);
  const named = (name: string) => plan.faults.find((fault) => fault.id === name);
  const fault = named(event.step);
  if (fault && 'upgrade' in fault) return change('was upgraded', false);
  const healed = fault !== undefined && 'heal' in fault ? named(fault.heal) : undefined;
  const text = (fault ? describeFault(healed ?? fault, plan.tickMicros) : '') || event.text;
  if (healed) return { ...change(`end of ${text}`, true), fault: healed.id };
  const isOver = !!fault && hasEffect(fault, 'device') && faultTimeline([fault]).length === 0;
  return { ...change((fault && describeCut(fault)) ?? text, isOver), fault: event.step };
}

function describeCut(step: ResolvedFault): string | undefined {
  if (!('partition' in step) || step.oneWay === true || step.partition.length !== 2)
    return undefined;
  const [few, many] = step.partition.map(nodesIn).sort((a, b) => a.length - b.length);
  const [one, other] = [few!, many!].map((nodes) => joinWithAnd(nodes.map(nodeName)));
  return `${one!} ${few!.length > 1 ? 'were' : 'was'} cut off from ${other!}`;
}

export function isFailure(event: SimulationEvent): boolean {
  if (event.kind === 'appDropped') return true;
  if (event.kind === 'appExited') return event.isFailure;
  if (event.kind === 'appLogged') return loggedBug(event) !== undefined;
  return event.kind === 'appAsserted' && !event.holds && event.assertion !== 'sometimes';
}
