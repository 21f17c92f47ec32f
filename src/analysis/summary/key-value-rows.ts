/** Formats the store's latency, stale reads, stabilization and balance as summary rows. */

import { pluralize } from '../../common/pluralize';
import { formatDuration } from '../../common/time-format';
import { type KeyValueMeasures, ranked } from '../measures/key-value-measures';
import type { Measures } from '../measures/measures';
import { readsWithin, type StaleReadMeasures } from '../measures/stale-reads';
import { formatPercent } from '../../common/percent';

type Row = [name: string, value: string];
type FormatTicks = (ticks: number) => string;

export function keyValueRows(
  { keyValue: measures, cache }: Measures,
  tickMicros: number | undefined,
): Row[] {
  if (measures === undefined) return [];
  const time = (ticks: number) => formatDuration(ticks, tickMicros);
  return [
    // The table of the faults also has the latencies of all outcomes.
    ...(measures.faultImpact ? [] : latencyRows(measures, time)),
    // Caches have their own row of stale reads.
    ...(cache ? [] : staleRows(measures.staleReads)),
    ...replicationRows(measures, time),
    ...balanceRows(measures),
  ];
}

function latencyRows({ readLatency, writeLatency }: KeyValueMeasures, time: FormatTicks): Row[] {
  const parts = Object.entries({ reads: readLatency, writes: writeLatency }).flatMap(
    ([name, latency]) =>
      latency ? `${name} p50 ${time(latency.p50)}, p99 ${time(latency.p99)}` : [],
  );
  return parts.length === 0 ? [] : [['latency (all)', parts.join('; ')]];
}

function staleRows(measures: StaleReadMeasures | undefined): Row[] {
  if (measures === undefined || measures.reads === 0) return [];
  const { reads, stale, isLowerBound, byAge } = measures;
  let text = `${isLowerBound ? 'at least ' : ''}${stale} of ${reads}`;
  if (stale > 0) text += ` (${percent(stale / reads)})`;
  const oldest = byAge.findLast((bucket) => bucket.stale > 0)?.belowMs;
  if (oldest !== undefined) {
    const recent = readsWithin(byAge, oldest);
    text += `; ${percent(recent.stale / recent.reads)} of those within ${formatDuration(1000 * oldest, 1)} of a write`;
  }
  return [['stale reads', text]];
}

function replicationRows({ replication }: KeyValueMeasures, time: FormatTicks): Row[] {
  if (replication === undefined) return [];
  const { underReplicatedTicks, peakKeys, keysAtEnd, ringChangeTicks } = replication;
  const left = keysAtEnd === 0 ? ', then safe again' : `, ${keysAtEnd} at the end`;
  const short = `up to ${pluralize(peakKeys, 'key')} under-replicated for ${time(underReplicatedTicks)}${left}`;
  const rows: Row[] = peakKeys === 0 ? [] : [['replication', short]];
  const { keysStreamed, keysMoved, bytesMoved } = replication;
  const isMoved = keysStreamed > 0 || ringChangeTicks > 0;
  const changing =
    ringChangeTicks > 0 ? `; the ring was changing for ${time(ringChangeTicks)}` : '';
  if (isMoved) rows.push(['data moved', `${pluralize(keysStreamed, 'key')} streamed${changing}`]);
  const purpose = isMoved ? 'streams and repairs' : 'repairs only';
  if (keysMoved > 0 && (isMoved || peakKeys > 0))
    rows.push(['copies sent', `${keysMoved} for ${purpose}, ${bytesMoved} bytes`]);
  return rows;
}

function balanceRows({ balance }: KeyValueMeasures): Row[] {
  const [fullest, ...others] = ranked(balance?.keyShares);
  const [busiest] = ranked(balance?.messageShares);
  const emptiest = others.at(-1);
  if (!balance || !fullest || !emptiest || !busiest) return [];
  const held = `holds ${percent(fullest[1])} of ${pluralize(balance.keys, 'key')}`;
  const keys =
    fullest[1] === emptiest[1]
      ? `each node ${held}`
      : `${fullest[0]} ${held}, ${emptiest[0]} ${percent(emptiest[1])}`;
  return [['balance', `${keys}; ${busiest[0]} sent ${percent(busiest[1])} of messages`]];
}

function percent(share: number): string {
  return formatPercent(share, 2);
}
