/**
 * Follows the news about one member through the messages of the built-in protocols, to find those
 * that would have told an observer something new.
 */

import { type Address, parseAddress } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { ROW_WORDS, type Rows, widen } from '../../membership/heartbeat/rows';
import type { BeatMessage } from '../../membership/phi/phi-messages';
import { ALIVE } from '../../membership/swim/table/members';
import { UPDATE_WORDS, updateAt, type Updates } from '../../membership/swim/table/updates';
import { MessageTracker, type TrackedMessage } from '../trace/message-tracker';

interface Claim {
  readonly incarnation: number;
  /** Orders the claims about one incarnation: the heartbeat counter or, in SWIM, the state. */
  readonly rank: number;
  readonly isAlive: boolean;
}

export class SignsOfLife {
  /** The message that brought the observer its newest claim. */
  newest: TrackedMessage | undefined;
  /** The newest claim that each node has sent or received. */
  private readonly known = new Map<Address, Claim>();
  /** The messages with claims that have not arrived, and their claims by the ID of the send. */
  private readonly messages = new MessageTracker();
  private readonly claims = new Map<number, Claim>();
  /** It counts only from the next handler on, so that a report sees what the observer knew before. */
  private arrival: TrackedMessage | undefined;

  constructor(
    private readonly observer: Address,
    private readonly member: Address,
  ) {}

  on(event: EventView): void {
    const { kind, id, node } = event;
    if (kind === 'timer' || kind === 'delivered') this.applyArrival();
    if (kind === 'sent') {
      const claim = this.claimIn(event);
      if (claim === undefined) return;
      this.learn(node, claim);
      if (!isNewer(claim, this.known.get(event.to))) return;
      if (this.messages.track(event)) this.claims.set(id, claim);
    } else if (kind === 'delivered' || kind === 'lost' || kind === 'dropped') {
      const message = this.messages.recordFate(event);
      if (message?.fate === 'arrived') this.arrival = message;
    }
  }

  /**
   * Returns the messages that would have brought a node news of one kind, and have not reached their
   * receivers. A receiver that learned it in another way, or is not running, is no reason.
   */
  withheldFrom(node: Address, isAlive: boolean): TrackedMessage[] {
    const own = this.known.get(node);
    return [...this.messages.all.values()].filter(({ id, to, fate }) => {
      const claim = this.claims.get(id)!;
      const receiver = parseAddress(to)!;
      const theirs = this.known.get(receiver);
      if (claim.isAlive !== isAlive || !isNewer(claim, own)) return false;
      return receiver === node || (fate !== 'nobody there' && !(theirs && isNewer(theirs, own)));
    });
  }

  /** Whether the member has announced something that would override the observer's opinion. */
  get isRefuted(): boolean {
    const own = this.known.get(this.member);
    return own?.isAlive === true && isNewer(own, this.known.get(this.observer));
  }

  private applyArrival(): void {
    const { arrival, observer } = this;
    if (arrival === undefined) return;
    this.arrival = undefined;
    const claim = this.claims.get(arrival.id)!;
    const receiver = parseAddress(arrival.to)!;
    const isNews = receiver === observer && isNewer(claim, this.known.get(observer));
    this.learn(receiver, claim);
    this.forget(arrival.id);
    if (!isNews) return;
    this.newest = arrival;
    for (const [id, other] of this.claims)
      if (other.isAlive && !isNewer(other, claim)) this.forget(id);
  }

  private learn(node: Address, claim: Claim): void {
    if (isNewer(claim, this.known.get(node))) this.known.set(node, claim);
  }

  private forget(id: number): void {
    this.messages.all.delete(id);
    this.claims.delete(id);
  }

  private claimIn({ node, data }: EventView<'sent'>): Claim | undefined {
    if (data?.kind === 'beat') {
      const { incarnation, sequence } = data as BeatMessage;
      return node === this.member ? { incarnation, rank: sequence, isAlive: true } : undefined;
    }
    const { rows, updates } = (data ?? {}) as { readonly rows?: Rows; readonly updates?: Updates };
    return (rows && this.inRows(rows)) ?? (updates && this.inUpdates(updates));
  }

  private inRows(rows: Rows): Claim | undefined {
    const { words, start, end } = widen(rows);
    for (let at = start; at < end; at += ROW_WORDS) {
      if (words[at] === this.member)
        return { incarnation: words[at + 1]!, rank: words[at + 2]!, isAlive: true };
    }
    return undefined;
  }

  private inUpdates({ words, start, end }: Updates): Claim | undefined {
    for (let at = start; at < end; at += UPDATE_WORDS) {
      const { state, member, incarnation } = updateAt(words, at);
      if (member === this.member) return { incarnation, rank: state, isAlive: state === ALIVE };
    }
    return undefined;
  }
}

function isNewer(claim: Claim, than: Claim | undefined): boolean {
  return than === undefined || (claim.incarnation - than.incarnation || claim.rank - than.rank) > 0;
}
