/** Shows why the selected key has its replicas, and what each of them holds. */

import type { TokenRing } from '../../hash-table/ring/placement/token-ring';
import { type Address, nodeName } from '../../host/base/address';
import type { ClusterState } from '../data/cluster-state';
import { element } from '../ui/dom';
import { formatNumber } from '../ui/format';
import type { Holding } from '../worker/key-holdings';
import { roleOf } from './node-marks';

/** After this many tokens, only those of replicas are listed. */
const TOKENS_MAX = 8;

export interface KeyPlacement {
  readonly position: number;
  /** The tokens from that position to the last replica. */
  readonly walk: ReturnType<TokenRing['walkFrom']>;
  /** Primary first. */
  readonly replicas: readonly Address[];
  /** Undefined until the worker has reported them. */
  readonly holdings: readonly Holding[] | undefined;
}

export function placeKey(
  ring: TokenRing,
  key: string,
  count: number,
  holdings: KeyPlacement['holdings'],
): KeyPlacement {
  const position = ring.positionOf(key);
  const replicas = ring.preferenceListAt(position, count).map(({ address }) => address);
  return { position, walk: ring.walkFrom(position, count), replicas, holdings };
}

/** Whether a node is up, and has a version that is not older than the last acknowledged write. */
export function holdsLatest({ holdings }: KeyPlacement, node: Address): boolean {
  return holdings?.some(({ nodes, state }) => state === 'pass' && nodes.includes(node)) === true;
}

/** Lists the tokens that follow the key, and then the other nodes that store it. */
export function keyCardItems(placement: KeyPlacement, state: ClusterState): HTMLElement[] {
  const { position, walk, replicas, holdings = [] } = placement;
  const item = (
    style: string,
    badge: Node | string,
    token: string,
    name: string,
    ...rest: Node[]
  ) =>
    element(
      'li',
      style,
      element('span', '', badge),
      element('b', '', name),
      ...rest,
      element('span', 'at', token),
    );
  const text = (words: string) => element('span', 'wide', words);
  const items = walk.flatMap(({ token, owner: { address, zone } }, i) => {
    const name = nodeName(address) + (zone === undefined ? '' : ` (${zone})`);
    const rank = replicas.indexOf(address);
    if (rank < 0 || walk.findIndex(({ owner }) => owner.address === address) < i) {
      const why = text(rank < 0 ? 'zone is taken' : 'already a replica');
      return i < TOKENS_MAX ? item('muted', '', formatNumber(token), name, why) : [];
    }
    const badge = element(
      'span',
      `badge ${holdsLatest(placement, address) ? 'holds' : ''}`,
      String(rank + 1),
    );
    const role = element('span', '', roleOf(rank));
    return item(
      'replica',
      badge,
      formatNumber(token),
      name,
      role,
      describeCopy(placement, address, state),
    );
  });
  const omitted = walk.length - items.length;
  const others = holdings
    .flatMap(({ nodes, isStored }) => (isStored ? nodes : []))
    .filter((node) => !replicas.includes(node))
    .slice(0, TOKENS_MAX)
    .map((node) =>
      item(
        '',
        '',
        '',
        nodeName(node),
        element('span', 'muted', 'also holds'),
        describeCopy(placement, node, state),
      ),
    );
  return [
    item(
      '',
      element('span', 'accent', '◆'),
      formatNumber(position),
      'key',
      text('and next, clockwise:'),
    ),
    ...items,
    ...(omitted === 0 ? [] : [item('muted', '', '', '', text(`${omitted} more skipped`))]),
    ...others,
  ];
}

function describeCopy({ holdings }: KeyPlacement, node: Address, state: ClusterState): HTMLElement {
  if (!state.isRunning(node)) return element('span', 'copy fail', state.stateOf(node));
  const held = holdings?.find(({ nodes, isStored }) => isStored && nodes.includes(node));
  if (held === undefined) return element('span', 'copy muted', holdings ? 'no copy' : '');
  const copy = element(
    'span',
    `copy ${held.state}`,
    held.state === 'unknown' ? `stale ${held.text}` : held.text,
  );
  copy.title = copy.textContent;
  return copy;
}
