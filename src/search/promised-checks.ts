/** The checks that hold, whatever goes wrong, with a store whose settings are safe. */

import type { Expectation } from '../scenario/expectation';
import { type Scenario, startingNodes } from '../scenario/scenario';

export function promisedChecks({ cluster, workload }: Scenario): Expectation[] {
  const { store, storage } = cluster;
  if (store === undefined) return [];
  const clients = 'clients' in workload ? workload.clients : undefined;
  const checks: Expectation['check'][] = [
    'acknowledgedWritesSurvive',
    'readsWereWritten',
    'versionsNeverFall',
    'quorumsMeet',
  ];
  const hasFullQuorums =
    store.startsSmall !== true ||
    (cluster.preset !== undefined && startingNodes(cluster).length >= store.replicas);
  if (hasFullQuorums) checks.push('writesReachQuorum', 'quorumsKeepAcknowledged');
  if (clients !== undefined && clients.mix.delete > 0) checks.push('deletesStayDeleted');
  if (storage?.kind === 'log') checks.push('storageKeepsAcknowledged');
  // A replica that missed the last write of a key hears of it from another.
  if (store.antiEntropy !== undefined) checks.push('replicasAgree', 'replicated');
  // Two reads have to meet, so that what one has repaired the next one hears of.
  const readsMeet = 2 * store.readQuorum > store.replicas;
  if (store.readRepair === 'blocking' && readsMeet) checks.push('readsAreMonotone');
  if (clients?.stamp === 'client') checks.push('oneVersionPerRequest');
  return checks.map((check) => ({ check }) as Expectation);
}
