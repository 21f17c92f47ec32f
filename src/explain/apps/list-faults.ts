/** Lists the faults that a run of programs had, each with its length. */

import { describeSteps } from './event-steps';
import type { CallDescriber } from '../story/describe-calls';
import { withSource } from '../render/format-source';
import type { PassingRuns } from '../story/passing-runs';
import type { Story } from '../model/story';
import { durationOf, type TimedPlan, timeOf } from '../format/times';
import type { StoryRecorder } from './story-recorder';

/** @param rename replaces addresses with host names */
export function listFaults(
  recorder: StoryRecorder,
  describer: CallDescriber,
  plan: TimedPlan,
  passing: PassingRuns,
  rename: (text: string) => string,
): NonNullable<Story['faults']> {
  const { turns, helpers } = describer.trace;
  const steps = describeSteps(recorder.steps(), recorder.subject!, plan, rename, helpers);
  const faults = steps.filter(({ role }) => role === 'fault');
  // A step that lasts hits many calls.
  const firsts = faults.filter(
    (step) => faults.find(({ fault, node }) => fault === step.fault && node === step.node) === step,
  );
  const acts = [...turns.values()].flatMap((turn) => turn.acts.filter(({ fault }) => fault));
  const lines = firsts.map((step) => {
    const { node, time, event, fault, outage, namesMachine = false } = step;
    const act = acts.find((each) => each.fault!.id === event);
    const input = act ? describer.describeFault(act, true) : step.input;
    const source = act ? helpers.lineOf(act.site) : step.source;
    const end = steps.find(
      (each) =>
        each.event > event &&
        each.isRecovery &&
        each.node === node &&
        (node !== '' || each.fault === fault),
    );
    const hits = faults.filter((each) => each.fault === fault && each.node === node);
    const length = end && durationOf(end.time - time, plan);
    const isHalfOpen = plan.faults.some(
      (each) => each.id === fault && 'halfOpen' in each && each.halfOpen,
    );
    const what = [
      withSource(namesMachine ? `the ${input}` : `${node} ${input}`.trimStart(), source),
      length && outage === 'down' && `, and was down for ${length}`,
      length && (node === '' || outage === 'paused') && ` for ${length}`,
      isHalfOpen && '; the connection stayed half open',
      hits.length > 1 && `, ${hits.length} times until ${timeOf(hits.at(-1)!.time, plan)}`,
    ];
    return `At ${timeOf(time, plan)}, ${what.filter(Boolean).join('')}.`;
  });
  if (recorder.isTruncated) lines.unshift('The oldest calls and faults are omitted.');
  if (lines.length === 0) return { title: 'No fault came before that.', lines };
  if (passing.needsNoFault) return { title: 'Faults, although it also fails without them:', lines };
  return { title: passing.needsEachFault ? 'Faults needed:' : 'Faults before that:', lines };
}
