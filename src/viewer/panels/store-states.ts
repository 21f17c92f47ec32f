/** Draws the state of a plug-in on each node. */

import type { StoryStep } from '../../explain/model/story';
import { element } from '../ui/dom';
import type { StateTable } from '../worker/state-table';

const CHANGES_MAX = 5;

/**
 * @param step the step whose changes are marked
 * @returns no elements if the plug-in has no state to show
 */
export function drawStoreStates(title: string, table: StateTable, step?: StoryStep): HTMLElement[] {
  const { nodes, rows, omitted } = table;
  if (rows.length === 0) return [];
  const body = rows.map(({ path, cells }) => {
    const changes = step?.changes.filter((each) => isWithin(each.path, path)) ?? [];
    const drawn = cells.map((text, i) => {
      if (text === undefined) return element('td', 'muted', 'down');
      const [first] = nodes[i] === step?.node ? changes : [];
      if (first === undefined) return element('td', '', text);
      if (first.path === path && first.after === text)
        return element('td', 'changed', `${first.before} → `, element('b', '', text));
      const parts = changes.map((each) =>
        element('p', '', element('b', '', `${each.path}: ${each.before} → ${each.after}`)),
      );
      return element('td', 'changed', text, ...parts.slice(0, CHANGES_MAX));
    });
    return element('tr', '', element('th', '', path), ...drawn);
  });
  const heads = nodes.map((node) => element('th', node === step?.node ? 'active' : '', node));
  const head = element('thead', '', element('tr', '', element('td', ''), ...heads));
  const more = omitted > 0 ? ` (${rows.length} of ${rows.length + omitted} fields)` : '';
  return [
    element('h2', '', `${title}${more}`),
    element('div', 'store-states', element('table', '', head, element('tbody', '', ...body))),
  ];
}

function isWithin(path: string, field: string): boolean {
  return path === field || path.startsWith(`${field}.`) || path.startsWith(`${field}[`);
}
