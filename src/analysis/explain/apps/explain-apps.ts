/** Explains an event of a user's program by its calls and the faults, without the cluster's messages. */

import type { SimulationEvent } from '../../../history/event';
import { nodeName } from '../../../host/base/address';
import { appMachines, type Scenario } from '../../../scenario/model/scenario';
import { describeEvent, formatHeadline } from '../format/describe-event';
import { type TimedPlan, timeOf } from '../times';
import type { Passes } from '../passes';
import { withSource } from '../story/format-source';
import type { StoryStep } from '../story/types';
import { type Explanation, headline } from '../types';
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
  const machines = appMachines(scenario);
  const names = new Map<string, string>(
    machines.map((each) => [nodeName(each.address), each.name]),
  );
  const rename = (text: string) => text.replace(/\bc\d+\b/g, (name) => names.get(name) ?? name);
  // The text of a fault step names machines, and quotes none of the programs' data.
  const changes = recorded.flatMap(({ event }) => (event.kind === 'changed' ? event.id : []));
  const named = (step: StoryStep): StoryStep => ({
    ...step,
    node: rename(step.node),
    input: changes.includes(step.event) ? rename(step.input) : step.input,
  });
  const steps = selectSteps(all, [id, ...conflict], relevanceTo(subject, recorded)).map(named);
  const files = new Map(machines.map(({ name, app }) => [name, fileName(app.run)]));
  const shown = { ...subject, node: rename(subject.node!) } as SimulationEvent;
  const programs = [...files]
    .flatMap(([name, file]) =>
      steps.some(({ node }) => node === name) ? `${name} runs ${file}` : [],
    )
    .join(', ');
  const located = (locate: (source: string) => string) =>
    'source' in shown ? { ...shown, source: locate(shown.source) } : shown;
  const stuck = recorder.isOver ? undefined : describeStuck(shown, files.get(shown.node!)!, plan);
  const story = {
    headline:
      stuck ??
      describeEvent(
        located(() => ''),
        plan,
      ),
    source: all.find(({ event }) => event === id)?.source,
    reads: [],
    steps,
    programs,
  };
  const faults = recorder.isTruncated
    ? 'The oldest calls and faults are omitted.'
    : describeFaults(all.map(named), id, plan);
  return [
    headline(stuck ? `${stuck}.` : formatHeadline(located(fileName), plan), faults),
    { role: 'steps', code: 'apps', story },
  ];
}

function describeStuck({ node, time }: SimulationEvent, file: string, plan: TimedPlan): string {
  return `${node} (${file}) had not finished when the run ended. It was last active at ${timeOf(time, plan)}`;
}

/** Lists the faults without calling them the cause, which only shrinking can establish. */
function describeFaults(steps: readonly StoryStep[], id: number, plan: TimedPlan): string {
  const faults = steps.filter((step) => step.role === 'fault' && step.event !== id);
  if (faults.length === 0) return 'No fault came before that.';
  if (faults.length > NAMED_FAULTS_MAX)
    return `${faults.length} faults came before that; shrink removes those that do not matter.`;
  return faults
    .map(({ time, node, input, source }) => {
      const what = node === '' ? `a fault began: ${input}` : `${node} ${input}`;
      return `At ${timeOf(time, plan)}, ${withSource(what, source)}.`;
    })
    .join(' ');
}

function fileName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
