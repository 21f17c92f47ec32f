/**
 * Explains the end of an operation in a custom store. The store's messages and versions have no
 * known meaning, so the explanation lists what clients and replicas reported about the key.
 */

import { type AnsweredEvent, type OutcomeEvent, toSimulationEvent } from '../../../history/event';
import { endEventKind } from '../../../history/operation-span';
import type { EventView } from '../../../node/base/events';
import type { StoreCompletedEvent } from '../../../node/messages/store-events';
import type { StaleRead } from '../../checks/trackers/stale-read-detector';
import { describeEvent, describeEventWithTime } from '../format/describe-event';
import { eventTimeOf } from '../format/times';
import type { EventAnalysis, ExplainContext, Explainer } from '../types';

/** Maximum number of earlier events to list. */
const LISTED_MAX = 12;

type ResultEvent = AnsweredEvent | OutcomeEvent;

export class CustomStoreExplainer implements Explainer {
  private readonly recent: ResultEvent[] = [];
  private missedWrite: ResultEvent | undefined;

  /** @param stale set if the event is a stale read */
  constructor(
    private readonly event: ResultEvent,
    private readonly stale: StaleRead | undefined,
  ) {}

  on(view: EventView): void {
    if (!['served', 'completed', 'answered'].includes(view.kind) || view.id >= this.event.id)
      return;
    const payload = view.data as StoreCompletedEvent;
    if (payload.key !== this.event.key) return;
    if (view.kind !== 'served' && view.kind !== endEventKind(payload)) return;
    const event = toSimulationEvent(view) as ResultEvent;
    if (view.id === this.stale?.supersededBy) this.missedWrite = event;
    if (this.recent.push(event) > LISTED_MAX) this.recent.shift();
  }

  analyze(context: ExplainContext): EventAnalysis {
    const lines = this.recent.map((event) => describeEventWithTime(event, context));
    return {
      why: this.reason(context),
      parts: [{ title: 'Latest results for this key, oldest first:', lines }],
      marks: [],
      nodes: [this.event.node],
    };
  }

  private reason(context: ExplainContext): string {
    const { stale, missedWrite } = this;
    if (stale === undefined) return '';
    if (missedWrite === undefined) return 'No client wrote this value to the key.';
    const write = `${describeEvent(missedWrite, context)} at ${eventTimeOf(missedWrite, context)}`;
    return `The read is stale: ${write}, before the read began.`;
  }
}
