/** Finds what handlers changed in a plug-in's `inspect()`. Events omit that, so it takes a rerun. */

import { EVENT_LEVELS } from '../../history/history';
import { type Address, isClient, nodeName } from '../../host/base/address';
import type { EventSink, EventView } from '../../host/base/events';
import type { Reactor } from '../../host/host';
import type { Scenario } from '../../scenario/model/scenario';
import { type Change, diffStates, isCompound, snapshotOf } from '../format/state-diff';
import { replay } from '../../run/replay';
import type { Pass, Task } from '../../run/task';

/** A snapshot visits a whole state. Beyond this many values, handlers share one, so the cost stays linear. */
const VALUES_PER_HANDLER = 500;
/** Each further replay divides the handlers that have shared a snapshot into this many groups. */
const GROUPS = 16;

/** Extracts the plug-in's own state from that of its node. */
export function pluginStateOf({ cluster }: Scenario, state: unknown): unknown {
  const { store, members } = (state ?? {}) as Record<string, unknown>;
  return cluster.customStore === undefined ? members : store;
}

/** A handler that has changed the state of its node. Reports can come out of order. */
export interface StateChange {
  readonly event: number;
  readonly time: number;
  readonly node: string;
  readonly changes: readonly Change[];
}

export class ChangeWatcher {
  /** The state of each node after its latest selected handler, once `resolveLatest` has ended. */
  readonly states = new Map<Address, unknown>();
  private readonly stateEvents = new Map<Address, number>();
  /** The handlers of the latest pass that shared a snapshot which differed, or that got none. */
  private readonly unresolved = new Set<number>();
  /** Of those, each node's latest group whose snapshot differed. */
  private readonly changed = new Map<Address, readonly number[]>();
  private readonly unseen = new Set<number>();

  /** @param last ID of the last event that counts */
  constructor(
    private readonly scenario: Scenario,
    private readonly last: number,
    private readonly report: (change: StateChange) => unknown,
  ) {}

  /** Whether a handler may have changed the state without a report. */
  isUnresolved(event: number): boolean {
    return this.unresolved.has(event);
  }

  /** After a pass, reports the changes of these handlers too. */
  *resolve(events: readonly number[]): Task<void> {
    const wanted = new Set(events).intersection(this.unresolved);
    if (wanted.size > 0) yield* replay(this.pass((id) => wanted.has(id), Infinity));
  }

  /** After a pass, reports the latest change of each node too. */
  *resolveLatest(): Task<void> {
    for (let values = VALUES_PER_HANDLER * GROUPS; this.unresolved.size > 0; values *= GROUPS) {
      const wanted = this.unseen.union(new Set([...this.changed.values()].flat()));
      yield* replay(this.pass((id) => wanted.has(id), values));
    }
  }

  /** Returns a replay that watches the selected handlers. Those of a large state may stay unresolved. */
  pass(isSelected: (event: number) => boolean, valuesPerHandler = VALUES_PER_HANDLER): Pass {
    const { last, unresolved, changed, unseen } = this;
    for (const each of [unresolved, changed, unseen]) each.clear();
    /** The nodes that have run an unwatched handler since their last snapshot. */
    const reactors = new Map<Address, Inspected>();
    /** A snapshot outlives a crash, so that a restart shows what the node forgot. */
    const snapshots = new Map<Address, { state: unknown; size: number; handlers: number[] }>();
    const isWatched = (id: number) => id <= last && isSelected(id);
    const refresh = (node: Address, reactor: Inspected) => {
      const state = this.stateOf(reactor, snapshots.get(node)?.state);
      reactors.delete(node);
      snapshots.set(node, { state, size: sizeOf(state), handlers: [] });
      return state;
    };
    let seen = 0;
    let now = 0;
    const sink: EventSink = {
      kinds: EVENT_LEVELS.messages,
      on({ id, node, time }: EventView) {
        seen = id;
        now = time;
        if (reactors.has(node) && isWatched(id)) refresh(node, reactors.get(node)!);
      },
      afterHandler: (event, node, reactor) => {
        if (isClient(node)) return;
        if (!isWatched(event)) {
          reactors.set(node, reactor);
          return;
        }
        const { state: before, size = 0, handlers = [] } = snapshots.get(node) ?? {};
        unseen.add(event);
        unresolved.add(event);
        if (handlers.push(event) * valuesPerHandler < size) return;
        const state = refresh(node, reactor);
        this.keepState(node, event, state);
        const changes = before === undefined ? [] : diffStates(before, state);
        for (const id of handlers) unseen.delete(id);
        if (changes.length > 0 && handlers.length > 1) {
          changed.set(node, handlers);
          return;
        }
        for (const id of handlers) unresolved.delete(id);
        if (changes.length > 0) this.report({ event, time: now, node: nodeName(node), changes });
      },
    };
    return { sinks: [sink], isEnough: () => seen >= last };
  }

  private stateOf(reactor: Inspected, before: unknown): unknown {
    try {
      const state = snapshotOf(pluginStateOf(this.scenario, reactor.inspect()));
      return state === undefined ? before : state;
    } catch (error) {
      // The run itself may never call `inspect`, so its failure must still be explained.
      return `inspect() threw ${String(error)}`;
    }
  }

  private keepState(node: Address, event: number, state: unknown): void {
    if (state === undefined || event < (this.stateEvents.get(node) ?? 0)) return;
    this.stateEvents.set(node, event);
    this.states.set(node, state);
  }
}

type Inspected = Pick<Reactor, 'inspect'>;

function sizeOf(snapshot: unknown): number {
  if (!isCompound(snapshot)) return 1;
  return Object.values(snapshot).reduce<number>((sum, each) => sum + sizeOf(each), 1);
}
