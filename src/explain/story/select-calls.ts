/** Tells the selector how the handler calls of a protocol depend on each other. */

import { isMessageName } from '../../host/base/segment';
import { REPLY_SUFFIX } from '../../plugins/running/async-api';
import { pluginMessagesOf, type Scenario } from '../../scenario/model/scenario';
import type { Call, CallGraph } from '../trace/call-graph';
import { type Facts, type Link, selectSteps } from './select-steps';
import { settersOf, type Thread, threadOf, threadsAround } from './threads';

/** What each kind of dependency adds to the distance of a step. Only a message is a certain cause. */
const DISTANCE = { message: 1, fault: 2, reply: 2, timer: 3, state: 3, context: 10, schedule: 20 };
const FAULTS = ['crashed', 'stopped', 'paused', 'resumed', 'changed'];

export function isFault(event: { readonly kind: string; readonly boot?: number }): boolean {
  return FAULTS.includes(event.kind) || (event.kind === 'started' && event.boot !== 1);
}

export interface Targets {
  /** The events whose calls are selected with their causes. */
  readonly anchors: readonly number[];
  /** The same, for events that led to the failure less directly. */
  readonly near: readonly number[];
  /** The events whose calls are selected without their causes. */
  readonly idle: readonly number[];
  /** The events whose threads are added for context. */
  readonly subjects: readonly number[];
  readonly isBuiltIn: boolean;
  /** Whether only near causes matter, as when a node repeated rounds that went well until it got stuck. */
  readonly isShallow: boolean;
}

export interface Selection {
  /** The distance of each call, oldest call first. */
  readonly distances: ReadonlyMap<Call, number>;
  /** The nearest calls, and those of the threads. */
  readonly essential: ReadonlySet<Call>;
  readonly threads: readonly Thread[];
}

export interface Dependencies extends Pick<Facts<Call>, 'observations' | 'message' | 'passing'> {
  /** Whether a call changed the state of its node. */
  readonly hasChanged: (call: Call) => boolean;
  /** The calls that wrote the files which a call read, or that closed its connection. */
  readonly sourcesOf: (call: Call) => (Call | undefined)[];
}

export function selectCalls(
  graph: CallGraph,
  { anchors, near, idle, subjects, isShallow, isBuiltIn }: Targets,
  { hasChanged: hasAnyChange, sourcesOf, ...observed }: Dependencies,
  { schedule, cluster }: Scenario,
): Selection {
  const starts: Link<Call>[] = [];
  const at = (some: readonly (Call | undefined)[], distance: number) =>
    some.map((call): Link<Call> => [call, distance]);
  const add = (some: readonly (Call | undefined)[], distance: number) =>
    starts.push(...at(some, distance));
  const { calls } = graph;
  const [key] = subjects.slice(0, 1).flatMap((id) => keysOf(graph.callOf.get(id)));
  // What a node did with other keys is not the state that the failure depends on.
  const hasChanged = (call: Call) => {
    const keys = key === undefined ? [] : keysOf(call);
    return (keys.length === 0 || keys.includes(key!)) && hasAnyChange(call);
  };
  const before = ({ trigger }: Call) =>
    calls.filter((each) => each.trigger.id < trigger.id && each.trigger.node === trigger.node);
  for (const id of anchors) {
    const call = graph.callOf.get(id);
    const operation = call?.effects.find((each) => each.id === id && 'request' in each);
    add([call], 0);
    const thread = operation ? [...threadOf(operation, graph).calls.keys()] : [];
    add(thread, DISTANCE.reply);
    // The last operation got its result from what earlier ones left on its nodes.
    if (id === Math.max(...anchors))
      for (const each of thread)
        add([before(each).findLast((c) => !thread.includes(c) && hasChanged(c))], DISTANCE.message);
  }
  add(
    near.map((id) => graph.callOf.get(id)),
    DISTANCE.message,
  );
  const faults = calls.filter(({ trigger }) => isFault(trigger));
  for (const [age, call] of faults.reverse().entries())
    add([call], (hasChanged(call) ? DISTANCE.message : DISTANCE.fault) + (age >> 1));
  // A schedule does not choose the messages of a built-in protocol.
  const kinds = pluginMessagesOf(cluster);
  const isChosen = ({ trigger, input, setter, effects }: Call) => {
    if (!schedule || (input?.sentAt ?? trigger.time) > (schedule.until ?? Infinity)) return false;
    if (input) return isMessageName(input.type, kinds);
    const isWoken = schedule.pause === true && setter !== undefined && effects.length > 0;
    const isAsked = trigger.kind === 'acted' || 'operation' in trigger;
    return trigger.time >= schedule.from && (isWoken || isAsked);
  };
  add(calls.filter(isChosen).reverse(), DISTANCE.schedule);
  const linksOf = (call: Call, distance: number): Link<Call>[] => {
    const { input, effects } = call;
    if (isShallow && distance >= DISTANCE.timer) return [];
    // An operation begins with its request, whatever the client did before.
    if (effects.some(({ kind }) => kind === 'asked')) return [];
    const earlier = before(call);
    // The other replies to a broadcast complete its quorum, often without a visible change.
    const asker = input?.sender.input?.sender;
    const replies = earlier.filter((each) => asker && each.input?.sender.input?.sender === asker);
    return [
      ...at([input?.sender, ...sourcesOf(call)], DISTANCE.message),
      ...at(replies, DISTANCE.reply),
      ...at(settersOf([call]), DISTANCE.timer),
      ...at([earlier.findLast(hasChanged)], DISTANCE.state),
      // A function that awaits a reply continues in the reply's step, and may get stuck there.
      ...at(isShallow ? repliesTo(call) : [], DISTANCE.reply),
    ];
  };
  const { distances: found } = selectSteps({ anchors: starts, linksOf, ...observed });
  for (const call of idle.flatMap((id) => graph.callOf.get(id) ?? []))
    found.set(call, Math.min(found.get(call) ?? Infinity, DISTANCE.message));
  const threads = threadsAround(subjects, graph);
  const context = threads.flatMap((thread) => [...thread.calls.keys()]);
  const essential = new Set([...context, ...settersOf(context)]);
  for (const call of essential) if (!found.has(call)) found.set(call, DISTANCE.context);
  const reach = isBuiltIn ? DISTANCE.message : DISTANCE.state;
  for (const [call, distance] of found) if (distance <= reach) essential.add(call);
  // The rest of a built-in node's work is routine.
  const kept = [...found].filter(([call]) => !isBuiltIn || essential.has(call));
  const distances = new Map(kept.sort(([a], [b]) => a.trigger.id - b.trigger.id));
  return { distances, essential, threads };
}

/** Returns the keys of a call's operations or, if it has none, of the call that sent its input. */
function keysOf(call: Call | undefined): string[] {
  for (; call !== undefined; call = call.input?.sender) {
    const keys = call.effects.flatMap((each) => ('key' in each ? (each.key ?? []) : []));
    if (keys.length > 0) return keys;
  }
  return [];
}

function repliesTo({ outputs }: Call): Call[] {
  return outputs.flatMap(({ type, receivers }) =>
    receivers
      .flatMap((each) => each.outputs)
      .flatMap((answer) => (answer.type === type + REPLY_SUFFIX ? answer.receivers : [])),
  );
}
