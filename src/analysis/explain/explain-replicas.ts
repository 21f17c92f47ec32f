/** The passes that explain a failed `replicasAgree` check. */

import { Folds } from '../checks/folds';
import { differingKeys } from '../checks/replicas-agree';
import { nodeName } from '../../node/address';
import { compareVersions } from '../../node/store/record';
import type { Scenario } from '../../scenario/scenario';
import type { Told } from './explained';
import { explainWith, firstPass, keptHints, type Passes } from './explain-event';
import { KeyHolders } from './key-holders';
import { type Placing, ReplicasDiffer } from './replicas-differ';
import type { Write } from './write-versions';

/**
 * Explains the first key whose replicas diverge. Returns undefined if there is no such key, or if
 * no event records the write of its newest version.
 * @param events total number of events in the run
 */
export function* explainReplicas(scenario: Scenario, events: number): Passes<Told | undefined> {
  const { cluster } = scenario;
  const folds = new Folds(cluster);
  const copies = folds.copies(cluster.store?.replicas ?? 0);
  const forgotten = folds.forgotten();
  yield { sinks: folds.sinks, isEnough: () => false };
  const keys = differingKeys(copies, forgotten);
  const [key] = keys;
  if (key === undefined) return undefined;
  const replicas = copies.rightNodes(key);
  const strays = copies.keepers(key).filter((node) => !replicas.includes(node));
  const placing = {
    key,
    keys: keys.length,
    replicas: replicas.map(nodeName),
    strays: strays.map(nodeName),
  };
  const holders = new KeyHolders(key);
  yield { sinks: [holders], isEnough: () => false };
  const newest = newestOf(placing, holders);
  if (newest === undefined) return undefined;
  const kept = yield* keptHints(scenario, key);
  const explainer = new ReplicasDiffer(newest, placing, holders, kept);
  const ancestry = yield* firstPass(scenario, newest.id, []);
  return yield* explainWith(scenario, ancestry.event!, ancestry, explainer, events);
}

/** Finds the write that produced the newest version held by any of these nodes. */
function newestOf({ replicas, strays }: Placing, holders: KeyHolders): Write | undefined {
  const versions = [...replicas, ...strays].flatMap((node) => {
    return holders.holdings.get(node)?.version ?? [];
  });
  const [newest] = versions.sort((a, b) => compareVersions(b, a));
  return newest === undefined ? undefined : holders.writes.of(newest);
}
