/** Limits on the scenarios that the viewer can run. */

import { estimatedMemory } from '../scenario/model/memory-estimate';
import type { Scenario } from '../scenario/model/scenario';
import { pluginSourcesOf } from '../scenario/builder/plugins';

/**
 * Maximum cluster size, because the viewer keeps an N-by-N membership matrix and draws every node.
 */
const NODES_MAX = 1000;
/** Approximate heap limit of a browser tab, in bytes. */
const MEMORY_MAX = 2e9;

/**
 * Returns the reason why the viewer cannot run a scenario, or undefined if it can. The caller puts
 * the scenario's name before the reason, as in "NAME has 2000 nodes".
 */
export function findViewerLimit(scenario: Scenario): string | undefined {
  const inCode = pluginSourcesOf(scenario).find(({ path }) => path === undefined);
  if (inCode !== undefined) {
    return `uses a custom ${inCode.kind}, which the viewer can load only from a module: run view --${inCode.kind} FILE`;
  }
  const { nodes } = scenario.cluster;
  if (nodes > NODES_MAX) return `has ${nodes} nodes, but the viewer supports at most ${NODES_MAX}`;
  const { objects } = estimatedMemory(scenario);
  const gigabytes = (objects / 1e9).toFixed(1);
  return objects > MEMORY_MAX
    ? `needs about ${gigabytes} GB of memory, more than a browser tab allows`
    : undefined;
}
