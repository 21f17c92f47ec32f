/** The node table: each node's state, and its status in the other nodes' membership views. */

import { pluralize } from '../../common/pluralize';
import { nodeName } from '../../host/base/address';
import { zoneLookup } from '../../hash-table/ring/placement/zones';
import type { ClusterState, PeerStatusCounts } from '../data/cluster-state';
import { element, link, findPart, replaceKeepingFocus } from '../ui/dom';
import type { FaultBand } from '../data/fault-bands';
import type { GridNode } from '../ring/belief-grid';
import { type RingNode, STATE_COLORS } from '../ring/node-marks';
import { formatNumber } from '../ui/format';
import type { ViewerOutcome } from '../worker/protocol';

export interface NodeRow extends RingNode, GridNode {
  readonly seen: PeerStatusCounts;
}

/** Maximum number of rows. For a larger cluster, the table lists only unhealthy nodes. */
const ROWS_MAX = 24;

/** Returns one row per node. */
export function nodeRows(
  { nodes, faults, zones, hasPartialViews = false }: ViewerOutcome,
  state: ClusterState,
  moment: number,
): NodeRow[] {
  const partitions = activeFaults(faults, moment).flatMap(({ sides }) =>
    sides === undefined ? [] : [sides],
  );
  const zoneOf = zoneLookup(zones);
  return nodes.map((node) => {
    const own = state.stateOf(node);
    const seen = state.peerStatus(node);
    const isCut = own === 'up' && countUnreachable(partitions, node) > (nodes.length - 1) / 2;
    const doubt = own === 'not started' ? '' : commonDoubt(seen, own === 'up', hasPartialViews);
    const doubters = seen.suspected + (hasPartialViews ? 0 : seen.removed + seen.unknown);
    const isQuiet = own === 'up' && !isCut && doubters === 0;
    return { node, zone: zoneOf(node), seen, state: isCut ? 'cut off' : own, doubt, isQuiet };
  });
}

/** Names the gravest doubt that most nodes share. A node that is up counts as trusting itself. */
function commonDoubt(seen: PeerStatusCounts, isUp: boolean, hasPartialViews: boolean): string {
  const { known, suspected } = seen;
  const { removed, unknown } = hasPartialViews ? { removed: 0, unknown: 0 } : seen;
  const half = (Number(isUp) + known + suspected + removed + unknown) / 2;
  if (removed > half) return 'removed';
  if (removed + suspected > half) return 'suspected';
  if (unknown > half) return 'unknown';
  return removed + suspected + unknown > half ? 'doubted' : '';
}

/**
 * Renders the table of node states.
 * @param choose called with the address of the clicked node
 */
export function showNodes(
  view: HTMLElement,
  rows: readonly NodeRow[],
  { faults, hasPartialViews = false }: ViewerOutcome,
  { moment, selected }: { readonly moment: number; readonly selected: number | undefined },
  choose: (node: number) => void,
): void {
  const sorted = [...rows].sort((a, b) => a.node - b.node);
  const notable = sorted.length <= ROWS_MAX ? sorted : sorted.filter((row) => !row.isQuiet);
  const first = new Set(notable.slice(0, ROWS_MAX));
  const some = sorted.filter((row) => first.has(row) || row.node === selected);
  findPart(view, 'nodes-count').textContent = formatRowCount(
    sorted.length,
    notable.length,
    hasPartialViews,
  );
  const hasViews = !hasPartialViews || rows.some(({ seen }) => seen.known + seen.suspected > 0);
  const cells = some.map(({ node, zone, state, seen }) => {
    const badge = element('span', 'state', state);
    badge.style.color = `var(--${STATE_COLORS[state]})`;
    const chooseIt = () => {
      choose(node);
    };
    const name = element('th', '', link(nodeName(node), chooseIt));
    if (zone !== undefined) name.append(element('span', 'muted', ` (${zone})`));
    name.scope = 'row';
    return element(
      'tr',
      node === selected ? 'selected' : '',
      name,
      element('td', '', badge),
      element('td', '', state === 'not started' ? '' : !hasViews ? '–' : formatPeerStatus(seen)),
    );
  });
  replaceKeepingFocus(findPart(view, 'nodes').querySelector('tbody')!, ...cells);
  const others = activeFaults(faults, moment).filter(({ isState }) => isState !== true);
  const lines = others.map(({ text }) => element('li', '', text));
  findPart(view, 'faults').replaceChildren(...lines);
}

/**
 * Returns a note that says how many nodes the table omits, or an empty string if it lists them all.
 * @param notable number of unhealthy nodes, or `all` if the cluster is small enough to list every
 * node
 */
function formatRowCount(all: number, notable: number, hasPartialViews: boolean): string {
  if (all === notable) return '';
  const quiet = `${formatNumber(all - notable)} of ${formatNumber(all)} nodes are up${hasPartialViews ? '' : ' and seen as alive by all peers'}.`;
  return notable > ROWS_MAX ? `${quiet} Showing the first ${ROWS_MAX} of the rest.` : quiet;
}

export function activeFaults(faults: readonly FaultBand[], moment: number): FaultBand[] {
  return faults.filter(({ from, to }) => from <= moment && moment < to);
}

/** Returns the number of nodes that the active partitions separate from `node`. */
function countUnreachable(
  partitions: readonly (readonly (readonly number[])[])[],
  node: number,
): number {
  const others = partitions.flatMap((sides) => {
    return sides.some((side) => side.includes(node))
      ? sides.filter((side) => !side.includes(node))
      : [];
  });
  return new Set(others.flat()).size;
}

function formatPeerStatus({ known, suspected, unknown, removed }: PeerStatusCounts): string {
  const all = known + suspected + unknown + removed;
  if (all === 0) return 'no live peers';
  if (known === all) return all === 1 ? 'seen alive by its only peer' : 'seen alive by all peers';
  const parts = [
    [known, 'seen alive by'],
    [suspected, 'suspected by'],
    [removed, 'removed by'],
    [unknown, 'unknown to'],
  ] as const;
  return parts
    .flatMap(([count, words]) => (count === 0 ? [] : `${words} ${pluralize(count, 'peer')}`))
    .join(', ');
}
