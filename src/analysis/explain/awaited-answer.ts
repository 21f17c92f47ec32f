/** Explains the result that a client received, attempt by attempt. */

import type { AnsweredEvent } from '../../history/event';
import type { EventView } from '../../node/events';
import { attemptInWords, marksOfStory, partInWords, reasonOfAttempt } from './attempt-words';
import { fateInWords } from './fates';
import type { Awaited, Explainer, Part, Context } from './explained';
import { hintsPart } from './hint-words';
import type { KeptHints } from './kept-hints';
import { type Asking, type Attempt, OperationStory } from './operation-story';
import { eventTimeOf, timeOf } from './times';
import { operationOf } from './words';

/** Number of final attempts shown in addition to the first. */
const LAST_TOLD = 4;

export class AwaitedAnswer implements Explainer {
  private readonly story: OperationStory;

  constructor(
    private readonly event: AnsweredEvent,
    kept: KeptHints | undefined,
  ) {
    this.story = new OperationStory(event, kept);
  }

  on(event: EventView, sendOrder: () => number): void {
    this.story.on(event, sendOrder);
  }

  awaited(context: Context): Awaited {
    const { story, event } = this;
    const { attempts } = story;
    const last = attempts.at(-1);
    const replicas = last?.parts.map(({ request }) => request.to) ?? [];
    return {
      why: this.reason(last, context),
      parts: [
        this.attemptsInWords(context),
        ...(last === undefined ? [] : [this.lastOf(last, context)]),
        hintsPart(story.hints(), context),
      ],
      marks: [
        { time: event.time, node: event.node, text: `=${event.outcome}`, weight: 4 },
        ...marksOfStory(story, context),
      ],
      nodes: [
        event.node,
        ...(last === undefined ? [] : [last.coordinator, ...replicas]),
        ...attempts.map(({ coordinator }) => coordinator),
      ],
    };
  }

  private reason(last: Attempt | undefined, context: Context): string {
    const { outcome } = this.event;
    const asking = this.story.askings.at(-1);
    if (asking !== undefined && asking.request.fate !== 'arrived') {
      return `The client's request to ${asking.request.to} ${fateInWords(asking.request, context)}.`;
    }
    if (last === undefined) return 'No node coordinated the operation.';
    const answer = asking?.answer;
    if (outcome === 'unknown' && answer !== undefined && answer.fate !== 'arrived') {
      return `The response from ${answer.from} ${fateInWords(answer, context)}.`;
    }
    if (last.end === undefined) return `Coordinator ${last.coordinator} never responded.`;
    const reason = reasonOfAttempt(last, last.end.outcome, this.story, context);
    if (last.end.outcome === outcome) return reason;
    return last.end.outcome === 'fail'
      ? `${reason} However, an earlier attempt may have taken effect.`
      : 'The client timed out waiting for a response.';
  }

  private attemptsInWords(context: Context): Part {
    const { story, event } = this;
    const { asked, askings, attempts } = story;
    const ways =
      askings.length === 0
        ? attempts.map((attempt) => attemptInWords(attempt, context))
        : askings.map((asking) => this.askingInWords(asking, context));
    const told = ways.map((way, i) => `Attempt ${i + 1}: ${way}`);
    const between = told.length - 1 - LAST_TOLD;
    const shown =
      between <= 0
        ? told
        : [
            told[0]!,
            `... ${between} attempt${between === 1 ? '' : 's'} omitted`,
            ...told.slice(-LAST_TOLD),
          ];
    const began =
      asked === undefined
        ? []
        : [
            `Client ${event.client} issued the ${operationOf(event)} at ${eventTimeOf(asked, context)}.`,
          ];
    return { title: 'Attempts:', lines: [...began, ...shown] };
  }

  private askingInWords({ request, answer }: Asking, context: Context): string {
    const { to, sentAt, fate, fateAt } = request;
    if (fate !== 'arrived') {
      return `the request sent to ${to} at ${timeOf(sentAt, context)} ${fateInWords(request, context)}.`;
    }
    const attempt = this.story.attempts.find(({ coordinator, time }) => {
      return coordinator === to && time === fateAt;
    });
    const took =
      attempt === undefined
        ? `${to} received a duplicate of the request at ${timeOf(fateAt, context)}.`
        : attemptInWords(attempt, context);
    if (answer === undefined || answer.fate === 'arrived') return took;
    return `${took} The response to the client ${fateInWords(answer, context)}.`;
  }

  private lastOf(last: Attempt, context: Context): Part {
    const count = this.story.attempts.length;
    const goOn =
      last.end === undefined ? [] : [`Use --event ${last.end.id} for the coordinator's side.`];
    const lines = last.parts.map((part) => partInWords(part, last, this.story, context));
    return {
      title:
        count === 1 ? 'Replica responses:' : `Replica responses in the last attempt (${count}):`,
      lines: [...lines, ...goOn],
    };
  }
}
