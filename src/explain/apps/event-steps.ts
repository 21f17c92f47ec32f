/** Describes the steps of programs that are events: Redis commands, assertions, exits and faults. */

import type { AppEvent, EventOf, SimulationEvent } from '../../history/event';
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
  /** The state in which it leaves its machine, for a time that `input` does not give. */
  readonly outage?: 'down' | 'paused' | undefined;
  /** Whether the subject of `input` is a part of its machine, as in `disk on c1 is full`. */
  readonly namesMachine?: boolean;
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

/** What distinguishes one kind of step from the others. */
type Details = Pick<EventStep, 'input'> & Partial<EventStep>;
type Call = NonNullable<RecordedStep['call']>;

function describeStep(recorded: RecordedStep, plan: TimedPlan, helpers: Helpers): EventStep {
  const { event, call } = recorded;
  const { id, time, node = '' } = event;
  const source = call
    ? helpers.lineOf(parseSite(call))
    : parseSource('source' in event ? event.source : '');
  const common = { ...PLAIN_STEP, event: id, lastEvent: id, time, node, source, fault: id };
  return { ...common, ...detailsOf(recorded, plan) };
}

function detailsOf(recorded: RecordedStep, plan: TimedPlan): Details {
  const { event, call } = recorded;
  if (call !== undefined && event.kind !== 'appInterrupted') return describeCommand(call, recorded);
  if (isAppEvent(event)) return describeProgramEvent(event, call, plan);
  if (event.kind === 'changed') return describeFaultStep(event, plan);
  return describeLifecycle(event, plan);
}

function describeCommand(call: Call, { event, reply, isReceived }: RecordedStep): Details {
  const { command, args, key, resends } = call;
  const result = reply && `${shorten(reply)}${isReceived ? '' : ' (not received)'}`;
  const effects = [result ?? 'no reply'];
  // The methods of `ringsim/client` are in lower case.
  const isWrite = /^[a-z]/.test(command) ? command !== 'get' : mayWrite([command, ...args]);
  // A script and the number of its keys are no data.
  const data = command.startsWith('EVAL') ? args.slice(2) : args;
  const values = [...data, reply ?? ''].flatMap((each) => valuesIn(each));
  return {
    input: `${formatCall(call)}${resends === 0 ? '' : ' (resent)'}`,
    effects,
    actions: effects,
    isMishap: isReceived !== true || Reflect.get(event, 'isError') === true,
    call: { key, values, isWrite },
  };
}

/** @param call the command that the event has interrupted, if it has */
function describeProgramEvent(event: AppEvent, call: Call | undefined, plan: TimedPlan): Details {
  const [input = ''] = describeAppEvent(event, plan, call && formatCall(call)).split('\n');
  if (isFailure(event))
    return { role: 'failure', input: input.length > FAILURE_MAX ? input.split(': ')[0]! : input };
  if (event.kind === 'appInterrupted') {
    const interrupted = call && { key: call.key, values: [], isWrite: false };
    const outage = ['crash', 'power-failure', 'terminate'].includes(event.fault)
      ? 'down'
      : undefined;
    return { role: 'fault', fault: event.step, input, outage, call: interrupted };
  }
  return { input, isMishap: event.kind !== 'appAsserted' && event.kind !== 'appExited' };
}

/** Describes a crash, a pause, or the end of one. */
function describeLifecycle(event: SimulationEvent, plan: TimedPlan): Details {
  const isCrash = event.kind === 'crashed' || event.kind === 'clientCrashed';
  const step = isCrash ? stepOf({ ...event, kind: 'crashed' }, plan) : undefined;
  const input = step && 'unsynced' in step ? 'lost power' : describeAction(event, plan);
  const outage = isCrash ? 'down' : event.kind === 'paused' ? 'paused' : undefined;
  const isRecovery = RECOVERIES.some((kind) => kind === event.kind);
  return isRecovery ? { input, isRecovery } : { input, role: 'fault', outage };
}

/** Describes a step that changes the network, a clock, a disk or a program. */
function describeFaultStep(event: EventOf<'changed'>, plan: TimedPlan): Details {
  const stepNamed = (id: string) => plan.faults.find((step) => step.id === id);
  const textOf = (step: ResolvedFault) => describeFault(step, plan.tickMicros) || event.text;
  const fault = event.step;
  const step = stepNamed(fault);
  if (step === undefined) return { input: event.text, role: 'fault', fault };
  if ('upgrade' in step) return { input: 'was upgraded', role: 'fault' };
  const healed = 'heal' in step ? stepNamed(step.heal) : undefined;
  if (healed) return { input: `end of ${textOf(healed)}`, isRecovery: true, fault: healed.id };
  const input = describeCut(step) ?? textOf(step);
  // A step that begins no fault of a device restores it.
  const isRecovery = hasEffect(step, 'device') && faultTimeline([step]).length === 0;
  const namesMachine = 'disk' in step || 'clock' in step;
  return isRecovery ? { input, isRecovery, fault } : { input, role: 'fault', fault, namesMachine };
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
