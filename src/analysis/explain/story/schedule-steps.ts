/** Lists the steps of a schedule, each with what its node did. */

import { toSimulationEvent } from '../../../history/event';
import { EVENT_LEVELS } from '../../../history/history';
import { nodeName } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import type { Message } from '../../../host/base/message';
import { isAutomatic, isSegment } from '../../../host/base/segment';
import { pluginMessagesOf, type Scenario } from '../../../scenario/model/scenario';
import {
  isUntimed,
  nodeOfStep,
  type Schedule,
  type Step,
  stepId,
  stepsOf,
  type TimedStep,
} from '../../../scenario/parts/schedule';
import { abridge } from '../format/abridge';
import { describeOperation, describeResult, quoteValue } from '../format/describe-event';
import { formatMessage, nameOfMessage } from '../format/message-fields';
import { timeOf } from '../times';
import type { Passes } from '../passes';
import type { Explanation } from '../types';

const STEPS_MAX = 40;
const EFFECTS_MAX = 7;

interface Row {
  readonly step: TimedStep;
  text: string;
  /** The IDs of the events that belong to the step. */
  readonly handlers: number[];
  readonly effects: Set<string>;
}

/** Adds the steps up to event `last` after the headline. */
export function* withScheduleSteps(
  scenario: Scenario,
  last: { readonly id: number; readonly time: number },
  explanation: Explanation,
): Passes<Explanation> {
  const { schedule, cluster } = scenario;
  if (schedule === undefined) return explanation;
  const isTimed = !isUntimed(schedule);
  const rows = (isTimed ? (schedule.steps as TimedStep[]) : yield* withTimes(schedule, last.id))
    .filter(({ at }) => at <= last.time)
    .map((step): Row => ({ step, text: describeStep(step), handlers: [], effects: new Set() }));
  if (rows.length === 0) return explanation;
  const { pause = false, maxDelayTicks, until = Infinity } = schedule;
  const isStepwise = pause && maxDelayTicks === undefined;
  const kinds = pluginMessagesOf(cluster);
  const sent = new Map<
    number,
    { kind: string; from: number; text: string; isAutomatic: boolean; row?: Row }
  >();
  let handling: Row | undefined;
  let seen = 0;
  const on = (view: EventView) => {
    const { id, kind, node, time, cause } = view;
    if ((seen = id) > last.id || time > until) return;
    const input = kind === 'delivered' ? sent.get(cause) : undefined;
    const own = rows.filter(({ step }) => step.at <= time && nodeOfStep(step) === node);
    const current = own.filter(({ step }) => step.at === time);
    const delivery =
      input &&
      current.findLast(({ step }) => step.deliver === input.kind && step.from === input.from);
    if (delivery) delivery.text = `received ${input.text}`;
    // In a timed schedule, a message from a node to itself continues the step that sent it.
    // So does a TCP handshake, which has no step of its own.
    const continues = input?.isAutomatic === true || (isTimed && input?.from === node);
    if (kind === 'delivered') handling = continues ? input.row : delivery;
    else if (kind === 'timer' && isTimed) handling = (isStepwise ? own : current).at(-1);
    else if (kind === 'timer') handling = timerRow(rows, view, schedule);
    else if (['command', 'acted', 'crashed', 'started', 'stored'].includes(kind))
      handling = own.findLast(({ step }) => isStepwise || step.at >= time - 1);
    handling?.handlers.push(id);
    const setter = kind === 'timer' ? rows.findIndex((row) => row.handlers.includes(cause)) : -1;
    if (setter >= 0 && rows[setter] !== handling)
      handling?.effects.add(`the timer of step ${setter + 1} fired`);
    const event = toSimulationEvent(view);
    if (event.kind === 'sent' && kinds.includes(event.type)) {
      const text = `${formatMessage(event.type, event.message ?? {})} from ${event.node}, sent at ${timeOf(time, scenario)}`;
      const message = view.data as Message;
      const needsNoStep = isSegment(message) && isAutomatic(message);
      const name = nameOfMessage(event.type, event.message);
      sent.set(id, {
        kind: name,
        from: node,
        text,
        isAutomatic: needsNoStep,
        ...(handling && { row: handling }),
      });
      const isShown = needsNoStep ? message.type === 'refuse' : !isTimed || event.to !== event.node;
      const sender =
        handling && nodeOfStep(handling.step) !== node && isSegment(message)
          ? `${event.node} `
          : '';
      if (isShown) handling?.effects.add(`${sender}sent ${name}`);
    } else if (event.kind === 'storeEvent')
      handling?.effects.add(formatMessage(event.name, event.fields));
    else if (event.kind === 'invariantViolated') handling?.effects.add(`violated ${event.name}`);
    else if (event.kind === 'completed')
      handling?.effects.add(`the ${describeOperation(event)} ${describeResult(event)}`);
  };
  yield { sinks: [{ kinds: EVENT_LEVELS.messages, on }], isEnough: () => seen >= last.id };
  const lines = rows.map(({ step, text, handlers, effects }, i) => {
    const phrases = [text, ...abridge([...effects], EFFECTS_MAX)].join('; ');
    // A step without events of its own points to the next event.
    const id = rows.slice(i).find((row) => row.handlers.length > 0)?.handlers[0] ?? last.id;
    return {
      id,
      time: step.at,
      handlers,
      text: `${i + 1}. ${'waitTicks' in step ? 'time' : nodeName(nodeOfStep(step))} ${phrases}`,
    };
  });
  // If nothing happens between the steps, a causal slice would only repeat them.
  const isComplete = isStepwise && last.time <= until && rows.length <= STEPS_MAX;
  return explanation
    .filter(({ role }) => role !== 'steps' || !isComplete)
    .toSpliced(1, 0, {
      role: 'steps',
      title: 'Steps of the schedule',
      lines: abridge(lines, STEPS_MAX),
    });
}

/** Returns the steps that acted by an event, each with the time at which it last did. */
function* withTimes(schedule: Schedule, lastId: number): Passes<TimedStep[]> {
  const times = new Map<string, number>();
  let seen = 0;
  const on = ({ id, time, data }: EventView<'note'>) => {
    if ((seen = id) <= lastId) times.set(data.text, time);
  };
  yield { sinks: [{ kinds: ['note'], on }], isEnough: () => seen >= lastId };
  let at = schedule.from - 1;
  return stepsOf(schedule).map((step, i) => {
    at = times.get(stepId(i)) ?? at + 1 + (step.waitTicks ?? Infinity);
    return { ...step, at };
  });
}

/** An untimed `wake` has the time of its last timer, and a delivery can make it fire more. */
function timerRow(
  rows: readonly Row[],
  { node, time, data }: EventView,
  { from, pause }: Schedule,
) {
  if (time < from || (data !== 'store' && data !== 'protocol')) return undefined;
  const running = rows.findIndex(({ step }) => step.at >= time);
  const current = rows[running];
  if (current?.step.at === time && nodeOfStep(current.step) === node) return current;
  return rows.findLast(
    ({ step }, i) => step.wake === node && (pause ? i <= running : i === running),
  );
}

/** A delivery keeps this text only if it does not happen. */
function describeStep(step: Step): string {
  const { deliver, from, operation, key, value, unsynced } = step;
  if (deliver !== undefined) return `did not receive ${deliver} from ${nodeName(from)}`;
  if (operation !== undefined)
    return `was asked to ${operation} ${quoteValue(key)}${value === undefined ? '' : ` ${quoteValue(value)}`}`;
  if ('act' in step) return `ran the action ${step.act}${value === undefined ? '' : `(${value})`}`;
  if ('wake' in step) return 'ran its timers';
  if ('waitTicks' in step) return 'passed';
  if ('stall' in step) return 'stopped syncing its disk';
  if ('sync' in step) return 'synced its disk';
  if ('start' in step) return 'started';
  return `${unsynced ? 'lost power' : 'crashed'}${'restart' in step ? ' and restarted' : ''}`;
}
