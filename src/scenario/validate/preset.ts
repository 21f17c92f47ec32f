import { customProtocolOf } from '../../node/membership/protocols';
import {} from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { type Scenario, startingNodes } from '../model/scenario';

/**
 * Maximum cluster size with the production preset. Every pair of nodes performs a handshake, so the
 * cost of a run is quadratic in the node count.
 */
const NODES_MAX = 1000;

/**
 * @throws InputError if a scenario combines the `production` preset with a setting that the real
 * server does not support
 */
export function requirePreset({ cluster, tickMicros, workload }: Scenario): void {
  if (cluster.preset === undefined) {
    if ('course' in workload || (workload.clients?.libraryCount ?? 0) === 0) return;
    throw new InputError('libraryClients', 'needs `preset: production` under `cluster`');
  }
  const requirements = {
    '`tick: 1ms`': tickMicros === 1000,
    '`start: joining`': cluster.start === 'joining',
    '`coordinator: node`': (cluster.coordinator ?? 'node') === 'node',
    '`replication`': cluster.store !== undefined,
    'the `operator` ring policy': cluster.ring.policy === 'operator',
    'a built-in membership protocol': customProtocolOf(cluster.membership) === undefined,
    'a node that is not in `later`': startingNodes(cluster).length > 0,
    [`at most ${NODES_MAX} nodes`]: cluster.nodes <= NODES_MAX,
  };
  const [unmet] = Object.entries(requirements).find(([, holds]) => !holds) ?? [];
  if (unmet !== undefined) throw new InputError('preset', `production needs ${unmet}`);
}
