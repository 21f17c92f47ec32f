/** Rejects settings that a custom store would ignore. */

import { hasWal } from '../../node/storage/storage-options';
import { fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { storeBehind } from '../../node/custom-store/attached-store';
import type { Scenario } from '../model/scenario';

/** The replication settings that a custom store receives. */
const PASSED = [
  'replicas',
  'readQuorum',
  'writeQuorum',
  'operationTimeoutTicks',
  'offerRetryTicks',
];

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
