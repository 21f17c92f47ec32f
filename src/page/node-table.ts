/** The node table: each node's state, and its status in the other nodes' membership views. */

import { nodeName } from '../node/address';
import type { ClusterState, Seen } from './cluster-state';
import { element, link, part, refill } from './elements';
import type { FaultBand } from './fault-bands';
import { type ShownNode, STATE_COLOURS } from './ring-drawing';
import { figure } from './in-words';
import type { Outcome } from './shown-run';

export interface NodeRow extends ShownNode {
  readonly seen: Seen;
}

/** Maximum number of rows. For a larger cluster, the table lists only unhealthy nodes. */
const ROWS_MAX = 24;

/** Returns one row per node, in ring order. */
export function nodeRows(
  { ring, faults }: Outcome,
  state: ClusterState,
  moment: number,
): NodeRow[] {
  const cuts = inForce(faults, moment).flatMap(({ sides }) => (sides === undefined ? [] : [sides]));
  return ring.map((node) => {
    const own = state.stateOf(node);
    const seen = state.seen(node);
    const isCut = own === 'up' && cutFrom(cuts, node) > (ring.length - 1) / 2;
    const isDoubted = seen.suspected + seen.unknown > 0;
    return { node, seen, state: isCut ? 'cut off' : own, isDoubted };
  });
}

/** @param choose called with the address of the clicked node */
export function showNodes(
  view: HTMLElement,
  rows: readonly NodeRow[],
  { faults }: Outcome,
  moment: number,
  choose: (node: number) => void,
): void {
  const told = [...rows].sort((a, b) => a.node - b.node);
  const telling = told.length <= ROWS_MAX ? told : told.filter(isTelling);
  const some = telling.slice(0, ROWS_MAX);
  part(view, 'nodes-count').textContent = countInWords(told.length, telling.length);
  const cells = some.map(({ node, state, seen }) => {
    const patch = element('span', 'state', state);
    patch.style.color = `var(--${STATE_COLOURS[state]})`;
    const chooseIt = () => {
      choose(node);
    };
    const name = element('th', '', link(nodeName(node), chooseIt));
    name.scope = 'row';
    return element(
      'tr',
      '',
      name,
      element('td', '', patch),
      element('td', '', state === 'not started' ? '' : seenInWords(seen)),
    );
  });
  refill(part(view, 'nodes').querySelector('tbody')!, ...cells);
  const others = inForce(faults, moment).filter(({ isState }) => isState !== true);
  const lines = others.map(({ text }) => element('li', '', text));
  part(view, 'faults').replaceChildren(...lines);
}

/** @param notable number of nodes that qualify for the table; equal to `all` in a small cluster */
function countInWords(all: number, telling: number): string {
  if (all === telling) return '';
  const quiet = `${figure(all - telling)} of ${figure(all)} nodes are up and seen as alive by all peers.`;
  return telling > ROWS_MAX ? `${quiet} Showing the first ${ROWS_MAX} of the rest.` : quiet;
}

function isTelling({ state, isDoubted }: NodeRow): boolean {
  return state !== 'up' || isDoubted;
}

function inForce(faults: readonly FaultBand[], moment: number): FaultBand[] {
  return faults.filter(({ from, to }) => from <= moment && moment < to);
}

/** Returns the number of nodes that the active partitions separate from `node`. */
function cutFrom(cuts: readonly (readonly (readonly number[])[])[], node: number): number {
  const others = cuts.flatMap((sides) => {
    return sides.some((side) => side.includes(node))
      ? sides.filter((side) => !side.includes(node))
      : [];
  });
  return new Set(others.flat()).size;
}

function seenInWords({ known, suspected, unknown }: Seen): string {
  const all = known + suspected + unknown;
  if (all === 0) return 'no live peers';
  if (known === all) return `seen alive by all ${all}`;
  const parts = [
    [known, 'seen alive by'],
    [suspected, 'suspected by'],
    [unknown, 'unknown to'],
  ] as const;
  return parts.flatMap(([count, words]) => (count === 0 ? [] : `${words} ${count}`)).join(', ');
}
