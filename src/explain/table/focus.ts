/** Finds the key or the member that a failure of a plug-in is about. */

import type { RequestId } from '../../hash-table/messages/store-messages';
import { EVENT_LEVELS } from '../../history/history';
import { requestKey, type RequestKey } from '../../history/request-key';
import type { Problem } from '../../history/verdict';
import { type Address, isClient } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import type { AdaptedPlugin } from '../../plugins/running/adapted-plugin';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { ownerOf, pluginsIn } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import type { Cell } from '../model/table';

/** It has either a key or a member. */
export interface Focus {
  readonly plugin: AdaptedPlugin;
  readonly key?: string;
  readonly member?: Address;
  /** The nodes, events and operations that the failure names. */
  readonly nodes: readonly Address[];
  readonly events: readonly number[];
  readonly requests: ReadonlySet<RequestKey>;
  /** The operation that has shown the failure, if one has. */
  readonly mainRequest: RequestKey | undefined;
  readonly lastTick: number;
  /** Whether the failure is a state at `lastTick`, and not an event. */
  readonly isLasting: boolean;
  /** Whether the first of the nodes should have got a copy of the key. */
  readonly isCopyOwed: boolean;
}

export interface Clues extends Pick<Problem, 'key' | 'member'> {
  readonly nodes?: Problem['nodes'];
  /** IDs of events. The first is the one that shows the failure. */
  readonly evidence: readonly number[];
  /** For a failure that is a state, the tick at which it was found. */
  readonly tick?: number | undefined;
  readonly isCopyOwed?: boolean;
}

/** The state that each event gives a member. */
export const VIEW_STATES = {
  joined: 'alive',
  returned: 'alive',
  aliveAgain: 'alive',
  suspected: 'suspected',
  removed: 'removed',
  left: 'left',
} as const satisfies Record<string, Cell['state']>;
export const VIEW_EVENTS = Object.keys(VIEW_STATES) as (keyof typeof VIEW_STATES)[];
const OPERATION_EVENTS = ['asked', 'invoked', 'served', 'completed', 'answered'] as const;
const LIFECYCLE_EVENTS = ['started', 'crashed', 'stopped'] as const;

/** Returns undefined unless the failure is about a custom store's key or a custom protocol's member. */
export function* findFocus(scenario: Scenario, clues: Clues): Task<Focus | undefined> {
  const { cluster } = scenario;
  const plugins = pluginsIn(cluster);
  if (plugins.length === 0) return undefined;
  const cited = yield* findEvents(clues.evidence);
  const [first] = cited;
  const { key = first && hasKind(first, OPERATION_EVENTS) ? first.data.key : undefined } = clues;
  const isOfView = first !== undefined && hasKind(first, VIEW_EVENTS);
  const isOfBoot = first !== undefined && hasKind(first, LIFECYCLE_EVENTS);
  const {
    member = isOfView ? first.data.member : isOfBoot && clues.tick ? first.node : undefined,
  } = clues;
  const plugin =
    key === undefined
      ? (ownerOf(cluster) ?? plugins.find(({ kind }) => kind === 'protocol'))
      : plugins.find(({ kind }) => kind === 'store');
  if (plugin === undefined || (key ?? member) === undefined) return undefined;
  const isOfKey = (event: EventView) => hasKind(event, OPERATION_EVENTS) && event.data.key === key;
  const own = cited.filter((event) => event === first || isOfKey(event));
  const requests = own.map((event) =>
    isOfKey(event) ? requestKey(event.data as RequestId) : undefined,
  );
  const nodes = [...(clues.nodes ?? own.map(({ node }) => node)), member ?? 0];
  return {
    plugin,
    ...(key === undefined ? { member: member! } : { key }),
    nodes: [...new Set(nodes)].filter((node) => node > 0 && !isClient(node)),
    events: own.map(({ id }) => id),
    requests: new Set(requests.filter((each) => each !== undefined)),
    mainRequest: requests[0],
    lastTick: clues.tick ?? Math.max(0, ...own.map(({ time }) => time)),
    isLasting: clues.tick !== undefined,
    isCopyOwed: clues.isCopyOwed === true,
  };
}

function* findEvents(ids: readonly number[]): Task<EventView[]> {
  const found = new Map<number, EventView>();
  const on = (event: EventView) => {
    if (ids.includes(event.id)) found.set(event.id, event.copy());
  };
  const isEnough = () => ids.every((id) => found.has(id));
  if (!isEnough()) yield* replay({ sinks: [{ kinds: EVENT_LEVELS.messages, on }], isEnough });
  return ids.flatMap((id) => found.get(id) ?? []);
}
