/** Traces a write to explain why some replicas did not have it. */

import { nodeName } from '../../node/address';
import type { EventView } from '../../node/events';
import { partInWords, refusal } from './attempt-words';
import type { Part, Context } from './explained';
import { fateInWords } from './fates';
import type { KeptHints } from './kept-hints';
import { listed } from './listed';
import { type Attempt, type Followed, OperationStory } from './operation-story';
import { eventTimeOf, timeOf } from './times';

/** A copy of the key that a node received from another node. */
interface Copy {
  readonly id: number;
  readonly time: number;
  readonly node: string;
  readonly from: string;
}

/** A tombstone purge at the end of the grace period. */
type Purge = Omit<Copy, 'from'>;

/** Number of most recent copies, and of purges, to retain. */
const KEPT = 1000;

export class MissedWrite {
  readonly story: OperationStory;
  private readonly copies: Copy[] = [];
  private readonly purges: Purge[] = [];

  /** @param kept hints for the key, if hinted handoff is enabled */
  constructor(
    of: Followed,
    private readonly key: string,
    kept: KeptHints | undefined,
  ) {
    this.story = new OperationStory(of, kept);
  }

  on(event: EventView, sendOrder: () => number): void {
    this.story.on(event, sendOrder);
    const { kind, id, time } = event;
    if (kind !== 'copied' && kind !== 'purged') return;
    const { key, from } = event.data as { readonly key: string; readonly from: number };
    if (key !== this.key) return;
    const node = nodeName(event.node);
    if (kind === 'purged') keep(this.purges, { id, time, node });
    else keep(this.copies, { id, time, node, from: nodeName(from) });
  }

  /** The write's final attempt. */
  get taken(): Attempt | undefined {
    return this.story.attempts.at(-1);
  }

  /** Returns the coordinator and the replicas of the final attempt. */
  nodes(): string[] {
    const { taken } = this;
    if (taken === undefined) return [];
    return [taken.coordinator, ...taken.parts.map(({ request }) => request.to)];
  }

  /** Builds the section that shows how each contacted replica handled the write. */
  whoTook(title: string, context: Context): Part {
    const { story, taken } = this;
    const lines = story.attempts.flatMap((attempt) => {
      const note =
        attempt === taken ? undefined : `earlier attempt at ${timeOf(attempt.time, context)}`;
      return attempt.parts.map((part) => partInWords(part, attempt, story, context, note));
    });
    return { title, lines };
  }

  /**
   * Explains why a node did not have the write at a given event.
   * @param before id of that event; copies received later are ignored
   */
  whyNot(node: string, before: number, context: Context): string {
    return `${this.ofRequest(node, context)}. ${this.copyInWords(node, before, context)}.`;
  }

  /** Describes a node's purge of the key's tombstone before the given event, if there was one. */
  forgotten(node: string, before: number, context: Context): string | undefined {
    const purge = this.purges.findLast((one) => one.node === node && one.id < before);
    if (purge === undefined) return undefined;
    const copy = this.copies.find((one) => one.node === node && one.id > purge.id);
    const back =
      copy === undefined || copy.id > before
        ? ''
        : `. It then received an older copy from ${copy.from} at ${eventTimeOf(copy, context)}`;
    return `purged the tombstone at ${eventTimeOf(purge, context)}, when the grace period expired${back}`;
  }

  private ofRequest(node: string, context: Context): string {
    const { attempts, served } = this.story;
    const requests = attempts.flatMap(({ parts }) => parts.map(({ request }) => request));
    const own = requests.filter(({ to }) => to === node);
    if (own.length === 0) {
      const keeper = this.story.hints().find(({ home }) => home === node);
      if (keeper !== undefined) {
        return `${node} was not sent the write, which went to fallback node ${keeper.node} instead`;
      }
      const asked = listed([...new Set(requests.map(({ to }) => to))]);
      return `${node} was not sent the write, because the coordinator's ring placed the key on ${asked}`;
    }
    const did = served.get(node);
    if (did?.outcome === 'ok')
      return `${node} applied the write at ${timeOf(did.time, context)}, after the read`;
    if (did !== undefined) return `${node} rejected the write (${refusal(did)})`;
    const missed = own.find(({ fate }) => fate !== 'arrived');
    return missed === undefined
      ? `${node} had received the write but not yet applied it`
      : `${node} had not received the write: the request ${fateInWords(missed, context)}`;
  }

  private copyInWords(node: string, before: number, context: Context): string {
    const begun = this.story.asked?.id ?? this.story.attempts[0]?.id ?? 0;
    const copy = this.copies.findLast(
      (one) => one.node === node && one.id < before && one.id > begun,
    );
    return copy === undefined
      ? `No other replica had repaired ${node}`
      : `${node} had received a copy of the key from ${copy.from} at ${eventTimeOf(copy, context)}`;
  }
}

function keep<T>(all: T[], one: T): void {
  all.push(one);
  if (all.length > KEPT) all.shift();
}
