/** Steps through a failure of user code, with the state, the system calls and the source of each step. */

import type { Source, StoryStep } from '../../explain/model/story';
import type { Shape } from '../diagram/story-diagram';
import { element, svg, reveal } from '../ui/dom';
import type { ViewerRun, ViewerStory } from '../worker/protocol';
import type { StateTable } from '../worker/state-table';
import { drawSource } from './source';
import { drawStoreStates } from './store-states';

const SOURCE_CONTEXT_LINES = 300;
const MOVES: Readonly<Record<string, number>> = {
  ArrowUp: -1,
  ArrowLeft: -1,
  ArrowDown: 1,
  ArrowRight: 1,
};

export class Debugger {
  readonly steps = element('div', 'step-list');
  private readonly state = element('div', 'step-state');
  private readonly source = element('div', 'step-source');
  readonly root = element('div', 'debugger', this.steps, this.source);
  private readonly rows: readonly Element[];
  private selected = 0;

  /**
   * @param states the state of the nodes after each step; none for apps
   * @param onSelect called with the index of the event of a step that the user selects
   */
  constructor(
    private readonly story: ViewerStory,
    picture: Shape,
    private readonly states: readonly StateTable[],
    private readonly run: ViewerRun,
    private readonly onSelect: (event: number) => void,
  ) {
    this.steps.append(svgOf(picture));
    const hasDetails = story.steps.some(({ details = [] }) => details.length > 0);
    if (states.length > 0 || hasDetails) this.source.before(this.state);
    this.state.ariaLive = 'polite';
    this.rows = [...this.steps.querySelectorAll('.row')];
    for (const [i, row] of this.rows.entries()) {
      row.addEventListener('click', () => {
        this.select(i);
      });
    }
  }

  /** Takes the arrow keys from the timeline, unless that has the focus or most of the screen. */
  onKey(event: KeyboardEvent): void {
    const move = MOVES[event.key];
    if (move === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
    const isInView = this.root.getBoundingClientRect().bottom > innerHeight / 2;
    if (!isInView || (event.target as Element).closest('.shown') !== null) return;
    event.preventDefault();
    event.stopPropagation();
    if (this.selected + move in this.rows) this.select(this.selected + move);
  }

  /** Shows the step that has the event at this index, if there is one. */
  follow(event: number): void {
    const has = ({ event: first, lastEvent }: StoryStep) => first <= event + 1 && event < lastEvent;
    const { steps } = this.story;
    const index = has(steps[this.selected]!) ? -1 : steps.findIndex(has);
    if (index >= 0) this.show(index);
  }

  show(index: number): void {
    const { steps } = this.story;
    const step = steps[index]!;
    this.rows[this.selected]!.classList.remove('selected');
    this.rows[index]!.classList.add('selected');
    this.selected = index;
    const state = this.states[index];
    const table = state ? drawStoreStates(`State after step ${index + 1}`, state, step) : [];
    const parts = (step.details ?? []).flatMap(({ title, text }) => [
      element('h3', '', title),
      element('pre', '', text),
    ]);
    const shown = [
      ...table,
      ...(parts.length > 0 ? [element('div', 'step-details', ...parts)] : []),
    ];
    const hint = state
      ? 'To see the state of the nodes, define inspect().'
      : 'This step made no system call.';
    this.state.replaceChildren(...(shown.length > 0 ? shown : [element('p', 'muted', hint)]));
    // A fault has no line, but the code around it should stay in view.
    const near =
      steps.findLast(({ source }, i) => source && i < index)?.source ?? this.story.source;
    this.showSource(step.source ?? (near && { ...near, line: 0 }));
    reveal(this.rows[index]!.firstElementChild, this.steps);
    reveal(this.state.querySelector('.changed'), this.state.querySelector('.store-states')!);
  }

  showSource(site: Source | undefined): void {
    const lines = site
      ? drawSource(this.run, site, SOURCE_CONTEXT_LINES, this.story.suspects?.lines)
      : [];
    const hint = element('p', 'muted', 'The page has no source for this step.');
    this.source.replaceChildren(...(lines.length > 0 ? lines : [hint]));
    reveal(this.source.querySelector('.current'), this.source.lastElementChild!);
  }

  private select(index: number): void {
    this.show(index);
    this.onSelect(this.story.steps[index]!.event - 1);
  }
}

export function svgOf({ name, attributes, content }: Shape): Element {
  const parts = content.map((each) => (typeof each === 'string' ? each : svgOf(each)));
  return svg(name, attributes, ...parts);
}
