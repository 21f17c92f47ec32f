/** Why replicas had not heard of a write: who took it, and what became of it on the way to the others. */

import { nodeName } from '../../node/address';
import type { EventView } from '../../node/events';
import { partInWords, refusal } from './attempt-words';
import type { Part, Context } from './explained';
import { fateInWords } from './fates';
import type { KeptHints } from './kept-hints';
import { listed } from './listed';
import { type Attempt, type Followed, OperationStory } from './operation-story';
import { eventTimeOf, timeOf } from './times';

/** A copy of the key that came to a replica. */
interface Copy {
  readonly id: number;
  readonly time: number;
  readonly node: string;
  readonly from: string;
}

/** A tombstone that a replica forgot when its grace was over. */
type Purge = Omit<Copy, 'from'>;

/** Copies, and purges, that are kept; the last of them count. */
const KEPT = 1000;

export class MissedWrite {
  readonly story: OperationStory;
  private readonly copies: Copy[] = [];
  private readonly purges: Purge[] = [];

  /**
   * @param key of the write
   * @param kept hints of the key, where there may be any
   */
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

  /** The last that took it on. */
  get taken(): Attempt | undefined {
    return this.story.attempts.at(-1);
  }

  /** The nodes that took part in it in the end. */
  nodes(): string[] {
    const { taken } = this;
    if (taken === undefined) return [];
    return [taken.coordinator, ...taken.parts.map(({ request }) => request.to)];
  }

  /** What each that was asked for it did. */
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
   * Why a node that did not store it, or stored it later, had not heard of it.
   * @param before the id of the event by which it had not; copies that came later do not count
   */
  whyNot(node: string, before: number, context: Context): string {
    return `${this.ofRequest(node, context)}. ${this.copyInWords(node, before, context)}.`;
  }

  /** How a node that had stored it came to forget it before an event; undefined where it did not. */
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
