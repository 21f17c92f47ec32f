/** Derives the faults that a scenario's settings are guaranteed to tolerate. */

import { type Expectation, needsStore } from '../scenario/model/expectation';
import { type Scenario, startingNodes } from '../scenario/model/scenario';

/** Classes of faults that can affect correctness, not just speed. */
export type FaultClass =
  /** Crashes, partitions and message loss. */
  | 'apart'
  /** Requests that arrive long after their sender timed out. */
  | 'late'
  /** Clock skew. */
  | 'clocks'
  /** Power and disk failures. */
  | 'disks'
  /** Ring changes. */
  | 'moves';

export interface FaultTolerance {
  readonly classes: ReadonlySet<FaultClass>;
  /** Maximum number of nodes that can lose their disks without breaking a guarantee. */
  readonly lostDisks: number;
}

/** Performance checks, which no settings can guarantee under faults. */
const PERFORMANCE_CHECKS: readonly Expectation['check'][] = [
  'noFalseRemovals',
  'availability',
  'messageLoad',
  'detectionTime',
  'disseminationTime',
  'falseSuspicions',
  'outcome',
];

/**
 * Checks that need anti-entropy; without it, a replica may never receive a write that it missed.
 */
const CONVERGENCE_CHECKS: readonly Expectation['check'][] = ['replicated', 'replicasAgree'];

/**
 * Whether a correct cluster with the scenario's settings is expected to pass this check even when
 * faults are injected.
 */
export function isGuarantee({ check }: Expectation, { cluster }: Scenario): boolean {
  if (CONVERGENCE_CHECKS.includes(check)) return cluster.store?.antiEntropy !== undefined;
  return !PERFORMANCE_CHECKS.includes(check);
}

/**
 * Whether the scenario's settings guarantee that acknowledged writes survive crashes, network
 * faults, clock skew and power failures.
 */
export function isSafe(scenario: Scenario): boolean {
  return FAULT_CLASSES.every((harm) => harm === 'moves' || TOLERATES[harm](scenario));
}

/** Returns the faults that can be injected without invalidating the scenario's expectations. */
export function faultToleranceOf(scenario: Scenario): FaultTolerance {
  const { cluster, expect } = scenario;
  const expectsNothing = !expect.some(
    (each) => needsStore(each.check) && isGuarantee(each, scenario),
  );
  const nodes = startingNodes(cluster).length;
  if (expectsNothing && !isSafe(scenario))
    return { classes: new Set(FAULT_CLASSES), lostDisks: nodes };
  const classes = new Set(FAULT_CLASSES.filter((harm) => TOLERATES[harm](scenario)));
  // Limit disk losses to a minority of the ring owners, so that a majority keeps its Paxos state.
  const voters = Math.floor((nodes - 1) / 2);
  const lostDisks = Math.min((cluster.store?.writeQuorum ?? 1) - 1, voters);
  return { classes, lostDisks: classes.has('apart') && !losesData(scenario) ? lostDisks : 0 };
}

const TOLERATES: Readonly<Record<FaultClass, (scenario: Scenario) => boolean>> = {
  apart: ({ cluster: { store, ring } }) => {
    if (store === undefined) return true;
    const { replicas, readQuorum, writeQuorum, quorum } = store;
    const quorumsIntersect = readQuorum + writeQuorum > replicas && 2 * writeQuorum > replicas;
    return ring.policy === 'operator' && quorum !== 'sloppy' && quorumsIntersect;
  },
  late: isStampedOnce,
  clocks: (scenario) => {
    const { store } = scenario.cluster;
    return store === undefined || (store.clock === 'hybrid' && isStampedOnce(scenario));
  },
  disks: ({ cluster: { storage } }) => {
    if (storage?.kind !== 'log') return true;
    return storage.fsync !== 'never' && storage.checksum && storage.renameBeforeTruncate;
  },
  moves: ({ cluster: { ring } }) =>
    ring.pending !== 'none' && ring.streamFrom === 'replaced' && ring.epochCheck,
};
export const FAULT_CLASSES = Object.keys(TOLERATES) as FaultClass[];

/**
 * Whether every attempt of a write has the same version, so that a retry cannot overwrite a later
 * write.
 */
function isStampedOnce({ workload }: Scenario): boolean {
  const clients = 'clients' in workload ? workload.clients : undefined;
  return clients === undefined || clients.stamp === 'client' || clients.retries === 0;
}

/**
 * Whether the scenario already contains a fault that destroys data: a disk wipe, bit rot or a
 * backup restore.
 */
function losesData({ faults }: Scenario): boolean {
  return faults.some((step) => ('wipe' in step && step.wipe) || 'rot' in step || 'restore' in step);
}
