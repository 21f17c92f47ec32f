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

/** Returns a warning if the settings give up durability. */
export function durabilityWarning(settings: ClusterSettings): string | undefined {
  if (fsyncOf(settings) !== 'never') return undefined;
  return 'with fsync: never, a power failure loses acknowledged writes; use always or batch';
}
