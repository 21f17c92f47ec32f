/** Looks up the custom protocol and the custom store of a cluster. */

import type { AdaptedPlugin, FaultBounds } from '../../plugins/running/adapted-plugin';
import { storeBehind, type StoreReference } from '../../plugins/running/attached-store';
import { type AnyProtocol, customProtocolOf, protocolOf } from '../../membership/protocols';
import type { Scenario } from './scenario';
import { allNodes } from '../../host/base/address';

type Cluster = Scenario['cluster'];
/** A plug-in's times may have units, so they depend on the length of a tick. */
export type TimedCluster = Pick<Scenario, 'cluster' | 'tickMicros'>;
export type Selection = Pick<Cluster, 'membership'> & {
  readonly customStore?: StoreReference | undefined;
};

const SAMPLES_PER_SETTLE_TIME = 20;

/** Returns undefined for a built-in protocol. */
export function pluginBehind(protocol: AnyProtocol | undefined): AdaptedPlugin | undefined {
  return (protocol as { readonly plugin?: AdaptedPlugin } | undefined)?.plugin;
}

export function pluginsIn({ membership, customStore }: Selection): AdaptedPlugin[] {
  return [pluginBehind(customProtocolOf(membership)), storeBehind(customStore)].filter(
    (each) => each !== undefined,
  );
}

/** Returns the plug-in that is the only code on the nodes, if there is one. */
export function ownerOf(cluster: Selection): AdaptedPlugin | undefined {
  return pluginsIn(cluster).find(({ ownsNode }) => ownsNode);
}

export function pluginEventsOf(cluster: Selection): string[] {
  return pluginsIn(cluster).flatMap(({ events }) => events.names);
}

/** Returns the names of the custom protocol's actions. */
export function actionsOf({ membership }: Selection): string[] {
  return [...(pluginBehind(customProtocolOf(membership))?.actions.keys() ?? [])];
}

export function propertiesOf(
  cluster: Cluster,
  kind: 'invariants' | 'eventually' | 'sometimes',
): string[] {
  return pluginsIn(cluster).flatMap((plugin) => [
    ...plugin[kind](optionsOf(plugin, cluster)).keys(),
  ]);
}

export function eventualPropertiesOfStore(cluster: Cluster): string[] {
  const store = storeBehind(cluster.customStore);
  return [...(store?.eventually(optionsOf(store, cluster)).keys() ?? [])];
}

/** Returns what the links guarantee for the messages of the cluster's plug-ins. */
export function linksOf(cluster: Selection): Required<AdaptedPlugin['links']> {
  const plugins = pluginsIn(cluster);
  return {
    fifo: plugins.some(({ links }) => links.fifo),
    reliable: plugins.some(({ links }) => links.reliable),
  };
}

/** Returns the smallest of each bound that the cluster's plug-ins state. */
export function faultBoundsOf({ cluster, tickMicros }: TimedCluster): FaultBounds {
  const least = (key: keyof FaultBounds) => {
    const stated = pluginsIn(cluster).flatMap(({ bounds }) => bounds(tickMicros)[key] ?? []);
    return stated.length === 0 ? undefined : Math.min(...stated);
  };
  return { clockStepTicks: least('clockStepTicks'), diskDelayTicks: least('diskDelayTicks') };
}

export function usesTcp(cluster: Selection): boolean {
  return pluginsIn(cluster).some(({ messages }) => messages.hasSegments);
}

export function hasPluginDisk(cluster: Selection): boolean {
  return pluginsIn(cluster).some(({ usesDisk }) => usesDisk);
}

export function isTransparent({ customStore }: Pick<Selection, 'customStore'>): boolean {
  return storeBehind(customStore)?.isTransparent === true;
}

/** Whether ringsim can see what the nodes store. */
export function showsRecords(cluster: Pick<Cluster, 'store' | 'customStore'>): boolean {
  return (
    cluster.store !== undefined && (cluster.customStore === undefined || isTransparent(cluster))
  );
}

/** Whether clients may send an operation to the cluster's store. */
export function serves({ customStore }: Selection, operation: string): boolean {
  return storeBehind(customStore)?.operations?.includes(operation) !== false;
}

/** Returns the options that a plug-in's `create` receives. */
export function optionsOf({ kind }: AdaptedPlugin, cluster: Cluster): object {
  const { membership, store, customStore } = cluster;
  const nodes = Object.freeze(allNodes(cluster.nodes));
  if (kind === 'protocol') return { nodes, ...membership };
  const {
    replicas,
    operationTimeoutTicks: timeoutTicks,
    offerRetryTicks: retryTicks,
  } = store ?? {};
  const { introducers } = membership;
  return { nodes, introducers, replicas, timeoutTicks, retryTicks, ...customStore!.parameters };
}

/** Returns the maximum ticks until the nodes have detected a failure. */
export function noticeTicksOf({ cluster, tickMicros }: TimedCluster): number {
  const { membership, nodes } = cluster;
  const owner = ownerOf(cluster);
  if (owner === undefined) return protocolOf(membership).noticeTicks(membership, nodes, tickMicros);
  return owner.noticeTicks(optionsOf(owner, cluster), nodes, tickMicros);
}

/** Returns the time after which eventual properties must hold, and their sampling interval. */
export function eventualTimesOf(scenario: TimedCluster) {
  const { cluster, tickMicros } = scenario;
  const all = pluginsIn(cluster).map((each) =>
    each.settleTicks(optionsOf(each, cluster), cluster.nodes, tickMicros),
  );
  // A slow sync can still be pending when its fault ends.
  const settleTicks = Math.max(0, ...all) + (faultBoundsOf(scenario).diskDelayTicks ?? 0);
  return { settleTicks, sampleTicks: Math.ceil(settleTicks / SAMPLES_PER_SETTLE_TIME) || 1 };
}
