/** Estimates the memory that a run needs for membership views and keys. */

import { protocolOf } from '../../membership/protocols';
import { hasWal } from '../../hash-table/storage/storage-options';
import { isPreloaded } from './realistic';
import { distinctAmong, expectedOperationCount, valueSizeOf } from '../sections/clients';
import { runsOnlyPlugin } from './under-test';
import { PAIRS_NODES_MAX } from './expectation';
import type { Scenario } from './scenario';
import { hasEffect } from './fault-traits';
import { workloadClientsOf } from './machines';
import { needsStore } from './check-traits';

/** The estimated memory use of a run. Sizes are in bytes. */
export interface MemoryEstimate {
  /** Bytes used by JavaScript objects, which count toward the heap limit. */
  readonly objects: number;
  /** Total bytes used: JavaScript objects plus typed arrays. */
  readonly total: number;
  /** The part of `objects`, in bytes, that is used for stored keys. */
  readonly keyBytes: number;
  /** The part of `objects` that is used for nodes and their views. */
  readonly nodeBytes: number;
  /** The part of `total` that is used for values of a `valueSize`. */
  readonly valueBytes: number;
  /** Expected number of distinct keys. */
  readonly keys: number;
}

const PROGRAM_BYTES = 80e6;
/** Bytes of simulator overhead per node, in heap objects and in typed arrays (`columns`). */
const NODE = { objects: 300, columns: 500 };
/** The least that a node of a plug-in takes. Only a run can show how much more it keeps. */
const PLUGIN_BYTES = { objects: 1300, columns: 0 };
/** Bytes per pair of nodes, used by checks that track every node's membership view. */
const PAIR_BYTES = 50;
/** Bytes that each node uses for each member of its token ring. */
const OWNER_BYTES = 40;
/** Bytes per key on each replica that stores it. */
const RECORD_BYTES = 330;
/** Bytes per key that the correctness checks use to track it. */
const CHECKED_KEY_BYTES = 1200;
/** Bytes per key that the measures of the store use to track it. */
const MEASURED_KEY_BYTES = 500;

/** The share of a padded value that is left in the compressed files of a simulated disk. */
const FILE_SHARE = 0.01;

/** @param isMeasured whether the run computes the measures of the store */
export function estimatedMemory(scenario: Scenario, isMeasured = false): MemoryEstimate {
  const { cluster, expect, expectFailure } = scenario;
  const { nodes, membership, store, start } = cluster;
  const isOwned = runsOnlyPlugin(cluster);
  const builtIn = isOwned
    ? undefined
    : protocolOf(membership).viewBytes?.(membership, nodes, start);
  const view = builtIn ?? PLUGIN_BYTES;
  const checks = [...expect, ...expectFailure];
  const isChecked = checks.length > 0 && nodes <= PAIRS_NODES_MAX;
  const perPair = (isChecked ? PAIR_BYTES : 0) + (store === undefined || isOwned ? 0 : OWNER_BYTES);
  const keys = storedKeys(scenario);
  const perKey =
    RECORD_BYTES * (store?.replicas ?? 0) +
    (isMeasured ? MEASURED_KEY_BYTES : 0) +
    (checks.some(({ check }) => needsStore(check)) ? CHECKED_KEY_BYTES : 0);
  const keyBytes = keys * perKey;
  const nodeBytes = nodes * (NODE.objects + view.objects + perPair * nodes);
  const values = valueMemory(scenario, keys);
  const objects = PROGRAM_BYTES + keyBytes + nodeBytes + values.objects;
  const total = objects + nodes * (NODE.columns + view.columns) + values.columns;
  const valueBytes = values.objects + values.columns;
  return { objects, total, keyBytes, nodeBytes, valueBytes, keys };
}

/**
 * Replicas share the string of a written value, and all preloaded values share one string. Only a
 * node that reads its values from disk gets copies of its own.
 */
function valueMemory(scenario: Scenario, keys: number): { objects: number; columns: number } {
  const clients = workloadClientsOf(scenario);
  const sizes = valueSizeOf(clients);
  if (clients === undefined || sizes === undefined) return { objects: 0, columns: 0 };
  const { nodes, store, storage } = scenario.cluster;
  const size = (sizes.minBytes + sizes.maxBytes) / 2;
  const { read, delete: deletes } = clients.mix;
  const operations = expectedOperationCount(clients);
  const writes = operations * (1 - read - deletes);
  const written = isPreloaded(scenario) ? distinctAmong(keys, writes) : keys;
  if (!hasWal(storage)) return { objects: written * size, columns: 0 };
  const stored = keys * size * Math.min(nodes, store!.replicas);
  if (storage.kind === 'lsm') return { objects: 0, columns: stored };
  const restarts = scenario.faults.reduce((sum, step) => {
    if ('rollingRestart' in step) return sum + nodes;
    return sum + Number('restartAfter' in step || hasEffect(step, 'up'));
  }, 0);
  const reloaded = stored * Math.min(1, restarts / nodes);
  return { objects: written * size + reloaded, columns: stored * FILE_SHARE };
}

function storedKeys(scenario: Scenario): number {
  const clients = workloadClientsOf(scenario);
  if (clients === undefined) return 0;
  const { count } = clients.keys;
  return isPreloaded(scenario) ? count : distinctAmong(count, expectedOperationCount(clients));
}
