/** Explains why a message was lost or dropped. */

import type { DroppedEvent, LostEvent } from '../../history/event';
import type { EventView } from '../../node/events';
import type { Awaited, Explainer, Context } from './explained';
import { blameOf, marksOf, reasonOf } from './fates';
import { FollowedMessages } from './messages';
import { stateInWords } from './node-state';

export class AwaitedMessage implements Explainer {
  private readonly messages = new FollowedMessages();

  constructor(private readonly event: LostEvent | DroppedEvent) {}

  on(event: EventView, sendOrder: () => number): void {
    if (event.id === this.event.cause) this.messages.follow(event, sendOrder());
    else if (event.id === this.event.id) this.messages.decide(event);
  }

  awaited(context: Context): Awaited {
    const { node, to } = this.event;
    const all = [...this.messages.all.values()];
    const [message] = all;
    const reason = message === undefined ? '' : reasonOf(message, context);
    const isAbsent = message?.fate === 'nobody there';
    return {
      why: isAbsent || reason === '' ? '' : `Cause: ${reason}.`,
      parts: isAbsent
        ? [{ title: 'The receiver was down:', lines: [stateInWords(to, context, message.sentAt)] }]
        : [],
      marks: [...marksOf(all, { arrived: 3, failed: 4 }), ...blameOf(all, context)],
      nodes: [node, to],
    };
  }
}
