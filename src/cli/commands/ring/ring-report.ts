/**
 * Renders the HTML report of `ring`: the token ring and each node's load, before and after a node
 * joins or leaves.
 */

import {
  type LoadTheory,
  type NodeLoad,
  ringAfter,
  type RingChange,
  type RingLoad,
  ringLoad,
  type RingMove,
} from '../../../analysis/summary/ring-load';
import type { TokenRange } from '../../../hash-table/ring/placement/token-range';
import { changedRanges, type TokenRing } from '../../../hash-table/ring/placement/token-ring';
import {
  describeChange,
  type ScenarioRing,
  LOAD_HEADS,
  loadCells,
  moveLines,
  nameWithZone,
  describeRing,
  theoryLines,
} from './ring-output';
import { type ChartRow, chartTable, legend, TABLE_STYLE } from '../../charts/chart-table';
import { element, type Markup } from '../../../charts/markup';
import { renderHtmlPage } from '../../charts/html-page';
import { nodeColorStyle, RING_STYLE, drawRingSvg } from '../../charts/ring-svg';
import { type ChartScale, scaleOf } from '../../../charts/scale';
import { strip } from '../../charts/strip-chart';

const STYLE = `
${TABLE_STYLE}
${RING_STYLE}
.state { display: grid; grid-template-columns: 320px minmax(0, 1fr); align-items: start; gap: 0 40px; margin-top: 32px; }
.state > h2, .state > ul { grid-column: 1 / -1; }
.state > ul { margin: 4px 0 16px; color: var(--muted); }
.state th { white-space: nowrap; }
.node { display: inline-block; width: 12px; height: 12px; margin-right: 8px; background: var(--node); }
@media (width < 900px) {
  .state { grid-template-columns: minmax(0, 1fr); }
  .whole-ring { margin: 0 auto 16px; }
}
`;

/** A ring change and the data movement that it causes. */
export interface RingChangeReport {
  readonly change: RingChange;
  readonly move: RingMove;
}

/** One section of the report: the current ring, or the ring after one change. */
interface State {
  readonly title: string;
  readonly lines: readonly string[];
  readonly ring: TokenRing;
  readonly load: RingLoad;
  /** Token ranges that get a different primary replica as a result of the ring change. */
  readonly changed: readonly TokenRange[];
}

/**
 * Renders the report of `ring` as an HTML page.
 * @param style the base CSS shared by all pages
 */
export function renderRingReport(
  found: ScenarioRing,
  load: RingLoad,
  changes: readonly RingChangeReport[],
  style: string,
): string {
  const { name, ring, tokens, replicas } = found;
  const now = { title: 'Current ring', lines: theoryLines(load, found), ring, load, changed: [] };
  const later = changes.map(({ change, move }): State => {
    const after = ringAfter(ring, change);
    return {
      title: describeChange(move),
      lines: [
        ...moveLines(move),
        'The inner circle marks the token ranges whose primary node changes.',
      ],
      ring: after,
      load: ringLoad(after, tokens, replicas),
      changed: changedRanges(ring, after, 1),
    };
  });
  const states = [now, ...later];
  const scale = scaleOf([
    0,
    ...states.flatMap(({ load: { loads, theory } }) => [
      expectedOf(theory, loads.length)[1],
      ...loads.map(({ primary }) => 100 * primary),
    ]),
  ]);
  const body = [
    legend({
      mark: 'primary share of the ring (%)',
      bars: 'before the change',
      band: '90% interval for randomly placed tokens',
    }),
    states.map((state) => sectionOf(state, replicas, scale, state === now ? [] : load.loads)),
  ];
  return renderHtmlPage({ title: name, facts: describeRing(found), body, style: style + STYLE });
}

/** Returns the 90% probability interval for the percentage of the ring that one node owns. */
function expectedOf({ ofNode: [low, high] }: LoadTheory, nodes: number): [number, number] {
  return [(100 * low) / nodes, (100 * high) / nodes];
}

function sectionOf(
  { title, lines, ring, load, changed }: State,
  replicas: number,
  scale: ChartScale,
  before: readonly NodeLoad[],
): Markup {
  const { loads, theory } = load;
  const band = expectedOf(theory, loads.length);
  const earlier = new Map(before.map(({ node, primary }) => [node, 100 * primary]));
  const rows = loads.map((one, i): ChartRow => {
    const { address, place = address } = ring.owners[i]!;
    const mark = 100 * one.primary;
    const drawn = { mark, span: [0, mark], band, before: earlier.get(one.node) } as const;
    const figures = loadCells(one, loads.length, replicas);
    const swatch = element('i', { class: 'node', style: nodeColorStyle(address) });
    return {
      names: [[swatch, nameWithZone(one)], String(ring.space.tokensOf(place).length)],
      chart: strip(drawn, scale, `primary share ${figures[0]!}`),
      figures,
    };
  });
  return element(
    'section',
    { class: 'state' },
    element('h2', {}, title),
    element(
      'ul',
      {},
      lines.filter((line) => line !== '').map((line) => element('li', {}, line)),
    ),
    drawRingSvg(ring, changed, `${title}: token ranges, colored by primary node`),
    chartTable([['node', 'tokens'], LOAD_HEADS], [{ rows, scale }]),
  );
}
