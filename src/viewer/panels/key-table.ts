/** The key table: the most recently changed keys and the value on each replica. */

import { nodeName } from '../../host/base/address';
import { element, link, findPart, replaceKeepingFocus } from '../ui/dom';
import { formatNumber } from '../ui/format';
import type { KeysResponse } from '../worker/key-holdings';

/**
 * Renders the table of keys and their values on each replica.
 * @param choose called with the clicked key
 */
export function showKeys(
  view: HTMLElement,
  { rows, count, total, selected }: KeysResponse,
  choose: (key: string) => void,
): void {
  const cells = rows.map(({ key, holdings }) => {
    const chooseIt = () => {
      choose(key);
    };
    const name = element('th', '', link(key, chooseIt));
    name.scope = 'row';
    const lines = holdings.map(({ text, nodes, state }) => {
      return element('li', '', element('span', state, text), ` ${nodes.map(nodeName).join(' ')}`);
    });
    const style = key === selected?.key ? 'selected' : '';
    return element('tr', style, name, element('td', '', element('ul', '', ...lines)));
  });
  const keys = findPart(view, 'keys');
  keys.hidden = false;
  replaceKeepingFocus(keys.querySelector('tbody')!, ...cells);
  findPart(view, 'keys-count').textContent = formatKeyCount(rows.length, count, total);
}

function formatKeyCount(shown: number, count: number, total: number): string {
  if (total === 0) return 'No keys yet.';
  const all = `${formatNumber(total)} ${total === 1 ? 'key' : 'keys'}`;
  const found = count < total ? `The filter matches ${formatNumber(count)} of ${all}.` : `${all}.`;
  return count > shown ? `${found} Showing the selected and the most recently changed.` : found;
}
