/** Explains a failed `replicasAgree` check by replaying the run. */

import { SinkRegistry } from '../../analysis/checks/sink-registry';
import { differingKeys } from '../../analysis/checks/store/replicas-agree';
import { KeyHistory } from '../../analysis/state/key-history';
import type { Version } from '../../host/stored-record';
import { laterVersion, NO_VERSION } from '../../hash-table/data/record';
import type { Scenario } from '../../scenario/model/scenario';
import type { Explanation } from '../model/types';
import { explainWith, findWrite, firstPass, traceWrite } from '../events/explain-event';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { ReplicaDivergenceExplainer } from '../consistency/replica-divergence';
import { wholeRun } from '../../run/sources/source';

/**
 * Explains the first key whose replicas diverge. Returns undefined if there is no such key, or if
 * no event records the write of its newest version.
 * @param events total number of events in the run
 */
export function* explainReplicas(
  scenario: Scenario,
  events: number,
): Task<Explanation | undefined> {
  const { cluster } = scenario;
  const registry = new SinkRegistry(scenario);
  const copies = registry.replicaTracker(cluster.store?.replicas ?? 0);
  yield* replay(wholeRun(registry.sinks));
  const keys = differingKeys(copies);
  const [key] = keys;
  if (key === undefined) return undefined;
  const { held } = copies.keys.get(key)!;
  let version = copies
    .nodesStoring(key)
    .reduce((newest, node) => laterVersion(newest, held.get(node)), NO_VERSION);
  let write = yield* findWrite(key, version);
  if (write?.result.operation === 'update') {
    version = (yield* findMissedCreation(key, scenario)) ?? version;
    write = yield* findWrite(key, version);
  }
  if (write === undefined) return undefined;
  const missed = yield* traceWrite(scenario, write.result, version);
  const ancestry = yield* firstPass(scenario, write.id, []);
  const explainer = new ReplicaDivergenceExplainer(missed, ancestry.event!, keys.length);
  return yield* explainWith(scenario, ancestry.event!, ancestry, explainer, { last: events });
}

/** A replica that has never had a key rejects every update, so the write that it missed is the first. */
function* findMissedCreation(key: string, { cluster }: Scenario): Task<Version | undefined> {
  const history = new KeyHistory(key, cluster);
  yield* replay(wholeRun([history]));
  const { nodes, copies } = history;
  const isMissed = copies.liveReplicas(key).some((node) => !nodes.includes(node));
  return isMissed ? history.of(nodes[0]!)[0]!.version : undefined;
}
