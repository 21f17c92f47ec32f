/** Explains an event of a user's program by its calls and the faults, without the cluster's messages. */

import type { SimulationEvent } from '../../history/event';
import { nodeName } from '../../host/base/address';
import { appMachines, hostNamesOf } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';
import { describeEvent } from '../format/describe-event';
import { renamerOf, withHostNames } from '../format/host-names';
import { eventTimeOf, type TimedPlan, timeOf } from '../format/times';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { CallDescriber, firstLineOf } from '../story/describe-calls';
import { withSource } from '../render/format-source';
import { PassingRuns } from '../story/passing-runs';
import { parseSource, SystemTrace } from '../story/system-trace';
import type { Story } from '../model/story';
import { type Explanation, headline } from '../model/types';
import { describeSteps, isFailure } from './event-steps';
import { listFaults } from './list-faults';
import { tellPrograms } from './program-story';
import { StoryRecorder } from './story-recorder';
import { Versions } from './versions';

/** @param isEvidence whether `appsPass` cites the event, which may be a stuck app's last event */
export function* explainAppEvent(
  scenario: Scenario,
  id: number,
  isEvidence = false,
): Task<Explanation> {
  const recorder = new StoryRecorder(id, (event) => !isEvidence || isFailure(event));
  const trace = new SystemTrace(() => recorder.isOver);
  const versions = new Versions(scenario, () => recorder.isOver);
  const run = yield* replay({
    sinks: [recorder, trace, versions],
    isEnough: () => recorder.isOver,
  });
  const subject = recorder.subject!;
  const passing = new PassingRuns();
  if (isEvidence || isFailure(subject)) yield* passing.collect(scenario, run.seed, 'appsPass');
  const plan = { faults: run.plan.faults, tickMicros: scenario.tickMicros, omitsIds: run.omitsIds };
  const recorded = recorder.steps();
  const machines = appMachines(scenario);
  const rename = renamerOf(scenario);
  const untraced = recorded.filter(({ event }) => !isTraced(event) || event.id === id);
  const events = describeSteps(untraced, subject, plan, rename, trace.helpers);
  const shown = withHostNames(subject, scenario);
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
  const description =
    shown.kind === 'appExited' && shown.error !== ''
      ? `${shown.node} threw ${shown.error.trim()}`
      : describeEvent({ ...shown, source: '' } as SimulationEvent, plan);
  const [title = '', ...evidence] = description.split('\n');
  const what = title + (error ? ` after it logged ${firstLineOf(error.text)}` : '');
  const end = recorder.isOver ? subject.time : (run.counts.ticks ?? scenario.durationTicks);
  const message = ['error', 'name', 'detail', 'text']
    .map((field) => String(Reflect.get(error ?? subject, field) ?? ''))
    .join(' ');
  const describer = new CallDescriber(trace, scenario, hostNamesOf(scenario));
  const told = tellPrograms(scenario, describer, events, { event: subject, message, end }, passing);
  const files = new Map(machines.map(({ name, app }) => [name, fileName(app.run)]));
  const programs = machines
    .filter(({ name, app }) => !app.upgrade && told.steps.some(({ node }) => node === name))
    .map(({ name }) => `${name} runs ${files.get(name)!}`)
    .join(', ');
  // System calls are not events, so a program's last event may come long before its last turn.
  const last = [...trace.turns.values()].findLast(({ node }) => nodeName(node) === subject.node);
  const latest = { ...shown, time: Math.max(shown.time, last?.time ?? 0) };
  const stuck = recorder.isOver ? undefined : describeStuck(latest, files.get(shown.node!)!, plan);
  const story: Story = {
    ...told,
    headline: stuck ?? what,
    source,
    evidence,
    reads: [],
    programs,
    notes: [...(told.notes ?? []), ...versions.describe()],
    faults: listFaults(recorder, describer, plan, passing, rename),
  };
  const text = stuck ?? `At ${eventTimeOf(subject, plan)}, ${withSource(what, source)}`;
  return [headline(`${text}.`, ''), { role: 'steps', code: 'apps', story }];
}

/** Whether the steps of system calls already show an event. */
function isTraced(event: SimulationEvent): boolean {
  const isAtCall = event.kind === 'appInterrupted' && event.call === 0 && event.isIdle !== true;
  return isAtCall || event.kind === 'appLogged' || event.kind === 'clientStarted';
}

function describeStuck({ node, time }: SimulationEvent, file: string, plan: TimedPlan): string {
  return `${node} (${file}) had not finished when the run ended. It was last active at ${timeOf(time, plan)}`;
}

function fileName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
