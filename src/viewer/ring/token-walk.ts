/** Shows why a key has its replicas: the tokens that follow it on the ring, and the role of each. */

import { nodeName } from '../../host/base/address';
import { element } from '../ui/dom';
import { formatNumber } from '../ui/format';
import type { KeyPlacement } from '../worker/key-holdings';
import { roleOf } from './ring-picture';

/** After this many tokens, only those of replicas are listed. */
const TOKENS_MAX = 12;

export function tokenWalkItems({ position, tokens, replicas }: KeyPlacement): HTMLElement[] {
  const item = (style: string, at: number, name: string, text: string) =>
    element(
      'li',
      style,
      element('span', '', formatNumber(at)),
      element('b', '', name),
      element('span', '', text),
    );
  const items = tokens.flatMap(({ token, owner: { address, zone } }, i) => {
    const name = nodeName(address) + (zone === undefined ? '' : ` (${zone})`);
    const rank = replicas.indexOf(address);
    const isFirst = tokens.findIndex(({ owner }) => owner.address === address) === i;
    if (rank >= 0 && isFirst) return item('', token, name, `${rank + 1}. ${roleOf(rank)}`);
    const why = rank >= 0 ? 'already a replica' : 'zone is taken';
    return i < TOKENS_MAX ? item('muted', token, name, `skipped: ${why}`) : [];
  });
  const omitted = tokens.length - items.length;
  return [
    item('', position, '■ key', 'next tokens, clockwise:'),
    ...items,
    ...(omitted === 0 ? [] : [element('li', 'muted', `${omitted} more skipped`)]),
  ];
}
