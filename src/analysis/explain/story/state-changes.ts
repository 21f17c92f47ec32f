/** Finds what handlers changed in a plug-in's `inspect()`. Events omit that, so it takes a rerun. */

import type { SimulationEvent } from '../../../history/event';
import { EVENT_LEVELS } from '../../../history/history';
import { type Address, isClient, nodeName } from '../../../host/base/address';
import type { EventSink, EventView } from '../../../host/base/events';
import type { Reactor } from '../../../host/host';
import type { Scenario } from '../../../scenario/model/scenario';
import { abridge } from '../format/abridge';
import { type Change, diffStates, formatChange, snapshotOf } from '../format/state-diff';
import type { Pass, Passes } from '../passes';
import { type Explanation, type Line, listsOf } from '../types';

const CHANGES_MAX = 7;
const NODES_MAX = 6;
/** Aligns a change with the text of its step. */
const INDENT = ' '.repeat(9);

interface StateChange {
  readonly node: string;
  readonly changes: readonly Change[];
}

/** Extracts the plug-in's own state from that of its node. */
export function pluginStateOf({ cluster }: Scenario, state: unknown): unknown {
  const { store, members } = (state ?? {}) as Record<string, unknown>;
  return cluster.customStore === undefined ? members : store;
}

/** Adds a line below each step whose handlers changed the state of a node. */
export function* withStateChanges(
  scenario: Scenario,
  explanation: Explanation,
): Passes<Explanation> {
  const handlersOf = (line: Line) =>
    typeof line === 'object' && 'id' in line ? (line.handlers ?? [line.id]) : [];
  const ids = new Set(listsOf(explanation, 'steps').flatMap((s) => s.lines.flatMap(handlersOf)));
  if (ids.size === 0) return explanation;
  const changes = new Map<number, StateChange>();
  yield watchChanges(scenario, Math.max(...ids), (id) => ids.has(id), changes.set.bind(changes));
  const describe = (line: Line) => {
    const own = handlersOf(line).flatMap((id) => changes.get(id) ?? []);
    return [...new Set(own.map(({ node }) => node))].slice(0, NODES_MAX).map((node) => {
      const phrases = own.flatMap((change) => (change.node === node ? change.changes : []));
      return `${INDENT}${node} changed ${abridge(phrases.map(formatChange), CHANGES_MAX).join('; ')}`;
    });
  };
  return explanation.map((section) => {
    if (section.role !== 'steps') return section;
    return { ...section, lines: section.lines.flatMap((line) => [line, ...describe(line)]) };
  });
}

/**
 * Returns the ID of the last event that changed each node involved in a violation: the one that
 * caused it and those that its description names, or else those that changed most recently.
 */
export function* findLastChanges(
  scenario: Scenario,
  event: SimulationEvent,
  last = event.id,
): Passes<number[]> {
  if (event.kind !== 'invariantViolated' && event.kind !== 'propertyChanged') return [];
  const named = event.detail.match(/\bn\d+\b/g)?.concat(event.node ?? []);
  const isInvolved = (_: number, node: Address) => named?.includes(nodeName(node)) ?? true;
  const latest = new Map<string, number>();
  yield watchChanges(scenario, last, isInvolved, (id, { node }) => latest.set(node, id));
  return [...latest.values()].sort((a, b) => a - b).slice(-NODES_MAX);
}

/** Reruns the scenario through event `last`, and reports what the selected handlers changed. */
export function watchChanges(
  scenario: Scenario,
  last: number,
  isSelected: (event: number, node: Address) => boolean,
  report: (event: number, change: StateChange) => unknown,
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
      if (changes.length > 0) report(id, { node: nodeName(node), changes });
    },
  };
  return { sinks: [sink], isEnough: () => seen >= last, states };
}
