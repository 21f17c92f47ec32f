/** Chooses the flags of V8 that suit a command's scenario. */

import { growHeapSlowly, keepMessagesYoung } from '../../os/engine-flags';
import { estimatedMemory } from '../../scenario/model/memory-estimate';
import type { Scenario } from '../../scenario/model/scenario';

/** From this size on, very many messages are in flight at any time. */
const LARGE_CLUSTER_NODES = 50_000;
/** With this many keys, they take most of the memory of a run. */
const MANY_KEYS = 50_000;

export function tuneForRun(scenario: Scenario): void {
  if (scenario.cluster.nodes >= LARGE_CLUSTER_NODES) keepMessagesYoung();
  if (estimatedMemory(scenario).keys >= MANY_KEYS) growHeapSlowly();
}
