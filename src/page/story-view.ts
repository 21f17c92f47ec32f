/** An event in words, with its causes and what came of it: each leads to its own. */

import { momentInWords } from '../scenario/time-words';
import { element, link, part } from './elements';
import type { Columns } from './columns';
import type { Story, ToldEvent } from './shown-run';

/** Lines that a list has at first. */
const LINES = 8;

export interface StoryActions {
  readonly choose: (event: number) => void;
  /** Asks for all that `explain` says; it comes later. */
  readonly explain: (event: number) => void;
}

export function showStory(
  view: HTMLElement,
  { event, text, causes, effects }: Story,
  { at }: Columns,
  tickMicros: number | undefined,
  { choose, explain }: StoryActions,
): void {
  const timeOf = (index: number) => momentInWords(Math.floor(at[index]!), tickMicros);
  part(view, 'event').textContent = `${text}.`;
  const id = element('p', 'tick', `${timeOf(event)}, event ${event + 1}`);
  const listOf = (name: string, events: readonly ToldEvent[]) => {
    if (events.length === 0) return [];
    const rows = events.map((told) => {
      const tick = element('span', 'tick', timeOf(told.event));
      return element(
        'li',
        '',
        tick,
        link(told.text, () => {
          choose(told.event);
        }),
      );
    });
    const list = element('ul', '', ...rows.slice(0, LINES));
    if (rows.length <= LINES) return [element('h3', '', name), list];
    const more = link(`${rows.length - LINES} more`, () => {
      more.remove();
      list.append(...rows.slice(LINES));
    });
    return [element('h3', '', name), list, more];
  };
  const full = element(
    'details',
    '',
    element('summary', '', 'Explain in full'),
    element('pre', '', '…'),
  );
  full.addEventListener('toggle', () => {
    if (full.open) explain(event);
  });
  part(view, 'story').replaceChildren(
    id,
    ...listOf('Its causes, latest first', causes),
    ...listOf('What came of it', effects),
    full,
  );
}

export function showExplained(view: HTMLElement, lines: readonly string[]): void {
  part(view, 'story').querySelector('pre')!.textContent = lines.join('\n');
}
