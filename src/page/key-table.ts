/** The key table: the most recently changed keys and the value on each replica. */

import { nodeName } from '../node/address';
import { element, link, part, refill } from './elements';
import { figure } from './in-words';
import type { KeysShown } from './key-holdings';

/** @param choose called with the clicked key */
export function showKeys(
  view: HTMLElement,
  { rows, count }: KeysShown,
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
    return element('tr', '', name, element('td', '', element('ul', '', ...lines)));
  });
  const keys = part(view, 'keys');
  keys.hidden = false;
  refill(keys.querySelector('tbody')!, ...cells);
  part(view, 'keys-count').textContent = countInWords(rows.length, count);
}

function countInWords(shown: number, count: number): string {
  if (count === 0) return 'No keys yet.';
  const all = `${figure(count)} ${count === 1 ? 'key' : 'keys'}`;
  return count > shown ? `Showing the ${shown} most recently changed of ${all}.` : `${all}.`;
}
