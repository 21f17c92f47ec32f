/** Steps through a failure of user code, with the state, the system calls and the source of each step. */

import type { Source } from '../../explain/model/story';
import type { Shape } from '../diagram/story-diagram';
import { element, svg, reveal } from '../ui/dom';
import type { ViewerRun, ViewerStory } from '../worker/protocol';
import type { StateTable } from '../worker/state-table';
import { showSource } from './source';
import { StepPanel } from './step-panel';
import { drawStoreStates } from './store-states';

export class Debugger extends StepPanel {
  private readonly state = element('div', 'step-state');

  /**
   * @param states the state of the nodes after each step; none for apps
   * @param onSelect called with the index of the event of a step that the user selects
   */
  constructor(
    private readonly story: ViewerStory,
    picture: Shape,
    private readonly states: readonly StateTable[],
    private readonly run: ViewerRun,
    onSelect: (event: number) => void,
  ) {
    super(story.steps, (i) => {
      onSelect(story.steps[i]!.event - 1);
    });
    this.steps.append(svgOf(picture));
    const hasDetails = story.steps.some(({ details = [] }) => details.length > 0);
    if (states.length > 0 || hasDetails) this.source.before(this.state);
    this.state.ariaLive = 'polite';
    this.setRows([...this.steps.querySelectorAll('.row')]);
  }

  protected showDetails(index: number): void {
    const { steps } = this.story;
    const step = steps[index]!;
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
    showSource(this.source, this.run, site, this.story.suspects?.lines);
  }
}

export function svgOf({ name, attributes, content }: Shape): Element {
  const parts = content.map((each) => (typeof each === 'string' ? each : svgOf(each)));
  return svg(name, attributes, ...parts);
}
