/** Explains an event of a user's program by its calls and the faults, without the cluster's messages. */

import type { SimulationEvent } from '../../../history/event';
import { nodeName, parseAddress } from '../../../host/base/address';
import { appMachines, type Scenario } from '../../../scenario/model/scenario';
import { formatHeadline } from '../format/describe-event';
import { type TimedPlan, timeOf } from '../times';
import type { Passes } from '../passes';
import type { Explanation, StoryStep } from '../types';
import { relevanceTo } from './relevance';
import { isFailure, selectSteps, describeSteps } from './story';
import { StoryRecorder } from './story-recorder';

/** The headline lists the faults if there are at most this many. */
const NAMED_FAULTS_MAX = 2;

/** @param isEvidence whether `appsPass` cites the event, which may be a stuck app's last event */
export function* explainAppEvent(
  scenario: Scenario,
  id: number,
  isEvidence = false,
): Passes<Explanation> {
  const recorder = new StoryRecorder(id, (event) => !isEvidence || isFailure(event));
  const run = yield { sinks: [recorder], isEnough: () => recorder.isOver };
  const subject = recorder.subject!;
  const plan = { faults: run.plan.faults, tickMicros: scenario.tickMicros, omitsIds: run.omitsIds };
  const recorded = recorder.steps();
  const all = describeSteps(recorded, subject, plan);
  const conflict = subject.kind === 'appAsserted' && subject.conflict > 0 ? [subject.conflict] : [];
  const steps = selectSteps(all, [id, ...conflict], relevanceTo(subject, recorded)).map((step) => {
    return { ...step, source: fileName(step.source) };
  });
  const programs = Object.fromEntries(
    appMachines(scenario).map(({ address, app }) => [nodeName(address), fileName(app.run)]),
  );
  const headline = recorder.isOver
    ? formatHeadline(
        'source' in subject ? { ...subject, source: fileName(subject.source) } : subject,
        plan,
      )
    : describeStuck(subject, programs[subject.node!]!, plan);
  const faults = recorder.isTruncated
    ? 'The oldest calls and faults are omitted.'
    : describeFaults(all, id, plan);
  const { lifecycles } = recorder;
  const placed = steps.filter(({ host }) => host !== '');
  return [
    { role: 'headline', text: `${headline} ${faults}`.trimEnd() },
    {
      role: 'calls',
      event: id,
      programs,
      steps,
      outages: lifecycles.outagesSince(0),
      tickMicros: plan.tickMicros,
      nodes: [...new Set(placed.map(({ host }) => host))],
      marks: placed.flatMap(({ time, host: node, role, command: text = role.toUpperCase() }) =>
        role === 'note' || role === 'recovery' ? [] : { time, node, text, weight: 3 },
      ),
      stateAt: (node, time) => lifecycles.stateOf(parseAddress(node)!, time),
    },
  ];
}

function describeStuck({ node, time }: SimulationEvent, file: string, plan: TimedPlan): string {
  return `${node} (${file}) had not finished when the run ended. It was last active at ${timeOf(time, plan)}.`;
}

/** Lists the faults without calling them the cause, which only shrinking can establish. */
function describeFaults(steps: readonly StoryStep[], id: number, plan: TimedPlan): string {
  const faults = steps.filter((step) => step.role === 'fault' && step.id !== id);
  if (faults.length === 0) return 'No fault came before that.';
  if (faults.length > NAMED_FAULTS_MAX)
    return `${faults.length} faults came before that; shrink removes those that do not matter.`;
  return faults
    .map(({ time, host, text, source }) => {
      const what = host === '' ? `a fault began: ${text}` : `${host} ${text}`;
      return `At ${timeOf(time, plan)}, ${what}${source === '' ? '' : ` (${fileName(source)})`}.`;
    })
    .join(' ');
}

function fileName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
