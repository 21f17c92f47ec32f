/**
 * Explains the outcome of an operation at its coordinator from the replicas' requests and replies.
 */

import type { OutcomeEvent } from '../../history/event';
import type { EventView } from '../../node/events';
import { attemptInWords, marksOfStory, partInWords, reasonOfAttempt } from './attempt-words';
import type { Awaited, Explainer, Context } from './explained';
import { hintsPart } from './hint-words';
import type { KeptHints } from './kept-hints';
import { OperationStory } from './operation-story';

export class AwaitedReplies implements Explainer {
  private readonly story: OperationStory;

  /**
   * @param event a `completed` event
   * @param kept hints for the operation's key, if hinted handoff is enabled
   */
  constructor(
    private readonly event: OutcomeEvent,
    kept: KeptHints | undefined,
  ) {
    this.story = new OperationStory(event, kept);
  }

  on(event: EventView, sendOrder: () => number): void {
    this.story.on(event, sendOrder);
  }

  awaited(context: Context): Awaited {
    const { story, event } = this;
    // The operation may have had several attempts; find the one that this event completed.
    const attempt = story.attempts.findLast(({ end }) => end?.id === event.id);
    const parts = attempt?.parts ?? [];
    const others = story.attempts.filter((other) => other !== attempt);
    return {
      why: attempt === undefined ? '' : reasonOfAttempt(attempt, event.outcome, story, context),
      parts: [
        {
          title: 'Replica responses:',
          lines: parts.map((part) => partInWords(part, attempt!, story, context)),
        },
        {
          title: 'Other attempts:',
          lines: others.map((other) => attemptInWords(other, context)),
        },
        hintsPart(story.hints(), context),
      ],
      marks: marksOfStory(story, context),
      nodes: [event.node, ...parts.map(({ request }) => request.to)],
    };
  }
}
