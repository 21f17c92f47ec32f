/** Formats the output of `ring`. The HTML page reuses some of this text. */

import {
  tokenRangeShares,
  ownersOf,
  type TokenRangeShare,
  type NodeLoad,
  type RingLoad,
  type RingMove,
} from '../../../analysis/summary/ring-load';
import type { FailureRisk } from '../../../analysis/summary/failure-risks';
import type { TokenRing } from '../../../hash-table/ring/placement/token-ring';
import { escapeControlCharacters } from '../../../common/input-error';
import { formatTable } from '../../terminal/table';
import { formatZoneTable, type NamedZoneLoad } from '../../terminal/zone-table';
import { pluralize } from '../../../common/pluralize';
import { formatFixedPercent, formatPercent } from '../../../common/percent';

/** Maximum number of rows in a printed table. */
const SHOWN_MAX = 16;
/** Maximum number of replicas shown per token range, starting with the primary. */
const REPLICAS_SHOWN = 5;
/** Maximum number of replicas, summed over all token ranges, that `--json` lists. */
export const LISTED_REPLICAS_MAX = 4_000_000;

export interface ScenarioRing {
  readonly name: string;
  readonly ring: TokenRing;
  readonly hash: string;
  readonly tokens: number;
  readonly replicas: number;
  /** The ring cannot shrink below this number of owners. */
  readonly minOwners: number;
  readonly zones: readonly NamedZoneLoad[];
  readonly risks: readonly FailureRisk[] | undefined;
}

/**
 * Returns the number of token ranges times the replicas per range, as a measure of the size of the
 * JSON output.
 */
export function countListedReplicas({ ring: of, tokens, replicas }: ScenarioRing): number {
  const nodes = of.owners.length;
  return nodes * tokens * Math.min(replicas, nodes);
}

/**
 * Returns the text output of `ring` as a list of lines. A whole table counts as one list element.
 */
export function ringLines(
  found: ScenarioRing,
  load: RingLoad,
  moves: readonly RingMove[],
): string[] {
  return [
    `${escapeControlCharacters(found.name)}: ${describeRing(found)}`,
    '',
    ...tokenRangeLines(found),
    '',
    ...loadLines(load, found),
    ...theoryLines(load, found),
    ...(found.zones.length === 0
      ? []
      : ['', formatZoneTable(found.zones, found.ring.owners.length)]),
    ...moves.flatMap((move) => ['', `${describeChange(move)}:`, ...moveLines(move)]),
  ];
}

export function describeRing({ ring: of, hash, tokens }: ScenarioRing): string {
  const placed = tokens === 1 ? '' : ` with ${tokens} tokens each`;
  return `${pluralize(of.owners.length, 'node')}${placed}, ring size ${of.space.size}, ${hash} hash`;
}

function tokenRangeLines(found: ScenarioRing): string[] {
  const { ring: of, replicas } = found;
  const arcs = tokenRangeShares(of);
  const isFolded = arcs.length > SHOWN_MAX;
  const shown = isFolded ? [...arcs].sort((a, b) => b.share - a.share).slice(0, SHOWN_MAX) : arcs;
  const held = Math.min(replicas, REPLICAS_SHOWN);
  const rows = shown.map((arc: TokenRangeShare) => {
    const { first, last, share } = arc;
    return [first, last, formatFixedPercent(share), ownersOf(of, arc, held).join(' ')];
  });
  const columns = ['from', 'to', 'share'].map((head) => ({ head, align: 'right' }) as const);
  const areAll = replicas <= REPLICAS_SHOWN;
  const head = areAll ? 'replicas' : `the first ${REPLICAS_SHOWN} of ${replicas} replicas`;
  return [
    formatTable([...columns, { head, align: 'left' }], rows),
    ...(isFolded
      ? [`Showing the ${SHOWN_MAX} largest of ${arcs.length} token ranges${jsonHint(found)}.`]
      : []),
  ];
}

/** Headings of the per-node load table, excluding the first column, which holds the node name. */
export const LOAD_HEADS = ['primary share', 'x mean', 'replica share', 'x mean'];

/**
 * Formats the cells of one node's row in the load table.
 * @param nodes the number of nodes on the ring
 */
export function loadCells(
  { primary, copies }: NodeLoad,
  nodes: number,
  replicas: number,
): string[] {
  const held = Math.min(replicas, nodes);
  return [
    formatFixedPercent(primary),
    times(nodes * primary),
    formatFixedPercent(copies),
    times((nodes * copies) / held),
  ];
}

export function nameWithZone({ node, zone }: NodeLoad): string {
  return zone === undefined ? node : `${node} (zone ${zone})`;
}

function loadLines({ loads }: RingLoad, found: ScenarioRing): string[] {
  const nodes = loads.length;
  const isFolded = nodes > SHOWN_MAX;
  const order = [...loads].sort((a, b) => b.primary - a.primary);
  const shown = isFolded
    ? [...order.slice(0, SHOWN_MAX / 2), ...order.slice(-SHOWN_MAX / 2)]
    : loads;
  const rows = shown.map((load) => [nameWithZone(load), ...loadCells(load, nodes, found.replicas)]);
  const columns = LOAD_HEADS.map((head) => ({ head, align: 'right' }) as const);
  return [
    formatTable([{ head: 'node', align: 'left' }, ...columns], rows),
    ...(isFolded ? [`Showing the most and least loaded of ${nodes} nodes${jsonHint(found)}.`] : []),
  ];
}

/**
 * Returns lines that compare how evenly this ring spreads load with what is expected for random
 * tokens.
 */
export function theoryLines(load: RingLoad, found: ScenarioRing): string[] {
  const { loads, peakToMean, deviation, copiesPeakToMean, theory } = load;
  const nodes = loads.length;
  const [low, high] = theory.ofNode;
  const within = loads.filter(({ primary }) => nodes * primary >= low && nodes * primary <= high);
  const expected = theory.meanOfLargest === null ? '' : `expected ${times(theory.meanOfLargest)}, `;
  const held = Math.min(found.replicas, nodes);
  return [
    `${within.length} of ${pluralize(nodes, 'node')} ${within.length === 1 ? 'is' : 'are'} within the expected 90% range (${band(theory.ofNode)} times the mean).`,
    '',
    'Load balance compared with random token placement:',
    `  largest share       ${times(peakToMean)} x mean; ${expected}90% within ${band(theory.ofLargest)}`,
    `  standard deviation  ${times(deviation)} x mean; expected ${times(theory.deviation)}`,
    `  largest load        ${times(copiesPeakToMean)} x mean, over ${pluralize(held, 'replica')}`,
    ...riskLines(found),
  ];
}

function riskLines({ risks }: ScenarioRing): string[] {
  if (risks === undefined) return ['', 'The ring is too large to compute the risks of failures.'];
  const chance = (share: number) => formatPercent(share, 3);
  const lines = risks.map(
    ({ failures, quorumLost, allCopiesLost }) =>
      `  ${failures} nodes  ${chance(quorumLost)} that some key loses its quorum, ${chance(allCopiesLost)} all its copies`,
  );
  return lines.length === 0 ? [] : ['', 'Chances if random nodes fail at once:', ...lines];
}

/** Formats a heading such as `When n3 joins`. */
export function describeChange({ node, change, zone }: RingMove): string {
  return `When ${node} ${change}${zone === undefined ? '' : ` zone ${zone}`}`;
}

export function moveLines({
  node,
  change,
  moved,
  copied,
  expected,
  keys,
  movedElsewhere,
  copies,
}: RingMove): string[] {
  const to = change === 'joins' ? `to ${node}` : `from ${node}`;
  const others = movedElsewhere === 0 ? '' : `, ${movedElsewhere} of them not ${to}`;
  const partOf = (share: number, mean: number, moving: number) =>
    `${formatFixedPercent(share)} of the ring (${formatFixedPercent(mean)} expected), ${moving} of ${keys.all} keys`;
  const none = `no data needs to be copied, because each key now has only ${pluralize(copies, 'replica')}`;
  return [
    `  new primary  ${partOf(moved, expected.moved, keys.moved)}${others}`,
    `  new replica  ${copied === 0 ? none : partOf(copied, expected.copied, keys.copied)}`,
  ];
}

/**
 * Returns a hint to use `--json` to see all rows, or an empty string if the ring is too large for
 * JSON output.
 */
function jsonHint(found: ScenarioRing): string {
  return countListedReplicas(found) <= LISTED_REPLICAS_MAX ? '; use --json for the full list' : '';
}

function times(ratio: number): string {
  return ratio.toFixed(2);
}

function band([low, high]: readonly [number, number]): string {
  return `${times(low)} to ${times(high)}`;
}
