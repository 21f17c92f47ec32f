/** Selects and describes the calls and faults that led to an event of a user's program. */

import type { SimulationEvent } from '../../../history/event';
import { loggedBug } from '../../../scenario/model/app-events';
import { hasEffect } from '../../../scenario/model/fault-traits';
import { describeAction } from '../format/describe-event';
import { describeFault } from '../format/describe-fault';
import type { TimedPlan } from '../times';
import { faultTimeline } from '../../state/fault-timeline';
import type { StoryStep } from '../types';
import { describeAppEvent, formatCall, isAppEvent, shorten } from '../format/describe-app-event';
import type { Relevance } from './relevance';
import { type RecordedStep, RECOVERIES } from './story-recorder';

const STEPS_MAX = 20;
/** The report shows the steps around this many of the earliest and of the latest faults. */
const FAULTS_MAX = 3;
/** Steps that are farther than this from the failure and from every fault are omitted. */
const DISTANCE_MAX = 3;

/** Describes the recorded steps, oldest first, omitting unrelated assertions that held. */
export function describeSteps(
  recorded: readonly RecordedStep[],
  subject: SimulationEvent,
  plan: TimedPlan,
): StoryStep[] {
  const name = subject.kind === 'appAsserted' ? subject.name : undefined;
  return recorded
    .filter(({ event }) => event.kind !== 'appAsserted' || event.name === name || !event.holds)
    .map((step) => describeStep(step, plan));
}

function describeStep(
  { event, call, reply, isReceived }: RecordedStep,
  plan: TimedPlan,
): StoryStep {
  const { id, time, node: host = '' } = event;
  const source = call?.source ?? ('source' in event ? event.source : '');
  const step = { id, time, host, source };
  if (call !== undefined && event.kind !== 'appInterrupted') {
    const text = `${formatCall(call)}${call.resends === 0 ? '' : ' (resent)'}`;
    const result = reply && `${shorten(reply)}${isReceived ? '' : ' (not received)'}`;
    return { ...step, role: 'call', command: call.command, text, result: result ?? 'no reply' };
  }
  if (isAppEvent(event)) {
    const role = isFailure(event) ? 'failure' : event.kind === 'appInterrupted' ? 'fault' : 'note';
    return { ...step, role, text: describeAppEvent(event, plan, call && formatCall(call)) };
  }
  if (event.kind !== 'changed') {
    const text = describeAction(event, plan);
    return {
      ...step,
      role: RECOVERIES.some((kind) => kind === event.kind) ? 'recovery' : 'fault',
      text,
    };
  }
  const stepOf = (name: string) => plan.faults.find((fault) => fault.id === name);
  const fault = stepOf(event.step);
  const healed = fault !== undefined && 'heal' in fault ? stepOf(fault.heal) : undefined;
  const text = (fault && describeFault(healed ?? fault, plan.tickMicros)) ?? event.text;
  if (fault && hasEffect(fault, 'device') && faultTimeline([fault]).length === 0)
    return { ...step, role: 'recovery', text };
  return healed === undefined
    ? { ...step, role: 'fault', text }
    : { ...step, role: 'recovery', text: `ended: ${text}` };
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
  described: readonly StoryStep[],
  cited: readonly number[],
  { clues, polls }: Relevance,
): StoryStep[] {
  const steps = described.filter(({ id }) => !polls.has(id));
  const indexes = steps.map((_, i) => i);
  const all = indexes.filter((i) => steps[i]!.role === 'fault');
  const inApps = all.filter((i) => steps[i]!.host.startsWith('c'));
  const faults = (all.length > 2 * FAULTS_MAX && inApps.length > 0 ? inApps : all).filter(
    (_, n, { length }) => n < FAULTS_MAX || n >= length - FAULTS_MAX,
  );
  const recoveries = faults.flatMap((fault) => {
    const { host } = steps[fault]!;
    const end = steps.findIndex(
      (step, i) => i > fault && step.role === 'recovery' && step.host === host,
    );
    return end < 0 ? [] : end;
  });
  const ends = cited.map((id) => steps.findLastIndex((step) => step.id <= id));
  const nearest = (i: number, anchors: readonly number[]) =>
    Math.min(...anchors.map((anchor) => Math.abs(i - anchor)));
  // Halving the distance shows twice as many steps around the failure as around a fault.
  const distanceOf = (i: number) =>
    clues.includes(steps[i]!.id)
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
