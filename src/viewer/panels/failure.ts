/** The first screen of a failed run: what failed, why, and the messages involved. */

import { formatSourceExcerpt, type SourceExcerpt } from '../../common/source-excerpt';
import { describePointers, pointersOf } from './ring-pointers';
import { element, findPart, link } from '../ui/dom';
import type {
  ExplanationResponse,
  ViewerCheck,
  ViewerRun,
  ViewerSection,
} from '../worker/protocol';
import { drawSequence } from './sequence-diagram';
import { drawStoreStates } from './store-states';

export interface FailureActions {
  /** Requests the explanation of the check with this index. */
  readonly explain: (check: number) => void;
  /** Scrolls to the timeline, and selects an event if one is given. */
  readonly showTimeline: (event?: number) => void;
}

export function showFailure(
  view: HTMLElement,
  checks: readonly ViewerCheck[],
  { check: index, explanation, states, ring }: ExplanationResponse,
  run: ViewerRun,
  { explain, showTimeline }: FailureActions,
): void {
  const { name, text, isExpectedToFail, isTest } = checks[index]!;
  const { reason, sections, report, sequence, key, slice = [] } = explanation;
  const source = run.exception?.source ?? sourceAt(explanation.site, run);
  const others = checks.flatMap((other, i) => {
    const choose = () => {
      explain(i);
    };
    return other.hasFailed && i !== index ? [' ', link(other.name, choose)] : [];
  });
  const timeline = element('button', 'to-timeline', 'Full timeline ↓');
  timeline.addEventListener('click', () => {
    showTimeline();
  });
  const complete = element('pre', '', report.join('\n'));
  const words = [
    element(
      'h2',
      'fail',
      `${name}${name === 'exception' ? '' : ' failed'}${isExpectedToFail === true ? ', as expected' : ''}`,
    ),
    element('p', 'symptom', isTest ? `This test ${text}.` : sentence(keepUnits(text))),
    ...(source === undefined ? [] : [drawSource(source)]),
    ...(others.length === 0 ? [] : [element('p', 'others muted', 'Also failed:', ...others)]),
    ...(ring === undefined
      ? []
      : [
          element('h3', '', 'Ring at the failure'),
          element('canvas', 'failure-ring'),
          element('p', 'failure-pointers', describePointers(pointersOf(ring))),
        ]),
    ...(reason === ''
      ? []
      : [element('h3', '', 'What happened'), element('p', 'reason', keepUnits(reason))]),
    ...sections.map(({ title, lines }) => {
      const items = lines.map((line) => element('li', '', keepUnits(line)));
      return element('div', 'evidence', element('h3', '', title), element('ul', '', ...items));
    }),
  ];
  const details = element('details', 'report', element('summary', '', 'Complete report'), complete);
  const picture =
    sequence === undefined
      ? [complete]
      : [
          ...drawSequence(sequence, showTimeline),
          ...slice.flatMap(drawSteps),
          ...drawStoreStates('Plug-in state at the failure', states, key),
        ];
  const subject = sequence?.titles === undefined ? 'Messages involved' : 'Calls and faults';
  const title = element('h2', '', sequence === undefined ? 'Report' : subject);
  const section = findPart(view, 'failure-panel');
  section.replaceChildren(
    element('div', 'words', ...words),
    element('div', 'picture', element('div', 'head', title, timeline), ...picture),
    ...(sequence === undefined ? [] : [details]),
  );
  section.hidden = false;
}

function sourceAt(site = '', { programs = [] }: ViewerRun): SourceExcerpt | undefined {
  const [, file = '', line] = /^(.*):(\d+)$/.exec(site) ?? [];
  const text = programs.find(({ sources }) => file in sources)?.sources[file];
  return text ? formatSourceExcerpt(file.replace(/.*\//, ''), text, Number(line)) : undefined;
}

function drawSteps({ title, lines }: ViewerSection): HTMLElement[] {
  const steps = lines.map((line) => element('span', '', `${keepUnits(line)}\n`));
  return [element('h2', '', title), element('pre', 'slice', ...steps)];
}

function drawSource(excerpt: SourceExcerpt): HTMLElement {
  const lines = excerpt.map(({ text, isMarked }) =>
    element('span', isMarked ? 'failing' : '', `${text}\n`),
  );
  return element('pre', 'source', ...lines);
}

/** Keeps a number and its time unit on one line. */
function keepUnits(text: string): string {
  return text.replace(/(?<=\d) (?=[mu]?s\b)/g, '\u00a0');
}

/** Capitalizes a leading word, but not a name such as `n3`. */
function sentence(text: string): string {
  return `${text.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase())}.`;
}
