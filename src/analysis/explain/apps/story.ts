/** Selects and describes the calls and faults that led to an event of a user's program. */

import type { SimulationEvent } from '../../../history/event';
import { loggedBug } from '../../../scenario/model/app-events';
import { hasEffect } from '../../../scenario/model/fault-traits';
import { describeAction } from '../format/describe-event';
import { describeFault } from '../format/describe-fault';
import type { TimedPlan } from '../times';
import { faultTimeline } from '../../state/fault-timeline';
import { parseSource } from '../story/system-trace';
import type { StoryStep } from '../story/types';
import { describeAppEvent, formatCall, isAppEvent, shorten } from '../format/describe-app-event';
import type { Relevance } from './relevance';
import { type RecordedStep, RECOVERIES } from './story-recorder';

const STEPS_MAX = 20;
/** The report shows the steps around this many of the earliest and of the latest faults. */
const FAULTS_MAX = 3;
/** Steps that are farther than this from the failure and from every fault are omitted. */
const DISTANCE_MAX = 3;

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

interface AppStep extends StoryStep {
  /** Whether the step ends a fault. */
  readonly isRecovery?: true;
}

/** Describes the recorded steps, oldest first, omitting unrelated assertions that held. */
export function describeSteps(
  recorded: readonly RecordedStep[],
  subject: SimulationEvent,
  plan: TimedPlan,
): AppStep[] {
  const name = subject.kind === 'appAsserted' ? subject.name : undefined;
  return recorded
    .filter(({ event }) => event.kind !== 'appAsserted' || event.name === name || !event.holds)
    .map((step) => describeStep(step, plan));
}

function describeStep(recorded: RecordedStep, plan: TimedPlan): AppStep {
  const { event, call, reply, isReceived } = recorded;
  const { id, time, node = '' } = event;
  const source = parseSource(call?.source ?? ('source' in event ? event.source : ''));
  const step = { ...PLAIN_STEP, event: id, lastEvent: id, time, node, source };
  if (call !== undefined && event.kind !== 'appInterrupted') {
    const input = `${formatCall(call)}${call.resends === 0 ? '' : ' (resent)'}`;
    const result = reply && `${shorten(reply)}${isReceived ? '' : ' (not received)'}`;
    const effects = [result ?? 'no reply'];
    return { ...step, input, effects, actions: effects };
  }
  if (isAppEvent(event)) {
    const fault = event.kind === 'appInterrupted' ? 'fault' : undefined;
    const [input = ''] = describeAppEvent(event, plan, call && formatCall(call)).split('\n');
    return { ...step, role: isFailure(event) ? 'failure' : fault, input };
  }
  const change = (input: string, isRecovery: boolean): AppStep =>
    isRecovery ? { ...step, input, isRecovery } : { ...step, input, role: 'fault' };
  const isRecovery = RECOVERIES.some((kind) => kind === event.kind);
  if (event.kind !== 'changed') return change(describeAction(event, plan), isRecovery);
  const stepOf = (name: string) => plan.faults.find((fault) => fault.id === name);
  const fault = stepOf(event.step);
  const healed = fault !== undefined && 'heal' in fault ? stepOf(fault.heal) : undefined;
  const text = (fault && describeFault(healed ?? fault, plan.tickMicros)) ?? event.text;
  if (healed) return change(`end of ${text}`, true);
  return change(text, !!fault && hasEffect(fault, 'device') && faultTimeline([fault]).length === 0);
}

export function isFailure(event: SimulationEvent): boolean {
  if (event.kind === 'appDropped') return true;
  if (event.kind === 'appExited') return event.isFailure;
  if (event.kind === 'appLogged') return loggedBug(event) !== undefined;
  return event.kind === 'appAsserted' && !event.holds && event.assertion !== 'sometimes';
}

/**
 * Keeps the clues, and the steps nearest to the cited events, to the faults and to their ends. Among
 * many faults, those that hit the programs take precedence over those of the cluster.
 * @param cited IDs of the subject and of the event that it conflicts with
 */
export function selectSteps(
  described: readonly AppStep[],
  cited: readonly number[],
  { clues, polls }: Relevance,
): StoryStep[] {
  const steps = described.filter(({ event }) => !polls.has(event));
  const indexes = steps.map((_, i) => i);
  const all = indexes.filter((i) => steps[i]!.role === 'fault');
  const inApps = all.filter((i) => steps[i]!.node.startsWith('c'));
  const faults = (all.length > 2 * FAULTS_MAX && inApps.length > 0 ? inApps : all).filter(
    (_, n, { length }) => n < FAULTS_MAX || n >= length - FAULTS_MAX,
  );
  const recoveries = faults.flatMap((fault) => {
    const { node } = steps[fault]!;
    const end = steps.findIndex((step, i) => i > fault && step.isRecovery && step.node === node);
    return end < 0 ? [] : end;
  });
  const ends = cited.map((id) => steps.findLastIndex((step) => step.event <= id));
  const nearest = (i: number, anchors: readonly number[]) =>
    Math.min(...anchors.map((anchor) => Math.abs(i - anchor)));
  // Halving the distance shows twice as many steps around the failure as around a fault.
  const distanceOf = (i: number) =>
    clues.includes(steps[i]!.event)
      ? 0
      : Math.min(nearest(i, ends) / 2, nearest(i, [...faults, ...recoveries]));
  const nearby = indexes
    .map((i) => ({ i, distance: distanceOf(i) }))
    .filter(({ distance }) => distance <= DISTANCE_MAX)
    .sort((a, b) => a.distance - b.distance || b.i - a.i)
    .slice(0, STEPS_MAX)
    .map(({ i }) => i);
  // Fill gaps of one step, because a note about the omission would also take one line.
  const isKept = (i: number) => i < 0 || nearby.includes(i);
  return indexes
    .filter((i) => isKept(i) || (isKept(i - 1) && isKept(i + 1)))
    .map((i) => described.indexOf(steps[i]!))
    .map((i, n, kept) => ({ ...described[i]!, omitted: i - (kept[n - 1] ?? -1) - 1 }));
}
