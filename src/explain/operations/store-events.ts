/** Reports the events that a plug-in recorded, such as elections. */

import { type SimulationEvent, toSimulationEvent } from '../../history/event';
import type { EventView } from '../../host/base/events';
import { nameOfMessage } from '../format/message-fields';
import { describeEvent, describeEventWithTime } from '../format/describe-event';
import type { EventAnalysis, ExplainContext, Explainer } from '../model/types';

/** Events kept per name, so that frequent events do not crowd out rare ones. */
const KEPT_PER_NAME = 4;

/** Explains a plug-in's own event, or the violation of one of its properties. */
export class StoreEventExplainer implements Explainer {
  private readonly byName = new Map<string, SimulationEvent[]>();

  constructor(private readonly event: SimulationEvent) {}

  on(view: EventView): void {
    if (view.kind !== 'storeEvent' || view.id >= this.event.id) return;
    const kept = this.byName.get(view.data.name)?.slice(1 - KEPT_PER_NAME) ?? [];
    this.byName.set(view.data.name, [...kept, toSimulationEvent(view)]);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const events = [...this.byName.values()].flat().sort((a, b) => a.id - b.id);
    const lines = events.map((event) => `${describeEventWithTime(event, context)}.`);
    const title = 'Latest events of the plug-in, oldest first';
    const why = describeTrigger(this.event, context);
    return { why, parts: [{ role: 'origin', title, lines }], marks: [], nodes: [] };
  }
}

/** Names the message or timer that led to an event. Returns an empty string if there is none. */
export function describeTrigger(event: SimulationEvent, context: ExplainContext): string {
  const { causes } = context.trace;
  let cause = causes.get(event.cause);
  const sent = cause && causes.get(cause.cause);
  if (cause === undefined || cause.kind === 'stored') return '';
  if (cause.kind === 'delivered' && sent?.kind === 'sent')
    cause = { ...cause, type: nameOfMessage(sent.type, sent.message) };
  return `This happened when ${describeEvent(cause, context)}.`;
}
