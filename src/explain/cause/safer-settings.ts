/**
 * Lists the settings that are known to allow a kind of failure, with their safer values. Any change
 * shifts the timing, so a rerun alone would also recommend settings that only hide a failure.
 */

import { hasWal } from '../../hash-table/storage/storage-options';
import { nodeName } from '../../host/base/address';
import { membershipOptions } from '../../scenario/builder/membership';
import { needsStore, traitsOfCheck } from '../../scenario/model/check-traits';
import type { Expectation } from '../../scenario/model/expectation';
import { hasEffect, risksOf, takesDown, targetOf } from '../../scenario/model/fault-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { stampsWrites } from '../../scenario/parts/clients';
import { nodesIn } from '../../analysis/state/fault-steps';
import { customProtocolOf } from '../../membership/protocols';

export interface SaferSetting {
  /** The keys of a scenario file, with their values. */
  readonly yaml: readonly string[];
  readonly apply: (scenario: Scenario) => Scenario;
}

type Check = Expectation['check'];
/** A key of a scenario file, its safer value, and whether its present value allows the failure. */
type Row = readonly [key: string, value: string | boolean, isWeak: boolean | undefined];

const STORE = 'cluster.replication';

export function saferSettings(scenario: Scenario, check: Check): SaferSetting[] {
  const { membership, store, customStore } = scenario.cluster;
  const isOfData = needsStore(check) && traitsOfCheck(check)!.property !== 'performance';
  const hasStore = store !== undefined && customStore === undefined;
  return [
    ...(hasStore && (isOfData || check === 'outcome') ? storeSettings(scenario, check) : []),
    ...(hasStore && check === 'availability' ? settingsOf([policyRow(scenario)]) : []),
    ...(customProtocolOf(membership) ? [] : membershipSettings(scenario, check)),
  ];
}

function storeSettings(scenario: Scenario, check: Check): SaferSetting[] {
  const { cluster, faults, workload } = scenario;
  const { ring, storage } = cluster;
  const store = cluster.store!;
  const clients = 'clients' in workload ? workload.clients : undefined;
  const log = hasWal(storage) ? storage : undefined;
  const risks = faults.flatMap(risksOf);
  const ringChanges = ring.policy === 'auto' || faults.some((step) => hasEffect(step, 'ring'));
  const isOfOrder = check === 'readsAreMonotone' || check === 'linearizable';
  const hasRetries = clients !== undefined && clients.retries > 0 && store.atomic !== true;
  const { replicas, readQuorum, writeQuorum } = store;
  const majority = Math.floor(replicas / 2) + 1;
  const [r, w] = [Math.max(readQuorum, majority), Math.max(writeQuorum, majority)];
  const others = settingsOf([
    [`${STORE}.readRepair`, 'blocking', isOfOrder && store.readRepair !== 'blocking'],
    [`${STORE}.clock`, 'hybrid', (store.clock ?? 'wall') === 'wall' && risks.includes('clocks')],
    [`${STORE}.clock`, 'vector', check === 'noLostUpdates' && store.clock !== 'vector'],
    [`${STORE}.ties`, 'actor', store.ties === 'arrival'],
    [`${STORE}.forgetUnheard`, false, store.forgetUnheard],
    [`${STORE}.hints.countTowardW`, false, store.hints?.countTowardW],
    [`${STORE}.dedupe`, true, store.dedupe === false],
    [`${STORE}.rebalance`, true, store.rebalance === false],
    ['workload.cache.policy', 'validate', clients?.cache && clients.cache.policy !== 'validate'],
    ['workload.stamp', 'client', hasRetries && !stampsWrites(clients, store)],
    ['cluster.storage.fsync', 'always', log?.fsync === 'never'],
    ['cluster.storage.checksum', true, log?.checksum === false],
    ['cluster.storage.renameBeforeTruncate', true, log?.renameBeforeTruncate === false],
    ['cluster.ring.ties', 'address', ring.ties === 'arrival'],
    policyRow(scenario),
    ['cluster.ring.pending', 'slot', ringChanges && ring.pending === 'none'],
    ['cluster.ring.streamFrom', 'replaced', ringChanges && ring.streamFrom === 'any'],
    ['cluster.ring.epochCheck', 'on', ringChanges && !ring.epochCheck],
    [`${STORE}.atomic`, true, check === 'linearizable' && store.atomic !== true],
  ]);
  return [
    ...(readQuorum + writeQuorum <= replicas ? [quorums(scenario, r, w)] : []),
    ...others,
    ...(risks.includes('dataLoss') && w < replicas ? [quorums(scenario, r, replicas)] : []),
  ];
}

function policyRow({ cluster }: Scenario): Row {
  return ['cluster.ring.policy', 'operator', cluster.ring.policy === 'auto'];
}

function quorums({ cluster }: Scenario, readQuorum: number, writeQuorum: number): SaferSetting {
  const yaml = [
    ...(readQuorum === cluster.store!.readQuorum ? [] : [`${STORE}.r: ${readQuorum}`]),
    ...(writeQuorum === cluster.store!.writeQuorum ? [] : [`${STORE}.w: ${writeQuorum}`]),
  ];
  const path = ['cluster', 'store'];
  return { yaml, apply: (each) => merged(each, path, { readQuorum, writeQuorum }) };
}

function membershipSettings({ cluster, faults }: Scenario, check: Check): SaferSetting[] {
  const membership: Readonly<Record<string, unknown>> = { ...cluster.membership };
  if (check === 'noFalseRemovals' || check === 'falseSuspicions')
    return membership['protocol'] === 'swim' ? [lifeguard(membership)] : [];
  if (check !== 'viewsAgree' && check !== 'newerIncarnations') return [];
  const [introducer, second] = cluster.membership.introducers;
  const last = faults.findLast(
    (step) => hasEffect(step, 'down', 'up') && nodesIn(targetOf(step)).includes(introducer!),
  );
  const isLost = last !== undefined && takesDown(last) && !('restartAfter' in last);
  const introducers = [introducer!, introducer === 1 ? 2 : 1];
  const spare: SaferSetting = {
    yaml: [`cluster.membership.introducers: [${introducers.map(nodeName).join(', ')}]`],
    apply: (each) => merged(each, ['cluster', 'membership'], { introducers }),
  };
  return [
    ...settingsOf([
      ['cluster.membership.incarnations', 'kept', membership['incarnations'] === 'forgotten'],
      ['cluster.membership.heal', true, membership['heal'] === false],
    ]),
    ...(isLost && second === undefined ? [spare] : []),
  ];
}

/** The parameters that the user has changed stay, and the others get the new protocol's defaults. */
function lifeguard(membership: Readonly<Record<string, unknown>>): SaferSetting {
  const defaults: Readonly<Record<string, unknown>> = {
    ...membershipOptions({ protocol: 'swim' }),
  };
  const own = Object.entries(membership).filter(([key, value]) => value !== defaults[key]);
  const options = membershipOptions({ ...Object.fromEntries(own), protocol: 'lifeguard' });
  const apply = (each: Scenario) => merged(each, ['cluster', 'membership'], options);
  return { yaml: ['cluster.membership.protocol: lifeguard'], apply };
}

function settingsOf(rows: readonly Row[]): SaferSetting[] {
  return rows.flatMap(([key, value, isWeak]) => {
    const path = key.replace(STORE, 'cluster.store').replace('workload', '$&.clients').split('.');
    const field = path.pop()!;
    const apply = (each: Scenario) => merged(each, path, { [field]: value === 'on' || value });
    return isWeak === true ? { yaml: [`${key}: ${value}`], apply } : [];
  });
}

function merged<T extends object>(whole: T, [key, ...rest]: readonly string[], fields: object): T {
  if (key === undefined) return { ...whole, ...fields };
  return { ...whole, [key]: merged(Reflect.get(whole, key) as object, rest, fields) };
}
