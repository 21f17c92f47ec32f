/**
 * Explains events without knowing the protocol, by listing the handler calls behind each of them:
 * their messages, retries and disk operations, and the faults that touched those.
 */

import { type SimulationEvent, toSimulationEvent } from '../../../history/event';
import type { EventView } from '../../../host/base/events';
import { faultMarksOf, marksOf, summarizeFates } from '../network/message-fates';
import type { EventAnalysis, ExplainContext, Explainer } from '../types';
import { CallGraph } from './call-graph';
import { ThreadDescriber } from './describe-thread';
import { type Hazard, repeatedReply, repeatedWrite, unsyncedReplies } from './hazards';
import {
  isSameOperation,
  operationsBefore,
  relatedTo,
  settersOf,
  type Thread,
  threadOf,
  withTimerSetters,
} from './threads';
import { waitingMessages } from './waiting-messages';

const THREADS_MAX = 4;
const ANCHORS_MAX = 8;

export class CausalSlice implements Explainer {
  private readonly graph: CallGraph;
  /** If the event is a read, the start of the latest write of the value that it returned. */
  private origin: SimulationEvent | undefined;

  /**
   * @param others the other events of the violation, most relevant first
   * @param lastChanges IDs of the events that last changed the nodes of a violated invariant
   */
  constructor(
    private readonly event: SimulationEvent,
    private readonly others: readonly SimulationEvent[],
    private readonly lastChanges: readonly number[],
  ) {
    this.graph = new CallGraph([event, ...others].slice(0, THREADS_MAX).map(({ id }) => id));
    this.graph.anchors.push(...lastChanges);
  }

  on(view: EventView, sendOrder: () => number): void {
    const { event, graph } = this;
    const { kind, data } = view;
    const isOperation = kind === 'command' && data.kind === 'operation';
    if (isOperation && view.id < event.id && 'outcome' in event && 'value' in event) {
      const { operation, key, value } = data;
      const isOrigin = event.operation === 'read' && operation !== 'read' && event.outcome === 'ok';
      if (isOrigin && key === event.key && value === event.value) {
        this.origin = toSimulationEvent(view);
        if (graph.anchors.length < ANCHORS_MAX) graph.anchors.push(view.id);
      }
    }
    graph.on(view, sendOrder);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { graph } = this;
    const unsynced = unsyncedReplies(graph, context);
    const threads = this.selectThreads(unsynced);
    const calls = [...new Set(threads.flatMap((thread) => [...thread.calls.keys()]))];
    const hazards = [
      unsynced.filter((hazard) => calls.includes(hazard.calls[0]!)),
      threads.flatMap((thread) => repeatedWrite(thread, context)),
      this.event.kind === 'invariantViolated' ? repeatedReply(calls, graph, context) : [],
    ].flatMap((found) => found.slice(0, 1));
    const suspects = hazards.flatMap((hazard) => hazard.calls);
    // A search truncates explanations, so put the thread most likely to show the bug first.
    const rank = (thread: Thread) =>
      suspects.some((call) => thread.calls.has(call)) ? 0 : thread.subject === this.event ? 1 : 2;
    threads.sort((a, b) => rank(a) - rank(b) || a.subject.id - b.subject.id);
    const uncited =
      context.scenario.cluster.customStore && this.others.length > 0
        ? operationsBefore(this.event, graph)
        : [];
    for (const start of uncited) {
      if (threads.length === THREADS_MAX) break;
      if (!threads.some(({ subject }) => isSameOperation(start, subject)))
        threads.push(threadOf(start, graph, this.event.id));
    }
    const describe = (thread: Thread) =>
      new ThreadDescriber(withTimerSetters(thread), graph, context).section();
    const parts = threads.map(describe);
    const changes = this.lastChanges
      .flatMap((id) => graph.callOf.get(id) ?? [])
      .filter((call) => call !== graph.callOf.get(this.event.id));
    const changed = { subject: this.event, calls: new Map(changes.map((call) => [call, 0])) };
    const title = `Last change to each ${this.event.node ? 'other ' : ''}node involved`;
    if (changes.length > 0) parts.splice(1, 0, { ...describe(changed), title });
    // A timeout is often the result of a message that its setter sent in vain.
    const unanswered = settersOf([...calls, ...changes])
      .flatMap(({ outputs }) => outputs)
      .filter(({ fate }) => fate !== 'arrived');
    const inputs = changes.flatMap(({ input }) => input ?? []);
    const messages = [
      ...new Set([...calls.flatMap(({ outputs }) => outputs), ...inputs, ...unanswered]),
    ];
    const nodes = [...suspects, ...calls, ...changes]
      .flatMap(({ trigger }) => trigger.node ?? [])
      .concat(unanswered.map(({ to }) => to));
    const waiting = waitingMessages(this.event, nodes, graph, context);
    const marks = [...new Set([...messages, ...waiting.messages])].flatMap((message) => {
      const { sender, receivers } = message;
      const isSuspect = [sender, ...receivers].some((call) => suspects.includes(call));
      return marksOf([message], {
        arrived: isSuspect ? 3 : 2,
        failed: message.fate === 'under way' && !waiting.messages.includes(message) ? 1 : 2,
      });
    });
    const effects = calls.flatMap((call) => call.effects);
    const isSignificant = (event: SimulationEvent) =>
      event.kind === 'storeEvent' ||
      (event.kind === 'completed' &&
        threads.some(({ subject }) => isSameOperation(event, subject)));
    const isTimeout = 'outcome' in this.event && this.event.outcome === 'unknown';
    const fates =
      isTimeout && messages.length > 0
        ? [`Messages involved: ${summarizeFates(messages, context)}.`]
        : [];
    return {
      why: [...hazards.map(({ text }) => text), ...fates].join(' '),
      parts: [],
      marks: [...marks, ...faultMarksOf(messages, context)],
      nodes,
      events: effects.filter(isSignificant).map(({ id }) => id),
      slice: [...parts, waiting.section],
    };
  }

  private selectThreads(unsynced: readonly Hazard[]): Thread[] {
    const { event, origin, graph } = this;
    // No handler records the result of an eventual property.
    if (event.node === undefined) return [];
    const threads = [threadOf(event, graph)];
    const lastUnsynced = unsynced
      .map(({ calls }) => calls[0]!.trigger)
      .filter(({ node }) => node === event.node)
      .slice(0, 1);
    const isRestart = graph.callOf.get(event.id)?.trigger.kind === 'started';
    const related =
      'request' in event
        ? []
        : isRestart && lastUnsynced.length > 0
          ? lastUnsynced
          : relatedTo(threads[0]!, graph);
    for (const subject of [...(origin ? [origin] : []), ...this.others, ...related]) {
      const call = graph.callOf.get(subject.id);
      if (call === undefined || threads.length === THREADS_MAX) continue;
      const isShown = threads.some((thread) => {
        return 'request' in subject
          ? isSameOperation(subject, thread.subject)
          : thread.calls.has(call);
      });
      if (!isShown) threads.push(threadOf(subject, graph));
    }
    return threads;
  }
}
