/** Rejects settings that a plug-in would ignore. */

import { hasWal } from '../../hash-table/storage/storage-options';
import { fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { storeBehind } from '../../plugins/running/attached-store';
import type { Scenario } from '../model/scenario';
import { ownerOf, serves } from '../model/cluster-plugins';

/** The replication settings that a custom store receives. */
const PASSED = [
  'replicas',
  'readQuorum',
  'writeQuorum',
  'operationTimeoutTicks',
  'offerRetryTicks',
];

/** @throws InputError if a plug-in owns the node, but the scenario selects another component */
export function requireSoleOwner(cluster: Scenario['cluster']): void {
  const owner = ownerOf(cluster);
  if (owner === undefined) return;
  const problem = `would not run, because ${owner.name} declares \`ownsNode\`; remove it`;
  if (owner.kind === 'protocol' && cluster.store !== undefined)
    throw new InputError('store', problem);
  if (owner.kind === 'store' && cluster.membership.protocol !== 'heartbeat')
    throw new InputError('membership', problem);
}

/** @throws InputError if the scenario has a custom store but cannot run it as written */
export function requireCustomStore({ cluster, workload }: Scenario): void {
  const { customStore, store } = cluster;
  if (customStore === undefined) return;
  const name = `the custom store ${customStore.name}`;
  const code = storeBehind(customStore);
  if (code === undefined)
    throw new InputError('store', `needs ${name}; pass its module to --store`);
  if (store === undefined)
    throw new InputError('store', `is not enabled in this scenario, so ${name} would not run`);
  const clients = 'clients' in workload ? workload.clients : undefined;
  const unserved = [
    ...Object.entries(clients?.mix ?? {}).flatMap(([operation, share]) =>
      share > 0 ? operation : [],
    ),
    ...('course' in workload
      ? ['create', workload.course.toLowerCase()]
      : workload.operations.map(({ operation }) => operation)),
  ].find((operation) => !serves(cluster, operation));
  if (unserved !== undefined) {
    const served = `${name} serves only ${code.operations!.join(', ')}`;
    throw new InputError(
      'workload',
      `uses ${unserved}, but ${served}; change its operations or mix`,
    );
  }
  const builtInOnly = [
    ...Object.entries(store)
      .filter(([key, value]) => !PASSED.includes(key) && value !== undefined)
      .map(([key]) => fieldAt('store', key)),
    ...(cluster.ring.policy === 'auto' ? [] : [fieldAt('ring', 'policy')]),
    ...(hasWal(cluster.storage) ? [fieldAt('storage')] : []),
    ...(clients?.stamp === 'client' ? [fieldAt('workload', 'stamp')] : []),
  ];
  const [setting] = builtInOnly;
  if (setting !== undefined)
    throw new InputError(
      setting,
      `applies only to the built-in store, not to ${name}; remove this setting`,
    );
}
