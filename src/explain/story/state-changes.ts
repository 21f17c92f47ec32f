/** Finds what handlers changed in a plug-in's `inspect()`. Events omit that, so it takes a rerun. */

import { EVENT_LEVELS } from '../../history/history';
import { type Address, isClient, nodeName } from '../../host/base/address';
import type { EventSink, EventView } from '../../host/base/events';
import type { Reactor } from '../../host/host';
import type { Scenario } from '../../scenario/model/scenario';
import { type Change, diffStates, snapshotOf } from '../format/state-diff';
import type { Pass } from '../../run/task';

/** Extracts the plug-in's own state from that of its node. */
export function pluginStateOf({ cluster }: Scenario, state: unknown): unknown {
  const { store, members } = (state ?? {}) as Record<string, unknown>;
  return cluster.customStore === undefined ? members : store;
}

/** Reruns the scenario through event `last`, and reports what the selected handlers changed. */
export function watchChanges(
  scenario: Scenario,
  last: number,
  isSelected: (event: number, node: Address) => boolean,
  report: (event: number, changes: readonly Change[], node: string) => unknown,
): Pass & { readonly states: ReadonlyMap<Address, unknown> } {
  /** The nodes that have run since their last snapshot. */
  const reactors = new Map<Address, Pick<Reactor, 'inspect'>>();
  /** A snapshot outlives a crash, so that a restart shows what the node forgot. */
  const states = new Map<Address, unknown>();
  const isWatched = (id: number, node: Address) => id <= last && isSelected(id, node);
  const refresh = (node: Address) => {
    const reactor = reactors.get(node);
    reactors.delete(node);
    try {
      const state = snapshotOf(pluginStateOf(scenario, reactor?.inspect()));
      if (state !== undefined) states.set(node, state);
    } catch (error) {
      // The run itself may never call `inspect`, so its failure must still be explained.
      states.set(node, `inspect() threw ${String(error)}`);
    }
  };
  let seen = 0;
  const sink: EventSink = {
    kinds: EVENT_LEVELS.messages,
    on({ id, node }: EventView) {
      seen = id;
      if (reactors.has(node) && isWatched(id, node)) refresh(node);
    },
    afterHandler(id, node, reactor) {
      if (isClient(node)) return;
      reactors.set(node, reactor);
      if (!isWatched(id, node)) return;
      const before = states.get(node);
      refresh(node);
      const changes = before === undefined ? [] : diffStates(before, states.get(node));
      if (changes.length > 0) report(id, changes, nodeName(node));
    },
  };
  return { sinks: [sink], isEnough: () => seen >= last, states };
}
