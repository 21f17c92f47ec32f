/** Explains an event of a user's program by its calls and the faults, without the cluster's messages. */

import type { SimulationEvent } from '../../../history/event';
import { nodeName } from '../../../host/base/address';
import { appMachines, hasPrograms } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import { describeEvent, formatHeadline } from '../format/describe-event';
import { withHostNames } from '../format/host-names';
import { type TimedPlan, timeOf } from '../times';
import type { Passes } from '../passes';
import { firstLineOf } from '../story/describe-calls';
import { formatSource, withSource } from '../story/format-source';
import { parseSource, SystemTrace } from '../story/system-trace';
import type { StoryStep } from '../story/types';
import { type Explanation, headline } from '../types';
import { tellPrograms } from './program-story';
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
  const trace = new SystemTrace(() => recorder.isOver);
  const sinks = hasPrograms(scenario) ? [recorder, trace] : [recorder];
  const run = yield { sinks, isEnough: () => recorder.isOver };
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
  const end = recorder.isOver ? subject.time : (run.counts.ticks ?? scenario.durationTicks);
  const traced = new Set(
    recorded.flatMap(({ event }) => (isTraced(event) && event.id !== id ? event.id : [])),
  );
  const others = all.filter(({ event }) => !traced.has(event)).map(named);
  const { steps, notes } =
    sinks.includes(trace) && [...trace.turns.values()].some(({ lines }) => lines.size > 0)
      ? tellPrograms(scenario, trace, others, subject, end)
      : { steps: selectSteps(all, [id, ...conflict], relevanceTo(subject, recorded)).map(named) };
  const files = new Map(machines.map(({ name, app }) => [name, fileName(app.run)]));
  const shown = withHostNames(subject, scenario);
  const programs = [...files]
    .flatMap(([name, file]) =>
      steps.some(({ node }) => node === name) ? `${name} runs ${file}` : [],
    )
    .join(', ');
  // One handler often logs every error and exits, so the logged error says where the failure began.
  const logged = recorded
    .map(({ event }) => event)
    .findLast(
      (event) =>
        event.kind === 'appLogged' &&
        event.stream === 'stderr' &&
        event.node === subject.node &&
        event.time === subject.time,
    );
  const error =
    shown.kind === 'appExited' && shown.error === '' && logged?.kind === 'appLogged'
      ? logged
      : undefined;
  const source = parseSource((error ?? ('source' in shown ? shown : undefined))?.source);
  const [title = '', ...evidence] = describeEvent(
    { ...shown, source: '' } as SimulationEvent,
    plan,
  ).split('\n');
  const what = title + (error ? ` after it logged ${firstLineOf(error.text)}` : '');
  const stuck = recorder.isOver ? undefined : describeStuck(shown, files.get(shown.node!)!, plan);
  const story = {
    headline: stuck ?? what,
    source,
    evidence,
    ...(notes && { notes }),
    reads: [],
    steps,
    programs,
  };
  const faults = recorder.isTruncated
    ? 'The oldest calls and faults are omitted.'
    : describeFaults(all.map(named), id, plan);
  return [
    headline(
      stuck
        ? `${stuck}.`
        : formatHeadline(
            'source' in shown ? { ...shown, source: formatSource(source) } : shown,
            plan,
          ),
      faults,
    ),
    { role: 'steps', code: 'apps', story },
  ];
}

/** Whether the steps of system calls already show an event. */
function isTraced(event: SimulationEvent): boolean {
  const isAtCall = event.kind === 'appInterrupted' && event.call === 0;
  return isAtCall || event.kind === 'appLogged' || event.kind === 'clientStarted';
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
