/** The panel that describes the selected event and links to its causes and effects. */

import { formatTime } from '../../common/time-format';
import { element, link, findPart } from '../ui/dom';
import type { EventColumns } from '../data/event-columns';
import type { EventDetails, DescribedEvent } from '../worker/protocol';

/** Number of causes or effects listed before the remaining ones are hidden behind a "more" link. */
const LINES = 8;

export interface EventPanelActions {
  readonly choose: (event: number) => void;
  /** Asks the web worker to explain why an event happened. The response arrives asynchronously. */
  readonly explain: (event: number) => void;
}

export function showEventDetails(
  view: HTMLElement,
  { event, text, causes, effects }: EventDetails,
  { at }: EventColumns,
  tickMicros: number | undefined,
  { choose, explain }: EventPanelActions,
): void {
  const timeOf = (index: number) => formatTime(Math.floor(at[index]!), tickMicros);
  findPart(view, 'event').textContent = `${text}.`;
  const id = element('p', 'tick', `${timeOf(event)}, event ${event + 1}`);
  const listOf = (name: string, events: readonly DescribedEvent[]) => {
    if (events.length === 0) return [];
    const rows = events.map((entry) => {
      const tick = element('span', 'tick', timeOf(entry.event));
      return element(
        'li',
        '',
        tick,
        link(entry.text, () => {
          choose(entry.event);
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
  findPart(view, 'story').replaceChildren(
    id,
    ...listOf('Causes, latest first', causes),
    ...listOf('Effects', effects),
    full,
  );
}

export function showExplanation(view: HTMLElement, lines: readonly string[]): void {
  findPart(view, 'story').querySelector('pre')!.textContent = lines.join('\n');
}
