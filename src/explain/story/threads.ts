/** Selects the handler calls behind an operation or an event, without knowing the protocol. */

import type { SimulationEvent } from '../../history/event';
import { type Call, type CallGraph, isSameOperation } from '../trace/call-graph';

export interface Thread {
  readonly subject: SimulationEvent;
  /** Each call, with the number of messages between it and the path that led to the subject. */
  readonly calls: ReadonlyMap<Call, number>;
}

const THREADS_MAX = 4;
/** Maximum length of a chain of messages. */
const HOPS_MAX = 8;
/** Calls off the path are added only until a thread has this many. */
const CALLS_MAX = 60;

/** Whether an effect belongs to a different operation that shares the same handler call. */
function isOfOtherOperation(effect: object, subject: object): boolean {
  return 'request' in subject && 'request' in effect && !isSameOperation(effect, subject);
}

/** For an event of an operation, the thread covers all attempts of that operation. */
export function threadOf(subject: SimulationEvent, graph: CallGraph): Thread {
  const own = graph.calls.flatMap(({ effects }) =>
    effects.filter((each) => isSameOperation(each, subject)),
  );
  const ends = [...own, subject].flatMap(({ id }) => graph.callOf.get(id) ?? []);
  const hasStart = own[0]?.kind === 'asked' || own[0]?.kind === 'invoked';
  const start = hasStart ? ends[0]!.trigger.id : 0;
  const path = ends.flatMap(pathTo).filter(({ trigger }) => trigger.id >= start);
  const calls = new Map(path.map((call) => [call, 0]));
  const attempts = own.filter(({ kind }) => kind === 'invoked');
  const results = own.filter((each) => each.kind === 'completed' && each.outcome !== 'unknown');
  // An attempt without a result has no final event from which to trace its causes.
  const isUnfinished = results.length < attempts.length;
  const isRead = 'operation' in subject && subject.operation === 'read';
  const isRelevant = ({ trigger, effects }: Call) =>
    isUnfinished ||
    (effects.some((each) => !isOfOtherOperation(each, subject)) &&
      !(isRead && trigger.id > subject.id));
  for (const [call, distance] of calls) {
    if (distance === (isUnfinished ? HOPS_MAX : 1)) break;
    if (subject.kind === 'storeEvent' && call === ends[0]) continue;
    for (const next of call.outputs.flatMap(({ receivers }) => receivers.filter(isRelevant)))
      if (!calls.has(next) && calls.size < CALLS_MAX) calls.set(next, distance + 1);
  }
  return { subject, calls };
}

/**
 * Returns the calls that set the timers of these calls. It omits a boot, which does too much else,
 * and the previous round of a periodic timer.
 */
export function settersOf(calls: readonly Call[]): Call[] {
  const outlineOf = ({ trigger, effects }: Call) =>
    [trigger, ...effects].map((each) => (each.kind === 'sent' ? each.type : each.kind)).join();
  return calls.flatMap((call) => {
    const { setter } = call;
    if (setter === undefined || setter.trigger.kind === 'started') return [];
    return outlineOf(setter) === outlineOf(call) ? [] : setter;
  });
}

/** Returns the threads of some events, and of those that may have led to the first. */
export function threadsAround(ids: readonly number[], graph: CallGraph): Thread[] {
  const [event, ...cited] = ids.flatMap((id) => {
    const call = graph.callOf.get(id);
    return call ? [call.trigger, ...call.effects].filter((each) => each.id === id) : [];
  });
  // No handler records the result of an eventual property.
  if (event?.node === undefined) return [];
  const threads = [threadOf(event, graph)];
  const related = 'request' in event ? [] : relatedTo(threads[0]!, graph);
  for (const subject of [...cited, ...related]) {
    const isShown = threads.some((thread) =>
      'request' in subject
        ? isSameOperation(subject, thread.subject)
        : thread.calls.has(graph.callOf.get(subject.id)!),
    );
    if (!isShown && threads.length < THREADS_MAX) threads.push(threadOf(subject, graph));
  }
  return threads;
}

/** Returns a call and the calls whose messages led to it, latest first. */
function pathTo(call: Call): Call[] {
  const path = [call];
  for (let { input } = call; input && path.length < HOPS_MAX; { input } = input.sender)
    path.push(input.sender);
  return path;
}

/**
 * Returns earlier events that may have produced the state that an event depends on, most relevant
 * first. The history does not record that dependency, so they are only ever presented as context.
 */
function relatedTo({ subject, calls }: Thread, graph: CallGraph): SimulationEvent[] {
  const earlier = graph.calls.filter((call) => call.trigger.id < subject.id && !calls.has(call));
  if ('member' in subject) return lastContacts(subject.node, subject.member, earlier);
  const path = [...calls.keys()].filter((call) => calls.get(call) === 0);
  const facts = [
    ...path.map(({ input }) => input?.fields() ?? {}),
    ...storeEventsOf(path).map(({ fields }) => fields),
  ];
  // If a violation names the nodes in conflict, a match on another node is a coincidence.
  const named = new Set(
    subject.kind === 'invariantViolated' ? subject.detail.match(/\bn\d+\b/g) : [],
  );
  const isFirstBoot = ({ trigger }: Call) => trigger.kind === 'started' && trigger.boot === 1;
  const recorded = storeEventsOf(earlier.filter((call) => !isFirstBoot(call)))
    .filter(({ node }) => named.size < 2 || named.has(node))
    .reverse();
  // Look for an earlier event that shares a field value, such as a term, ballot or key.
  const alike = recorded.find(({ fields }) => {
    return Object.entries(fields).every(([name, value]) =>
      facts.some((all) => all[name] === value),
    );
  });
  if (alike !== undefined) return [alike];
  const names = storeEventsOf([...calls.keys()]).map(({ name }) => name);
  const latest = recorded.find(({ name }) => !names.includes(name));
  if (latest !== undefined) return [latest];
  // The previous call of each handler on the path, for a message from another node.
  return path.flatMap(({ input: own }) => {
    const rival = earlier.findLast(({ input }) => {
      return own && input?.type === own.type && input.to === own.to && input.from !== own.from;
    });
    return rival?.trigger ?? [];
  });
}

/** Returns the last message that a node got from a member, and the last one sent each way. */
function lastContacts(node: string, member: string, calls: readonly Call[]): SimulationEvent[] {
  const sent = calls.flatMap(({ effects }) => effects.filter((each) => each.kind === 'sent'));
  return [
    calls.findLast(({ input }) => input?.from === member && input.to === node)?.trigger,
    sent.findLast((each) => each.node === member && each.to === node),
    sent.findLast((each) => each.node === node && each.to === member),
  ].filter((event) => event !== undefined);
}

function storeEventsOf(calls: readonly Call[]) {
  return calls.flatMap(({ effects }) => effects.filter((each) => each.kind === 'storeEvent'));
}
