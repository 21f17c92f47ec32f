/**
 * Explains a stale read: what each replica returned, which replicas applied the newer write or
 * delete, and why the replicas that answered the read did not have it.
 */

import type { AnsweredEvent, OutcomeEvent } from '../../history/event';
import type { EventView } from '../../node/events';
import { marksOfStory, newerInWords, partInWords } from './attempt-words';
import { type Asked, DifferingRings } from './differing-rings';
import type { Awaited, Explainer, Mark, Part, Context } from './explained';
import { hintsPart } from './hint-words';
import type { KeptHints } from './kept-hints';
import { MissedWrite } from './missed-write';
import { livesOf, stateInWords } from './node-state';
import { type Attempt, hasAnswered, OperationStory } from './operation-story';
import { eventTimeOf, timeOf } from './times';
import { operationOf, quoted } from './words';

/** When a replica applied a write. */
interface Stored {
  readonly time: number;
}

/**
 * The event that ends an operation: the client's response, or the completion of a scripted
 * operation.
 */
export type Ended = AnsweredEvent | OutcomeEvent;

export class StaleRead implements Explainer {
  private readonly read: OperationStory;
  private readonly write: MissedWrite;
  private readonly rings = new DifferingRings();

  /**
   * @param event the end of the stale read
   * @param newer the end of the write or delete that the read should have seen
   * @param kept hints for the key, if hinted handoff is enabled
   */
  constructor(
    private readonly event: Ended,
    private readonly newer: Ended,
    kept: KeptHints | undefined,
  ) {
    this.read = new OperationStory(event, kept);
    this.write = new MissedWrite(newer, newer.key, kept);
  }

  on(event: EventView, sendOrder: () => number): void {
    this.read.on(event, sendOrder);
    this.write.on(event, sendOrder);
    this.rings.on(event);
  }

  awaited(context: Context): Awaited {
    const { read, write, newer } = this;
    const used = this.usedAttempt();
    const asked = this.askedBoth(used);
    return {
      why: this.reason(used, context),
      parts: [
        this.readPart(used, context),
        write.whoTook(`Write path of the newer ${newer.operation}:`, context),
        hintsPart(write.story.hints(), context, this.event),
        this.missingPart(used, context),
        this.rings.part(asked, context),
      ],
      marks: [
        ...this.endMarks(),
        ...this.rings.marks(asked, context),
        ...marksOfStory(write.story, context),
        ...marksOfStory(read, context),
      ],
      nodes: [
        this.event.node,
        ...(used === undefined ? [] : [used.coordinator, ...replicasOf(used)]),
        ...write.nodes(),
      ],
    };
  }

  private reason(used: Attempt | undefined, context: Context): string {
    const { newer, write } = this;
    const who = newer.kind === 'answered' ? `client ${newer.client}` : newer.node;
    const value = newer.operation === 'delete' ? '' : ` with value ${quoted(newer.value)}`;
    const what = `${who}'s ${operationOf(newer)}${value}`;
    const when = `was acknowledged at ${eventTimeOf(newer, context)}`;
    const heard = this.heardBy(used);
    const [instead] = heard.map((node) => write.story.keptInstead(node));
    if (instead === undefined) return `The read is stale: it missed ${what}, which ${when}.`;
    return `The read is stale: ${what} ${when} but lost to ${newerInWords(instead)}.`;
  }

  /** Returns the replicas whose replies the read used. */
  private heardBy(used: Attempt | undefined): string[] {
    const answered = used?.parts.filter((part) => hasAnswered(part, used)) ?? [];
    return answered.map(({ request }) => request.to);
  }

  /** Returns the attempt whose result was returned to the client. */
  private usedAttempt(): Attempt | undefined {
    const { attempts } = this.read;
    return attempts.findLast(({ end }) => end?.outcome === this.event.outcome) ?? attempts.at(-1);
  }

  /** Returns the final attempts of the write and the read, or nothing if either is missing. */
  private askedBoth(used: Attempt | undefined): Asked[] {
    const { taken } = this.write;
    if (taken === undefined || used === undefined) return [];
    return [
      [this.newer.operation, taken],
      ['read', used],
    ];
  }

  private readPart(used: Attempt | undefined, context: Context): Part {
    if (used === undefined) return { title: 'Read path:', lines: [] };
    const order = [...used.parts].sort(
      (a, b) => Number(hasAnswered(b, used)) - Number(hasAnswered(a, used)),
    );
    return {
      title: `Read path (coordinator ${used.coordinator}, started at ${timeOf(used.time, context)}):`,
      lines: order.map((part) => {
        const note = hasAnswered(part, used) ? undefined : 'not used';
        return partInWords(part, used, this.read, context, note);
      }),
    };
  }

  /** Explains, for each replica that the read used, why it did not have the newer write. */
  private missingPart(used: Attempt | undefined, context: Context): Part {
    const lines = this.heardBy(used).flatMap((node) => {
      const readAt = this.read.served.get(node)?.id ?? Infinity;
      const stored = this.write.story.served.get(node);
      const hadIt = stored?.outcome === 'ok' && stored.id < readAt;
      // The write path section already reports that this replica kept a newer value.
      if (hadIt && this.write.story.keptInstead(node) !== undefined) return [];
      if (hadIt) return this.lostAgain(node, stored, readAt, context);
      return [this.write.whyNot(node, readAt, context)];
    });
    return { title: `Why the read missed the ${this.newer.operation}:`, lines };
  }

  /**
   * Explains how a replica may have lost a write that it had applied: a tombstone purge or a
   * restart.
   */
  private lostAgain(node: string, stored: Stored, before: number, context: Context): string[] {
    const had = `${node} applied it at ${timeOf(stored.time, context)}`;
    const forgotten = this.write.forgotten(node, before, context);
    if (forgotten !== undefined) return [`${had} but ${forgotten}.`];
    const ended = livesOf(node, context).some(({ time }) => time >= stored.time);
    return ended ? [`${had}. ${stateInWords(node, context, stored.time)}`] : [];
  }

  private endMarks(): Mark[] {
    const { event, newer } = this;
    return [event, newer].map(({ time, node, outcome }) => {
      return { time, node, text: `=${outcome}`, weight: 4 };
    });
  }
}

function replicasOf({ parts }: Attempt): string[] {
  return parts.map(({ request }) => request.to);
}
