/** The first screen of a failed run: what failed, why, and the messages involved. */

import { formatSource } from '../../explain/render/format-source';
import { Debugger, svgOf } from './debugger';
import type { Shape } from '../diagram/story-diagram';
import { drawSource, nameOfSite } from './source';
import { describePointers, pointersOf } from '../ring/ring-pointers';
import { element, findPart, link } from '../ui/dom';
import type {
  ExplanationResponse,
  ViewerCheck,
  ViewerRun,
  ViewerSection,
  ViewerStory,
} from '../worker/protocol';
import type { StepPanel } from './step-panel';
import { TablePanel } from './table-panel';
import { drawStoreStates } from './store-states';

const SOURCE_CONTEXT_LINES = 3;

export interface FailureActions {
  /** Requests the explanation of the check with this index. */
  readonly explain: (check: number) => void;
  /** Selects an event on the timeline, without scrolling there. */
  readonly follow: (event: number) => void;
  readonly selectNode: (name: string) => void;
  /** Scrolls to the timeline, and selects an event if one is given. */
  readonly showTimeline: (event?: number) => void;
}

/** Returns the table or the debugger, if the failure has one. */
export function showFailure(
  view: HTMLElement,
  checks: readonly ViewerCheck[],
  { check: index, explanation, states, ring }: ExplanationResponse,
  run: ViewerRun,
  { explain, follow, selectNode, showTimeline }: FailureActions,
): StepPanel | undefined {
  const { name, text, isTest } = checks[index]!;
  const { reason, needs, sections, report, picture, story, table } = explanation;
  const site = run.exception?.site;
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
  const details = element('details', 'report', element('summary', '', 'Complete report'), complete);
  const alsoFailed =
    others.length === 0 ? [] : [element('p', 'others muted', 'Also failed:', ...others)];
  const ringParts =
    ring === undefined
      ? []
      : [
          element('h3', '', 'Ring at the failure'),
          element('div', 'failure-ring'),
          element('p', 'failure-pointers', describePointers(pointersOf(ring))),
        ];
  const stuck = element('p', 'stuck', keepUnits(story?.stuckLines.join('\n') ?? ''));
  const section = findPart(view, 'failure-panel');
  section.hidden = false;
  const title = element('h2', 'fail', name === 'exception' ? name : `${name} failed`);
  const mount = ({ root }: StepPanel, words: readonly Node[], hint: HTMLElement) => {
    root.prepend(element('div', 'words', ...words), element('div', 'head', hint, timeline));
    section.replaceChildren(root, details);
    root.style.setProperty('--above', `${root.offsetTop}px`);
  };
  if (table !== undefined) {
    const panel = new TablePanel(table, run, follow, selectNode);
    const words = [
      title,
      element('p', 'reason', keepUnits(reason)),
      ...needs.map(drawSection),
      ...alsoFailed,
    ];
    mount(panel, words, element('p', 'muted', 'Click a row, or use the arrow keys.'));
    panel.steps.before(panel.caption);
    if (ring !== undefined) panel.steps.append(element('div', '', ...ringParts));
    panel.show(table.rows.length - 1);
    return panel;
  }
  if (story !== undefined && story.steps.length > 0) {
    const panel = new Debugger(story, picture!, states, run, follow);
    const where = site ?? story.source;
    const showWhere = () => {
      panel.showSource(where);
    };
    const links = where ? [' ', link(nameOfSite(where), showWhere)] : [];
    const words = [
      element('h2', 'fail', keepUnits(story.headline), ...links),
      ...(story.evidence?.length ? [element('pre', '', story.evidence.join('\n'))] : []),
      ...needs.map(drawSection),
      ...drawOpening(story, panel),
      ...story.notes.map((line) => element('p', '', line)),
      ...alsoFailed,
    ];
    const hint = element('p', 'muted', 'Click a step, or use the arrow keys.');
    panel.steps.append(stuck, element('div', '', ...ringParts));
    mount(panel, words, hint);
    if (story.faults === undefined) {
      panel.steps.scrollTop = panel.steps.scrollHeight;
      panel.show(story.steps.length - 1);
    } else {
      // The last steps of programs are a client's checks, which say less than the fault.
      const fault = story.steps.findLastIndex(({ role }) => role === 'fault');
      panel.show(fault < 0 ? story.steps.length - 1 : fault);
      const suspect = story.suspects?.lines.findLast(
        ({ text, passesError }) => text !== undefined && !passesError,
      );
      if (suspect !== undefined) panel.showSource(suspect);
    }
    if (site !== undefined) showWhere();
    return panel;
  }
  const words = [
    title,
    element('p', 'symptom', isTest ? `This test ${text}.` : sentence(keepUnits(text))),
    ...(site === undefined ? [] : drawSource(run, site, SOURCE_CONTEXT_LINES)),
    ...alsoFailed,
    ...needs.map(drawSection),
    stuck,
    ...ringParts,
    ...(reason === ''
      ? []
      : [element('h3', '', 'What happened'), element('p', 'reason', keepUnits(reason))]),
    ...sections.map(drawSection),
  ];
  const shown = picture
    ? [
        drawClickable(picture, showTimeline),
        element('p', 'muted', 'Click a step to see it on the timeline.'),
        ...states.flatMap((table) => drawStoreStates('Plug-in state at the failure', table)),
      ]
    : [complete];
  const heading = element('h2', '', picture ? 'Messages involved' : 'Report');
  section.replaceChildren(
    element('div', 'words', ...words),
    element('div', 'picture', element('div', 'head', heading, timeline), ...shown),
    ...(picture ? [details] : []),
  );
  return undefined;
}

function drawSection({ title, lines }: ViewerSection): HTMLElement {
  if (title === '') return element('p', '', keepUnits(lines.join(' ')));
  const items = lines.map((line) => element('li', '', keepUnits(line)));
  return element('div', 'evidence', element('h3', '', title), element('ul', '', ...items));
}

/** Lists the faults and the suspect lines of programs. */
function drawOpening({ faults, suspects }: ViewerStory, panel: Debugger): HTMLElement[] {
  const items = faults?.lines.map((line) => element('li', '', keepUnits(line))) ?? [];
  const links = (suspects?.lines ?? []).flatMap((line) => [
    ' ',
    link(formatSource(line), () => {
      panel.showSource(line);
    }),
  ]);
  return [
    ...(faults ? [element('p', '', faults.title), element('ul', 'fault-list', ...items)] : []),
    ...(suspects ? [element('p', 'suspects', `${suspects.title}:`, ...links)] : []),
  ];
}

/** @param choose called with the index of the event of a row that the user activates */
function drawClickable(picture: Shape, choose: (event: number) => void): HTMLElement {
  const svg = svgOf(picture);
  for (const row of svg.querySelectorAll<SVGElement>('.row')) {
    const activate = () => {
      choose(Number(row.dataset['event']) - 1);
    };
    row.tabIndex = 0;
    row.addEventListener('click', activate);
    row.addEventListener('keydown', ({ key }) => {
      if (key === 'Enter') activate();
    });
  }
  return element('div', 'sequence', svg);
}

/** Keeps a number and its time unit on one line. */
function keepUnits(text: string): string {
  return text.replace(/(?<=\d) (?=[mu]?s\b)/g, '\u00a0');
}

/** Capitalizes a leading word, but not a name such as `n3`. */
function sentence(text: string): string {
  return `${text.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase())}.`;
}
