/** Names the code that a search runs, so that a scenario that forgot its plug-in shows. */

import { describePrograms } from '../../scenario/model/machines';
import { pluralize } from '../../common/pluralize';
import { customProtocolOf } from '../../membership/protocols';
import { ownerOf } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';

/** Returns a phrase such as `built-in protocol swim, store raft, 3 nodes`. */
export function describeSubject(scenario: Scenario): string {
  const { cluster } = scenario;
  if (cluster.nodes === 0) return describePrograms(scenario);
  const { membership, store, customStore, nodes } = cluster;
  const origin = customProtocolOf(membership) === undefined ? 'built-in ' : '';
  const hasProtocol = ownerOf(cluster)?.kind !== 'store';
  return [
    hasProtocol ? `${origin}protocol ${membership.protocol}` : 'no protocol',
    customStore ? `store ${customStore.name}` : store ? 'built-in store' : 'no store',
    pluralize(nodes, 'node'),
  ].join(', ');
}
