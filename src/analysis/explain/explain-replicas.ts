/** Explains a failed `replicasAgree` check by replaying the run. */

import { SinkRegistry } from '../checks/sink-registry';
import { differingKeys } from '../checks/store/replicas-agree';
import { nodeName } from '../../host/base/address';
import { compareVersions } from '../../hash-table/data/record';
import type { Scenario } from '../../scenario/model/scenario';
import type { Explanation } from './types';
import { explainWith, firstPass, collectHints } from './explain-event';
import type { Passes } from './passes';
import { KeyHolders } from './consistency/key-holders';
import { type KeyPlacement, ReplicaDivergenceExplainer } from './consistency/replica-divergence';
import type { RecordedWrite } from '../state/write-versions';

/**
 * Explains the first key whose replicas diverge. Returns undefined if there is no such key, or if
 * no event records the write of its newest version.
 * @param events total number of events in the run
 */
export function* explainReplicas(
  scenario: Scenario,
  events: number,
): Passes<Explanation | undefined> {
  const { cluster } = scenario;
  const registry = new SinkRegistry(cluster);
  const copies = registry.replicaTracker(cluster.store?.replicas ?? 0);
  yield { sinks: registry.sinks, isEnough: () => false };
  const keys = differingKeys(copies);
  const [key] = keys;
  if (key === undefined) return undefined;
  const replicas = copies.liveReplicas(key);
  const strays = copies.nodesStoring(key).filter((node) => !replicas.includes(node));
  const placement = {
    key,
    keys: keys.length,
    replicas: replicas.map(nodeName),
    strays: strays.map(nodeName),
  };
  const holders = new KeyHolders(key);
  yield { sinks: [holders], isEnough: () => false };
  const newest = newestOf(placement, holders);
  if (newest === undefined) return undefined;
  const hintTracker = yield* collectHints(scenario, key);
  const explainer = new ReplicaDivergenceExplainer(newest, placement, holders, hintTracker);
  const ancestry = yield* firstPass(scenario, newest.id, []);
  return yield* explainWith(scenario, ancestry.event!, ancestry, explainer, { last: events });
}

/** Finds the write that produced the newest version held by any of these nodes. */
function newestOf(
  { replicas, strays }: KeyPlacement,
  holders: KeyHolders,
): RecordedWrite | undefined {
  const versions = [...replicas, ...strays].flatMap((node) => {
    return holders.holdings.get(node)?.version ?? [];
  });
  const [newest] = versions.sort((a, b) => compareVersions(b, a));
  return newest === undefined ? undefined : holders.writes.of(newest);
}
