/** Explains why a message was lost or dropped. */

import type { DroppedEvent, LostEvent } from '../../history/event';
import { type EventView, hasKind } from '../../host/base/events';
import type { EventAnalysis, Explainer, ExplainContext } from '../model/types';
import { faultMarksOf, marksOf, describeFateCause } from './message-fates';
import { MessageTracker } from '../trace/message-tracker';
import { describeNodeState } from '../evidence/node-state';

export class MessageLossExplainer implements Explainer {
  private readonly messages = new MessageTracker();

  constructor(private readonly event: LostEvent | DroppedEvent) {}

  on(event: EventView): void {
    if (event.kind === 'sent' && event.id === this.event.cause) this.messages.track(event);
    else if (event.id === this.event.id && hasKind(event, ['delivered', 'lost', 'dropped']))
      this.messages.recordFate(event);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { node, to } = this.event;
    const all = [...this.messages.all.values()];
    const [message] = all;
    const reason = message === undefined ? '' : describeFateCause(message, context);
    const isAbsent = message?.fate === 'nobody there';
    return {
      why: isAbsent
        ? describeNodeState(to, context, message.sentAt)
        : reason && `Cause: ${reason}.`,
      parts: [],
      marks: [...marksOf(all, { arrived: 3, failed: 4 }), ...faultMarksOf(all, context)],
      nodes: [node, to],
    };
  }
}
