/** The panel that describes the selected event and links to its causes and effects. */

import { momentInWords } from '../scenario/time-words';
import { element, link, part } from './elements';
import type { Columns } from './columns';
import type { Story, ToldEvent } from './shown-run';

/** Number of list entries shown before the "more" link. */
const LINES = 8;

export interface StoryActions {
  readonly choose: (event: number) => void;
  /** Requests the full explanation, which arrives asynchronously. */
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
    element('summary', '', 'Full explanation'),
    element('pre', '', '…'),
  );
  full.addEventListener('toggle', () => {
    if (full.open) explain(event);
  });
  part(view, 'story').replaceChildren(
    id,
    ...listOf('Causes, latest first', causes),
    ...listOf('Effects', effects),
    full,
  );
}

export function showExplained(view: HTMLElement, lines: readonly string[]): void {
  part(view, 'story').querySelector('pre')!.textContent = lines.join('\n');
}
