/** What a scenario's settings promise to survive: docs/limits.md has the conditions in words. */

import { type Expectation, needsStore } from '../scenario/expectation';
import { type Scenario, startingNodes } from '../scenario/scenario';

/** What a fault may do to a store, beside making it slow. */
export type Harm =
  /** Nodes are down, or do not hear each other. */
  | 'apart'
  /** Requests arrive when whoever sent them has long given up. */
  | 'late'
  /** Wall clocks differ. */
  | 'clocks'
  /** The power fails, or a disk does. */
  | 'disks'
  /** Owners come to the ring and go. */
  | 'moves';

export interface Survived {
  readonly harms: ReadonlySet<Harm>;
  /** So many nodes may lose what they have stored. */
  readonly lostDisks: number;
}

/** Checks of how well a cluster does, which no settings promise whatever goes wrong. */
const MEASURED: readonly Expectation['check'][] = [
  'noFalseRemovals',
  'availability',
  'messageLoad',
  'detectionTime',
  'disseminationTime',
  'falseSuspicions',
  'outcome',
];

/** What needs replicas that compare what they have: one that missed a write may never hear of it otherwise. */
const OF_REPLICAS: readonly Expectation['check'][] = ['replicated', 'replicasAgree'];

/** Whether what a scenario expects can hold whatever goes wrong. */
export function isPromise({ check }: Expectation, { cluster }: Scenario): boolean {
  if (OF_REPLICAS.includes(check)) return cluster.store?.antiEntropy !== undefined;
  return !MEASURED.includes(check);
}

/** Whether no acknowledged write is lost, whatever happens to nodes, messages, clocks and power. */
export function isSafe(scenario: Scenario): boolean {
  return HARMS.every((harm) => harm === 'moves' || SURVIVES[harm](scenario));
}

/** What may be done to a scenario so that all that it expects is still promised. */
export function survivedBy(scenario: Scenario): Survived {
  const { cluster, expect } = scenario;
  const expectsNothing = !expect.some(
    (each) => needsStore(each.check) && isPromise(each, scenario),
  );
  const nodes = startingNodes(cluster).length;
  if (expectsNothing && !isSafe(scenario)) return { harms: new Set(HARMS), lostDisks: nodes };
  const harms = new Set(HARMS.filter((harm) => SURVIVES[harm](scenario)));
  // Most owners have to remember how they voted on the ring.
  const voters = Math.floor((nodes - 1) / 2);
  const lostDisks = Math.min((cluster.store?.writeQuorum ?? 1) - 1, voters);
  return { harms, lostDisks: harms.has('apart') && !losesData(scenario) ? lostDisks : 0 };
}

const SURVIVES: Readonly<Record<Harm, (scenario: Scenario) => boolean>> = {
  apart: ({ cluster: { store, ring } }) => {
    if (store === undefined) return true;
    const { replicas, readQuorum, writeQuorum, quorum } = store;
    const doMeet = readQuorum + writeQuorum > replicas && 2 * writeQuorum > replicas;
    return ring.policy === 'operator' && quorum !== 'sloppy' && doMeet;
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
export const HARMS = Object.keys(SURVIVES) as Harm[];

/** Whether no attempt of a write is another write, which could undo what came after the first. */
function isStampedOnce({ workload }: Scenario): boolean {
  const clients = 'clients' in workload ? workload.clients : undefined;
  return clients === undefined || clients.stamp === 'client' || clients.retries === 0;
}

/** Whether the scenario itself has nodes lose what they have stored. */
function losesData({ faults }: Scenario): boolean {
  return faults.some((step) => ('wipe' in step && step.wipe) || 'rot' in step || 'restore' in step);
}
