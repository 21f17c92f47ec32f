/** Finds out whether a plug-in's assumptions are about crashes alone. */

import type { Assumption, ProposedFault, RunContext } from '../node/plugin/plugin-api';
import { optionsOf, pluginsIn } from '../scenario/model/cluster-plugins';
import { allNodes, type Scenario } from '../scenario/model/scenario';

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
  const answer = (...args: Parameters<Assumption>) => {
    try {
      return assumption(...args);
    } catch {
      return undefined;
    }
  };
  const nodes = allNodes(nodeCount).map((address) => ({ node: `n${address}` as const, address }));
  const pauses = nodes.map((node) => ({ kind: 'pause' as const, ...node }));
  const links = ['link', 'partition'].map((kind) =>
    only({ kind, node: undefined, address: undefined }),
  );
  const run = only({ options, memory: only(), byAddress: only(), faults: only() });
  if (![...links, ...pauses].every((fault) => answer(fault, only(), run)) || reads > 0)
    return false;

  // Implied faults are missing from `run.faults`, so the answer for a crash must not depend on them.
  const groups = nodes.map(({ node }) => [node]);
  const implied: ProposedFault[] = [{ kind: 'link' }, { kind: 'partition', groups }, ...pauses];
  const history = implied.map((fault) => ({ ...fault, at: 0 }));
  return nodes.every((node) => {
    const after = (faults: RunContext['faults']) =>
      answer(
        { kind: 'crash', ...node },
        new Map(),
        only({ options, now: 0, memory: {}, byAddress: new Map(), faults }),
      );
    return after([]) === after(history);
  });
}
