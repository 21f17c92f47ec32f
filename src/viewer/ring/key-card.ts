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

/** The way from a key to its replicas on the built-in ring. */
export interface TokenWalk {
  readonly position: number;
  /** The tokens from that position to the last replica. */
  readonly tokens: ReturnType<TokenRing['walkFrom']>;
}

export interface KeyPlacement {
  /** Undefined if the store places its keys itself. */
  readonly walk?: TokenWalk;
  /** Primary first. Empty if they are not known. */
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
  return { walk: { position, tokens: ring.walkFrom(position, count) }, replicas, holdings };
}

/** Whether a node is up, and has the last acknowledged write or one that can outrank it. */
export function holdsLatest({ holdings }: KeyPlacement, node: Address): boolean {
  const state = holdings?.find(({ nodes }) => nodes.includes(node))?.state;
  return state === 'pass' || state === 'unordered';
}

/** Lists the key's replicas, and then the other nodes that store it. */
export function keyCardItems(placement: KeyPlacement, state: ClusterState): HTMLElement[] {
  const { walk, replicas, holdings = [] } = placement;
  const role = replicas.length === 0 ? 'holds' : 'also holds';
  const others = holdings
    .flatMap(({ nodes, isStored }) => (isStored ? nodes : []))
    .filter((node) => !replicas.includes(node))
    .slice(0, TOKENS_MAX)
    .map((node) => {
      const copy = describeCopy(placement, node, state);
      return item('', '', '', nodeName(node), element('span', 'muted', role), copy);
    });
  if (walk !== undefined) return [...walkItems(walk, placement, state), ...others];
  const items = [...replicas.map((node) => replicaItem(placement, node, state)), ...others];
  if (items.length > 0 || placement.holdings === undefined) return items;
  return [item('muted', '', '', '', text('No running node stores this key.'))];
}

function walkItems(
  { position, tokens }: TokenWalk,
  placement: KeyPlacement,
  state: ClusterState,
): HTMLElement[] {
  const items = tokens.flatMap(({ token, owner: { address, zone } }, i) => {
    const name = nodeName(address) + (zone === undefined ? '' : ` (${zone})`);
    const isReplica = placement.replicas.includes(address);
    if (isReplica && tokens.findIndex(({ owner }) => owner.address === address) === i)
      return replicaItem(placement, address, state, name, formatNumber(token));
    const why = text(isReplica ? 'already a replica' : 'zone is taken');
    return i < TOKENS_MAX ? item('muted', '', formatNumber(token), name, why) : [];
  });
  const omitted = tokens.length - items.length;
  const mark = element('span', 'accent', '◆');
  return [
    item('', mark, formatNumber(position), 'key', text('and next, clockwise:')),
    ...items,
    ...(omitted === 0 ? [] : [item('muted', '', '', '', text(`${omitted} more skipped`))]),
  ];
}

function replicaItem(
  placement: KeyPlacement,
  node: Address,
  state: ClusterState,
  name: string = nodeName(node),
  token = '',
): HTMLElement {
  const rank = placement.replicas.indexOf(node);
  const style = `badge ${holdsLatest(placement, node) ? 'holds' : ''}`;
  const badge = element('span', style, String(rank + 1));
  const role = element('span', '', roleOf(rank));
  return item('replica', badge, token, name, role, describeCopy(placement, node, state));
}

function item(
  style: string,
  badge: Node | string,
  token: string,
  name: string,
  ...rest: Node[]
): HTMLElement {
  const first = [element('span', '', badge), element('b', '', name)];
  return element('li', style, ...first, ...rest, element('span', 'at', token));
}

function text(words: string): HTMLElement {
  return element('span', 'wide', words);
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
