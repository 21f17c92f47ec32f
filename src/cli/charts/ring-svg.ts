/** Draws a token ring as SVG: each node's tokens and primary token ranges. */

import { arc, line, pointRadial } from 'd3-shape';
import { type Address, nodeName } from '../../host/base/address';
import type { TokenRange } from '../../hash-table/ring/placement/token-range';
import type { TokenRing } from '../../hash-table/ring/placement/token-ring';
import { element, type Markup } from '../../charts/markup';

const SIZE = 320;
/** Inner and outer radius of the band that highlights token ranges whose primary has changed. */
const CHANGED = [87, 90] as const;
const PRIMARIES = [94, 118] as const;
const TOKENS = [122, 129] as const;
const LABEL_RADIUS = 143;
/**
 * A node gets a label only if its longest token range covers at least this fraction of the ring.
 */
const NAMED_SHARE = 0.02;

const arcPath = arc();
const tokenLine = line();

export const RING_STYLE = `
.whole-ring { display: block; width: 100%; max-width: ${SIZE}px; }
.whole-ring path { fill: var(--node); }
.whole-ring .places { stroke: var(--node); stroke-width: 2px; }
.whole-ring .changed { fill: var(--ink); }
.whole-ring text { fill: var(--ink); font-size: 12px; text-anchor: middle; dominant-baseline: central; }
`;

/**
 * Returns a CSS declaration of the node's color. Golden-angle hues keep consecutive nodes distinct.
 */
export function nodeColorStyle(node: Address): string {
  return `--node: hsl(${Math.round(node * 137.5) % 360} 55% 55%)`;
}

/**
 * Draws the token ring as an SVG element.
 * @param changed the token ranges whose primary has changed
 * @param label the text for screen readers
 */
export function drawRingSvg(
  ring: TokenRing,
  changed: readonly TokenRange[],
  label: string,
): Markup {
  const nodes = ring.owners.map(({ address, place = address }) => {
    const arcs = ring.rangesOf(address, 1);
    const ticks = Array.from(ring.space.tokensOf(place), (token) => {
      const [from, to] = TOKENS.map((radius) => pointRadial(angleOf(ring, token), radius));
      return tokenLine([from!, to!]);
    });
    return element(
      'g',
      { style: nodeColorStyle(address) },
      element('title', {}, nodeName(address)),
      element('path', { d: pathOf(ring, arcs, PRIMARIES) }),
      element('path', { d: ticks.join(''), class: 'places' }),
      drawLabel(ring, arcs, nodeName(address)),
    );
  });
  return element(
    'svg',
    {
      class: 'whole-ring',
      viewBox: `${-SIZE / 2} ${-SIZE / 2} ${SIZE} ${SIZE}`,
      role: 'img',
      'aria-label': label,
    },
    nodes,
    element('path', { d: pathOf(ring, changed, CHANGED), class: 'changed' }),
  );
}

/** Returns the angle of a token in radians, clockwise from the top. */
function angleOf({ space }: TokenRing, position: number): number {
  return (2 * Math.PI * position) / space.size;
}

function pathOf(
  ring: TokenRing,
  arcs: readonly TokenRange[],
  [innerRadius, outerRadius]: readonly [number, number],
): string {
  return arcs
    .map(({ first, last }) => {
      const startAngle = angleOf(ring, first);
      const endAngle = angleOf(ring, last + 1);
      return arcPath({ innerRadius, outerRadius, startAngle, endAngle })!;
    })
    .join('');
}

/** Draws a node's name next to its longest token range. */
function drawLabel(ring: TokenRing, arcs: readonly TokenRange[], name: string): Markup[] {
  const lengthOf = ({ first, last }: TokenRange) => last + 1 - first;
  const [longest] = [...arcs].sort((a, b) => lengthOf(b) - lengthOf(a));
  if (longest === undefined || lengthOf(longest) < NAMED_SHARE * ring.space.size) return [];
  const [x, y] = pointRadial(angleOf(ring, (longest.first + longest.last + 1) / 2), LABEL_RADIUS);
  return [element('text', { x, y }, name)];
}
