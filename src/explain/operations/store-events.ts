/** Reports the events that a plug-in recorded, such as elections. */

import { type SimulationEvent, toSimulationEvent } from '../../history/event';
import type { EventView } from '../../host/base/events';
import { nameOfMessage } from '../format/message-fields';
import { describeEvent, describeEventWithTime } from '../format/describe-event';
import type { EventAnalysis, ExplainContext, Explainer } from '../model/types';
import type { DiagramMark } from '../diagram/model';

/** Events kept per name, so that frequent events do not crowd out rare ones. */
const KEPT_PER_NAME = 4;

export class StoreEventLog {
  private readonly byName = new Map<string, SimulationEvent[]>();

  /** @param key if given, events that name a different key are ignored */
  constructor(private readonly key?: string) {}

  on(view: EventView): void {
    if (view.kind !== 'storeEvent') return;
    const { name, key = this.key } = view.data;
    if (key !== (this.key ?? key)) return;
    const kept = this.byName.get(name)?.slice(1 - KEPT_PER_NAME) ?? [];
    this.byName.set(name, [...kept, toSimulationEvent(view)]);
  }

  /** Reports the latest events from a tick on. */
  report(
    since: number,
    context: ExplainContext,
  ): Required<Omit<EventAnalysis, 'why' | 'start' | 'steps'>> {
    const all = [...this.byName].flatMap(([name, kept]) => kept.map((event) => ({ name, event })));
    const latest = all.filter(({ event }) => event.time >= since);
    const events = latest.map(({ event }) => event).sort((a, b) => a.id - b.id);
    const lines = events.map((event) => `${describeEventWithTime(event, context)}.`);
    return {
      parts: [{ role: 'origin', title: 'Latest events of the plug-in, oldest first', lines }],
      marks: latest.map(({ name, event: { time, node } }): DiagramMark => {
        return { time, node: node!, text: name, weight: 3 };
      }),
      nodes: events.map(({ node }) => node!),
      events: events.map(({ id }) => id),
    };
  }
}

/** Explains a plug-in's own event, or the violation of one of its properties. */
export class StoreEventExplainer implements Explainer {
  private readonly log = new StoreEventLog();

  constructor(private readonly event: SimulationEvent) {}

  on(view: EventView): void {
    if (view.id < this.event.id) this.log.on(view);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const why = describeTrigger(this.event, context);
    return { why, parts: this.log.report(0, context).parts, marks: [], nodes: [] };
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
