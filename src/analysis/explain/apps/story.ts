/** Selects and words the steps that lead to an event of a user's program. */

import type { SimulationEvent } from '../../../history/event';
import { describeEvent } from '../format/describe-event';
import { describeFault } from '../format/describe-fault';
import type { TimedPlan } from '../format/times';
import type { StoryStep } from '../types';
import { describeAppEvent, formatCall, isAppEvent, shorten } from './describe-app-event';
import { type RecordedStep, RECOVERIES } from './story-recorder';

const STEPS_MAX = 20;
/** The number of latest faults whose surroundings are shown, in the apps and in the cluster. */
const FAULTS_MAX = 4;
/** Steps that are farther than this from the failure and from every fault are omitted. */
const DISTANCE_MAX = 3;

/** Returns every step that can bear on the subject, oldest first. */
export function tellSteps(
  recorded: readonly RecordedStep[],
  subject: SimulationEvent,
  plan: TimedPlan,
): StoryStep[] {
  const name = subject.kind === 'appAsserted' ? subject.name : undefined;
  return recorded
    .filter(({ event }) => event.kind !== 'appAsserted' || event.name === name || !event.holds)
    .map((step) => tell(step, plan));
}

function tell({ event, call, reply, isReceived }: RecordedStep, plan: TimedPlan): StoryStep {
  const { id, time, node: host = '' } = event;
  const source = call?.source ?? ('source' in event ? event.source : '');
  const step = { id, time, host, source };
  if (call !== undefined && event.kind !== 'appInterrupted') {
    const text = `${formatCall(call)}${call.resends === 0 ? '' : ' (resent)'}`;
    const result = reply && `${shorten(reply)}${isReceived ? '' : ' (not received)'}`;
    return { ...step, role: 'call', text, result: result ?? 'no reply' };
  }
  if (isAppEvent(event)) {
    const role = isFailure(event) ? 'failure' : event.kind === 'appInterrupted' ? 'fault' : 'note';
    return { ...step, role, text: describeAppEvent(event, plan, call && formatCall(call)) };
  }
  if (event.kind !== 'changed') {
    const text = describeEvent(event, plan).slice(host.length + 1);
    return { ...step, role: RECOVERIES.includes(event.kind) ? 'recovery' : 'fault', text };
  }
  const stepOf = (name: string) => plan.faults.find((fault) => fault.id === name);
  const fault = stepOf(event.step);
  const healed = fault !== undefined && 'heal' in fault ? stepOf(fault.heal) : undefined;
  const text = (fault && describeFault(healed ?? fault, plan.tickMicros)) ?? event.text;
  return healed === undefined
    ? { ...step, role: 'fault', text }
    : { ...step, role: 'recovery', text: `ended: ${text}` };
}

export function isFailure(event: SimulationEvent): boolean {
  if (event.kind === 'appExited') return event.isFailure;
  return event.kind === 'appAsserted' && !event.holds && event.assertion !== 'sometimes';
}

/**
 * Keeps the steps nearest to the cited events, to the latest faults and to their ends.
 * @param cited IDs of the subject and of the event that it conflicts with
 */
export function selectSteps(steps: readonly StoryStep[], cited: readonly number[]): StoryStep[] {
  const indexes = steps.map((_, i) => i);
  const latest = (role: StoryStep['role'], isInApp: boolean) =>
    indexes
      .filter((i) => steps[i]!.role === role && steps[i]!.host.startsWith('c') === isInApp)
      .slice(-FAULTS_MAX);
  const inApps = [...latest('fault', true), ...latest('recovery', true)];
  const inCluster = [...latest('fault', false), ...latest('recovery', false)];
  const ends = cited.map((id) => steps.findLastIndex((step) => step.id <= id));
  const nearest = (i: number, anchors: readonly number[]) =>
    Math.min(...anchors.map((anchor) => Math.abs(i - anchor)));
  // The steps before the failure matter most, and the surroundings of the cluster's faults least.
  const distanceOf = (i: number) =>
    Math.min(nearest(i, ends) / 2, nearest(i, inApps), 0.5 + 2 * nearest(i, inCluster));
  return indexes
    .map((i) => ({ i, distance: distanceOf(i) }))
    .filter(({ distance }) => distance <= DISTANCE_MAX)
    .sort((a, b) => a.distance - b.distance || b.i - a.i)
    .slice(0, STEPS_MAX)
    .sort((a, b) => a.i - b.i)
    .map(({ i }, n, kept) => ({ ...steps[i]!, omitted: i - (kept[n - 1]?.i ?? -1) - 1 }));
}
