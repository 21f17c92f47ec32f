/** Explains an event of a user's program by its calls and the faults, without the cluster's messages. */

import { escapeControlCharacters } from '../../../common/input-error';
import { pluralize } from '../../../common/pluralize';
import { wordsOf, wrapWords } from '../../../common/word-wrap';
import type { SimulationEvent } from '../../../history/event';
import { nodeName, parseAddress } from '../../../node/base/address';
import { appMachines, type Scenario } from '../../../scenario/model/scenario';
import { formatHeadline } from '../format/describe-event';
import { type TimedPlan, timeOf } from '../format/times';
import { WIDTH, wrapLine } from '../format/wrap-line';
import type { Passes } from '../passes';
import type { AppStory, Picture, RenderedExplanation, StoryStep } from '../types';
import { relevanceTo } from './relevance';
import { isFailure, selectSteps, tellSteps } from './story';
import { StoryRecorder } from './story-recorder';
import type { Lifecycles } from '../../state/lifecycles';

/** The headline lists the faults if there are at most this many. */
const NAMED_FAULTS_MAX = 2;
const SOURCE_WIDTH_MAX = 24;

/** @param isEvidence whether `appsPass` cites the event, which may be a stuck app's last event */
export function* explainAppEvent(
  scenario: Scenario,
  id: number,
  isEvidence = false,
): Passes<RenderedExplanation> {
  const recorder = new StoryRecorder(id, (event) => !isEvidence || isFailure(event));
  const run = yield { sinks: [recorder], isEnough: () => recorder.isOver };
  const subject = recorder.subject!;
  const plan = { faults: run.plan.faults, tickMicros: scenario.tickMicros };
  const recorded = recorder.steps();
  const all = tellSteps(recorded, subject, plan);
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
  const title = `${headline} ${faults}`.trimEnd();
  const outages = recorder.lifecycles.outagesSince(0);
  const story = { title, event: id, programs, steps, outages };
  const lines = [...wrapLine(escapeControlCharacters(title)), '', ...formatSteps(story, plan)];
  return { lines, story, picture: pictureOf(story, recorder.lifecycles, plan) };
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

/** Formats a table with the time, the process, the source line and the step. */
function formatSteps({ steps, programs }: AppStory, plan: TimedPlan): string[] {
  const widthOf = (cell: (step: StoryStep) => string) =>
    Math.max(...steps.map((step) => cell(step).length));
  const timeWidth = widthOf(({ time }) => alignedTime(time, plan));
  const hostWidth = widthOf(({ host }) => host);
  const sourceWidth = Math.min(
    SOURCE_WIDTH_MAX,
    widthOf(({ source }) => source),
  );
  const rows = steps.flatMap(({ time, host, source, role, text, result, omitted = 0 }) => {
    const mark = { fault: '!', failure: 'X', call: ' ', note: ' ', recovery: ' ' }[role];
    const place = escapeControlCharacters(source).slice(-sourceWidth).padEnd(sourceWidth);
    const head = `${mark} ${alignedTime(time, plan).padStart(timeWidth)}  ${host.padEnd(hostWidth)}  ${place}  `;
    const what = escapeControlCharacters(result === undefined ? text : `${text} -> ${result}`);
    const indent = ' '.repeat(head.length + 2);
    const [first, ...rest] = wordsOf(what);
    return [
      ...(omitted === 0 ? [] : [`  ... ${pluralize(omitted, 'step')} omitted`]),
      ...wrapWords([head + first!, ...rest], WIDTH, { indent, splitsLongWords: true }),
    ];
  });
  const hosts = Object.keys(programs).filter((name) => steps.some(({ host }) => host === name));
  const cast = hosts.map((name) => `${name} runs ${programs[name]!}`).join(', ');
  const legend = `${cast}. ! marks a fault, X a failure.`;
  return [
    'Calls and faults, in the order in which they took effect:',
    ...rows,
    ...wrapLine(escapeControlCharacters(legend)),
  ];
}

/** Formats a time with all its milliseconds, so that the decimal points of a column line up. */
function alignedTime(tick: number, plan: TimedPlan): string {
  return timeOf(tick, plan).replace(/^[\d.]+(?= s$)/, (seconds) => Number(seconds).toFixed(3));
}

function pictureOf({ title, steps }: AppStory, lifecycles: Lifecycles, plan: TimedPlan): Picture {
  const placed = steps.filter(({ host }) => host !== '');
  const lines = steps.map(({ time, host, source, text, result }) =>
    [timeOf(time, plan), host, source, text, result && `-> ${result}`].filter(Boolean).join(' '),
  );
  return {
    title,
    parts: [{ title: 'Calls and faults:', lines }],
    tickMicros: plan.tickMicros,
    nodes: [...new Set(placed.map(({ host }) => host))],
    marks: placed.flatMap(({ time, host: node, role, text }) => {
      const label = role === 'call' ? text.split(' ')[0]! : role.toUpperCase();
      return role === 'note' || role === 'recovery' ? [] : { time, node, text: label, weight: 3 };
    }),
    stateAt: (node, time) => lifecycles.stateOf(parseAddress(node)!, time),
  };
}

function fileName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
