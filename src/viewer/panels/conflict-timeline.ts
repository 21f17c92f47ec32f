/** The timeline of the operations that make a history non-linearizable. */

import { element, findPart, link } from '../ui/dom';
import type { ViewerConflict } from '../worker/protocol';

/** @param choose called with the index of the event of the clicked operation */
export function showConflict(
  view: HTMLElement,
  { title, columns, rows, notes }: ViewerConflict,
  choose: (event: number) => void,
): void {
  // The extra column leaves room for the open end of an operation with an unknown outcome.
  const share = (column: number) => `${(100 * column) / columns}%`;
  const items = rows.map(({ text, isContext, from, to, event }) => {
    const bar = element('span', 'bar');
    bar.classList.toggle('context', isContext);
    bar.classList.toggle('open-ended', to === undefined);
    bar.style.marginLeft = share(from);
    bar.style.width = share((to ?? columns) - from);
    const select = () => {
      choose(event!);
    };
    return element(
      'li',
      '',
      element('span', '', bar),
      event === undefined ? text : link(text, select),
    );
  });
  const legend = rows.some(({ isContext }) => isContext)
    ? 'Red operations conflict, and gray ones show where a value came from. '
    : '';
  const section = findPart(view, 'conflict');
  section.replaceChildren(
    element('h2', '', title),
    element('ul', '', ...items),
    element(
      'p',
      'muted',
      [`${legend}Bars show the order of calls and responses, not their duration.`, ...notes].join(
        ' ',
      ),
    ),
  );
  section.hidden = false;
}
