/** The table of zones that `ring` and `owners` print. */

import type { ZoneLoad } from '../../hash-table/ring/zone-loads';
import { type Column, formatTable } from './table';
import { formatFixedPercent, formatShortPercent } from '../../common/percent';

/** A zone's load, with its nodes by name. */
export type NamedZoneLoad = Omit<ZoneLoad, 'nodes'> & { readonly nodes: readonly string[] };

const COLUMNS: readonly Column[] = [
  { head: 'zone', align: 'left' },
  { head: 'nodes', align: 'right' },
  { head: 'keys per node', align: 'right' },
  { head: 'if the zone fails', align: 'left' },
];

/**
 * @param owners the number of owners, including those without a zone
 * @param down the owners that are down
 */
export function formatZoneTable(
  zones: readonly NamedZoneLoad[],
  owners: number,
  down: readonly string[] = [],
): string {
  const rows = zones.map(({ zone, nodes, sharePerNode, withoutQuorum }) => [
    zone,
    nodes.length,
    formatFixedPercent(sharePerNode),
    describeZoneLoss(withoutQuorum) +
      (2 * new Set([...nodes, ...down]).size < owners ? '' : '; ring changes stop'),
  ]);
  return formatTable(COLUMNS, rows);
}

/** Rounds up, so that a loss is never understated. */
function describeZoneLoss(withoutQuorum: number): string {
  if (withoutQuorum === 0) return 'every key keeps its quorum';
  return `${formatShortPercent(withoutQuorum, 0, Math.ceil)} of keys lose their quorum`;
}
