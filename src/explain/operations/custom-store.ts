/**
 * Explains the end of an operation in a custom store. The store's messages and versions have no
 * known meaning, so the explanation lists what clients and replicas reported about the key, and
 * what happened to those replicas.
 */

import { type AnsweredEvent, type OutcomeEvent, toSimulationEvent } from '../../history/event';
import { endEventKind } from '../../history/operation-span';
import { parseAddress } from '../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import type { StaleRead } from '../../analysis/trackers/stale-read-detector';
import { describeEvent, describeResult } from '../format/describe-event';
import { formatNodes } from '../../analysis/summary/describe-ring-change';
import { eventTimeOf } from '../format/times';
import { isSameOperation } from '../trace/call-graph';
import type { EventAnalysis, ExplainContext, Explainer } from '../model/types';
import type { Scenario } from '../../scenario/model/scenario';
import { OperationBlockers } from './deciding-blockers';
import { RepeatedReplies } from './repeated-replies';
import { StoreEventLog } from './store-events';
import { resultMark } from '../diagram/marks';

type ResultEvent = AnsweredEvent | OutcomeEvent;

export class CustomStoreExplainer implements Explainer {
  /** The replicas' results for the explained operation, and for the write. */
  private readonly served: OutcomeEvent[] = [];
  private readonly applied: OutcomeEvent[] = [];
  private readonly storeEvents: StoreEventLog;
  private readonly replies = new RepeatedReplies();
  private readonly blockers: OperationBlockers;
  private repeat: string | undefined;
  /** The tick at which the first of the two operations began. */
  private since: number | undefined;

  /**
   * @param write the write that a stale read missed or the failed one that it returned, or else the
   * key's latest acknowledged write
   * @param stale set if the event is a stale read
   */
  constructor(
    scenario: Scenario,
    private readonly event: ResultEvent,
    readonly write: ResultEvent | undefined,
    private readonly stale: StaleRead | undefined,
  ) {
    this.storeEvents = new StoreEventLog(event.key);
    this.blockers = new OperationBlockers(scenario, event);
  }

  on(view: EventView): void {
    if (view.id > this.event.id) return;
    const isOwn = (data: object) =>
      [this.event, this.write].some((end) => isSameOperation(data, end));
    this.replies.on(view);
    this.blockers.on(view);
    if (view.kind === 'invoked' && isOwn(view.data)) this.replies.follow(view);
    if (view.kind === 'completed' && isOwn(view.data)) this.repeat ??= this.replies.describe(view);
    if (view.id === this.event.id) return;
    if ((view.kind === 'asked' || view.kind === 'invoked') && isOwn(view.data))
      this.since ??= view.time;
    this.storeEvents.on(view);
    if (view.kind !== 'served' || view.data.key !== this.event.key) return;
    const event = toSimulationEvent(view);
    if (isSameOperation(event, this.event)) this.served.push(event);
    else if (isSameOperation(event, this.write) && event.outcome === 'ok') this.applied.push(event);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { event, write, served, applied } = this;
    const ends = write === undefined ? [event] : [write, event];
    const recorded = this.storeEvents.report(this.since ?? ends[0]!.time, context);
    const why = [
      ...this.blockers.describe(context),
      ...this.describeWrite(context),
      ...(this.repeat === undefined ? [] : [this.repeat]),
      ...this.describeOutages(context),
      ...this.describeReplicas(),
    ];
    return {
      why: why.join(' '),
      parts: recorded.parts,
      marks: [...recorded.marks, ...ends.map(resultMark)],
      nodes: [...[...ends, ...served, ...applied].map(({ node }) => node), ...recorded.nodes],
      events: [...[...ends, ...served, ...applied].map(({ id }) => id), ...recorded.events],
    };
  }

  private describeWrite(context: ExplainContext): string[] {
    const { stale, write, applied } = this;
    if (write === undefined) return stale ? ['No client wrote this value to the key.'] : [];
    const what = `${describeEvent(write, context)} at ${eventTimeOf(write, context)}`;
    const wrong =
      stale?.failedWrite === undefined
        ? `The read is stale: ${what}, before the read began.`
        : `That is the value of a write that was reported as failed: ${what}.`;
    return [
      stale ? wrong : `Before that, ${what}.`,
      ...(applied.length === 0 ? [] : [`${namesOf(applied)} applied that write.`]),
    ];
  }

  /** Names the replicas that went down since the write, or all such nodes if none reported it. */
  private describeOutages({ trace }: ExplainContext): string[] {
    const { write, applied } = this;
    if (write === undefined) return [];
    const outages = trace.lifecycles.outagesSince(write.time).filter(({ start }) => {
      const isReplica = applied.length === 0 || applied.some(({ node }) => node === start.node);
      return isReplica && start.id > write.id && ['crashed', 'stopped'].includes(start.kind);
    });
    const restarted = outages.flatMap(({ start, end }) => (end === undefined ? [] : start));
    const down = outages.flatMap(({ start, end }) => (end === undefined ? start : []));
    const facts = [
      ...(restarted.length === 0 ? [] : [`${namesOf(restarted)} restarted`]),
      ...(down.length === 0 ? [] : [`${namesOf(down)} went down`]),
    ];
    return facts.length === 0 ? [] : [`Since the write, ${facts.join(', and ')}.`];
  }

  private describeReplicas(): string[] {
    const { served, applied, event } = this;
    const results = [...new Set(served.map(describeResult))].map((result) => {
      const nodes = namesOf(served.filter((each) => describeResult(each) === result));
      return `${result} on ${nodes}`;
    });
    const others = served.filter(({ node }) => !applied.some((each) => each.node === node));
    return [
      ...(results.length === 0 ? [] : [`The ${event.operation} ${results.join(', and ')}.`]),
      ...(others.length === 0 || applied.length === 0
        ? []
        : [`${namesOf(others)} had not reported applying the write.`]),
    ];
  }
}

/** Finds the latest acknowledged write of a key before an event. */
export class LatestWriteFinder implements EventSink {
  readonly kinds = ['completed', 'answered'] as const;
  write: ResultEvent | undefined;

  constructor(private readonly before: ResultEvent) {}

  on(view: ViewFor<LatestWriteFinder>): void {
    const { before } = this;
    const result = view.data;
    if (view.id >= before.id || result.key !== before.key || view.kind !== endEventKind(result))
      return;
    if (result.operation !== 'read' && result.outcome === 'ok' && !isSameOperation(result, before))
      this.write = toSimulationEvent(view);
  }
}

function namesOf(events: readonly { readonly node: string | undefined }[]): string {
  return formatNodes(events.map(({ node }) => parseAddress(node!)!).sort((a, b) => a - b));
}
