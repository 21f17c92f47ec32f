/** Draws the ring's band: the arcs for which each node is the primary replica. */

import { groups, range } from 'd3-array';
import { countPositions } from '../../hash-table/ring/placement/token-range';
import type { TokenRing } from '../../hash-table/ring/placement/token-ring';
import { type Address, nodeName } from '../../host/base/address';
import { measureText } from '../ui/canvas';
import { svg } from '../ui/dom';
import { BAND_WIDTH, type RingLayout } from './layout';

/** With more tokens, arcs are far below a pixel, so the band shows the owners of this many points. */
const ARCS_MAX = 2000;
/** A shorter arc has no definite direction, once its ends are rounded. */
const TURNS_MIN = 2e-5;

interface Arc {
  readonly owner: Address;
  from: number;
  to: number;
}

/** The golden angle keeps the hues of any few nodes far apart. */
export function hueStyle(node: Address): string {
  return `--hue: ${(115 + 137.5 * node) % 360}`;
}

export function formatShare(ring: TokenRing, node: Address): string {
  const percent = (100 * countPositions(ring.rangesOf(node, 1))) / ring.space.size;
  return `${percent.toFixed(1)}%`;
}

/** @param selected the node whose arcs stand out */
export function drawArcs(
  layout: RingLayout,
  ring: TokenRing | undefined,
  selected: Address | undefined,
): SVGElement[] {
  const { radius } = layout;
  const style = `stroke-width: ${ring === undefined ? 2 : BAND_WIDTH}px`;
  const track = svg('path', { class: 'track', d: layout.arc(0, 1, radius), style });
  if (ring === undefined || ring.tokenCount === 0) return [track];
  const arcs = arcsOf(ring);
  const isDense = ring.tokenCount > ring.owners.length;
  const isPicking = isDense && ring.ownerOf(selected ?? 0) !== undefined;
  const paths = groups(arcs, ({ owner }) => owner).map(([owner, own]) =>
    svg('path', {
      class: `arc ${isPicking ? (owner === selected ? 'picked' : 'dimmed') : ''}`,
      d: own
        .map(({ from, to }) => (to - from < TURNS_MIN ? '' : layout.arc(from, to, radius)))
        .join(''),
      style: `${hueStyle(owner)}; ${style}`,
      'data-owner': nodeName(owner),
    }),
  );
  const names = arcs.flatMap((arc) => {
    const name = nodeName(arc.owner);
    const texts = isDense ? [name] : [`${name} owns ${formatShare(ring, arc.owner)}`, name];
    return nameArc(layout, arc, texts);
  });
  return [track, ...paths, ...names];
}

/** A token ends its owner's arc. */
function arcsOf(ring: TokenRing): Arc[] {
  const { size } = ring.space;
  const ends =
    ring.tokenCount > ARCS_MAX
      ? range(1, ARCS_MAX + 1).map((i) => Math.floor((i * size) / ARCS_MAX) - 1)
      : ring.tokensIn({ first: 0, last: size - 1 });
  const arcs: Arc[] = [];
  for (const end of ends) {
    const owner = ring.preferenceListAt(end, 1)[0]!.address;
    const last = arcs.at(-1);
    if (last?.owner === owner) last.to = end / size;
    else arcs.push({ owner, from: last?.to ?? -1 / size, to: end / size });
  }
  if (arcs.length > 1 && arcs[0]!.owner === arcs.at(-1)!.owner)
    arcs[0]!.from = arcs.pop()!.from - 1;
  return arcs;
}

/** Writes the first text that fits along an arc, the right way up. */
function nameArc(layout: RingLayout, { from, to }: Arc, texts: readonly string[]): SVGElement[] {
  const length = 2 * Math.PI * layout.radius * (to - from);
  const text = length > 20 ? texts.find((each) => measureText(each) + 8 < length) : undefined;
  if (text === undefined) return [];
  const middle = (from + to) / 2;
  const side = Math.cos(2 * Math.PI * middle) < 0 ? -1 : 1;
  const circumference = 2 * Math.PI * layout.radius;
  const width = measureText(text);
  // SVG can rotate each letter, which avoids a `textPath` and the page-wide id that it needs.
  const letters = Array.from(text, (letter, i) => {
    const offset = measureText(text.slice(0, i)) + measureText(letter) / 2 - width / 2;
    const turn = middle + (side * offset) / circumference;
    const angle = 360 * turn + (side < 0 ? 180 : 0);
    const transform = `translate(${layout.coordinates(turn, layout.radius)}) rotate(${angle})`;
    return svg('text', { transform }, letter);
  });
  return [svg('g', { class: 'arc-name' }, ...letters)];
}
