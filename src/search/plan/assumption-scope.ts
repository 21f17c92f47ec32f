/** Finds out whether a plug-in's assumptions are about crashes alone. */

import type { Assumption } from '../../plugins/running/plugin-api';
import { nodeFault } from '../../plugins/running/property-monitor';
import { optionsOf, pluginsIn } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { allNodes } from '../../host/base/address';

/**
 * Whether an assumption may object to the link faults, partitions and pauses that a schedule
 * implies, and about which it cannot be asked.
 */
export function assumptionsRestrictOrder(cluster: Scenario['cluster']): boolean {
  return pluginsIn(cluster).some((plugin) => {
    const options = optionsOf(plugin, cluster);
    return [...plugin.assumptions(options).values()].some(
      (assumption) => !isAboutCrashes(assumption, options, cluster.nodes),
    );
  });
}

/**
 * An assumption is a pure function. If it allows a fault without reading anything that can vary, it
 * allows that fault in every state.
 */
function isAboutCrashes(assumption: Assumption, options: object, nodeCount: number): boolean {
  // Counted as well as thrown, because the assumption may catch the error.
  let reads = 0;
  const read = () => {
    reads++;
    throw new Error('this value is not known before the run');
  };
  /** Returns an object on which any access counts as a read, except to the given properties. */
  const only = (known: Readonly<Record<PropertyKey, unknown>> = {}) => {
    const get = (_: object, key: PropertyKey) => (Object.hasOwn(known, key) ? known[key] : read());
    return new Proxy(
      {},
      { get, has: read, ownKeys: read, getOwnPropertyDescriptor: read },
    ) as never;
  };
  const pauses = allNodes(nodeCount).map((node) => nodeFault('pause', node));
  const links = ['link', 'partition'].map((kind) =>
    only({ kind, node: undefined, address: undefined }),
  );
  const run = only({ options, memory: only(), byAddress: only(), faults: only() });
  try {
    return [...links, ...pauses].every((fault) => assumption(fault, only(), run)) && reads === 0;
  } catch {
    return false;
  }
}
