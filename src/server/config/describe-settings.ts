/** What operators are told about a node's settings, by `validate`, `serve` and INFO. */

import type { ClusterSettings } from './settings';

/** The settings that decide a cluster's guarantees, in one line. */
export function summarizeSettings({ store, storage }: ClusterSettings): string {
  const { replicas, readQuorum, writeQuorum, atomic } = store!;
  const quorums = `n=${replicas} r=${readQuorum} w=${writeQuorum}`;
  return `${storage!.kind} storage, ${quorums}, atomic operations ${atomic === true ? 'on' : 'off'}`;
}

export function fsyncOf({ storage }: ClusterSettings): string {
  return storage !== undefined && 'fsync' in storage ? storage.fsync : 'never';
}

/** Warnings about settings that are valid, but give up durability or availability. */
export function settingsWarnings(settings: ClusterSettings): string[] {
  const { graceTicks = Infinity, operationTimeoutTicks, maxClockOffsetTicks = 0 } = settings.store!;
  // A write is rejected once its timestamp seems older than half of the grace period.
  const graceTicksMin = 2 * (operationTimeoutTicks + maxClockOffsetTicks);
  const warnings: string[] = [];
  if (fsyncOf(settings) === 'never')
    warnings.push(
      'with fsync: never, a power failure loses acknowledged writes; use always or batch',
    );
  if (graceTicks < graceTicksMin)
    warnings.push(
      `tombstoneGrace is so short that delays and clock skew can make writes fail; use at least ${Math.ceil(graceTicksMin / 1_000)}s`,
    );
  return warnings;
}
