/**
 * Makes all random decisions about a message, such as loss and delay. Each is a stateless hash of
 * the sender, receiver, tick and the message's sequence number on that link in that tick. Adding a
 * message, rule or node therefore does not affect the decisions for other messages.
 */

import { type Delay, delayOf } from './delay';
import type { LinkSettings } from './links';
import type { KeyedRandom, RandomRoot } from '../random';

export class MessageRandomness {
  private readonly loss: KeyedRandom;
  private readonly delay: KeyedRandom;
  private readonly reorder: KeyedRandom;
  private readonly reorderDelay: KeyedRandom;
  private readonly duplicate: KeyedRandom;
  private readonly duplicateDelay: KeyedRandom;

  constructor(random: RandomRoot) {
    this.loss = random.keyed('loss');
    this.delay = random.keyed('delay');
    this.reorder = random.keyed('reorder');
    this.reorderDelay = random.keyed('reorder delay');
    this.duplicate = random.keyed('duplicate');
    this.duplicateDelay = random.keyed('duplicate delay');
  }

  /**
   * Whether a message is lost at random.
   * @param parts the number of fragments; losing any one loses the message
   */
  isLost(
    { loss }: LinkSettings,
    from: number,
    to: number,
    time: number,
    order: number,
    parts: number,
  ): boolean {
    return loss > 0 && this.loss.chance(lossOfAny(loss, parts), from, to, time, order);
  }

  isDuplicated(link: LinkSettings, from: number, to: number, time: number, order: number): boolean {
    return link.duplicate > 0 && this.duplicate.chance(link.duplicate, from, to, time, order);
  }

  /** The message's latency, which is the sum of two delays if it is reordered. */
  ticks(link: LinkSettings, from: number, to: number, time: number, order: number): number {
    const ticks = ticksOf(link.delay, this.delay, from, to, time, order);
    if (link.reorder === 0 || !this.reorder.chance(link.reorder, from, to, time, order)) {
      return ticks;
    }
    return ticks + ticksOf(link.delay, this.reorderDelay, from, to, time, order);
  }

  /** Returns the latency of the second copy of a duplicated message. */
  copyTicks(link: LinkSettings, from: number, to: number, time: number, order: number): number {
    return ticksOf(link.delay, this.duplicateDelay, from, to, time, order);
  }
}

/** Whether a link has random loss, duplication, reordering or latency. */
export function isRandomized({ delay, loss, duplicate, reorder }: LinkSettings): boolean {
  return delay.distribution !== 'constant' || loss > 0 || duplicate > 0 || reorder > 0;
}

function lossOfAny(loss: number, parts: number): number {
  if (parts <= 1) return loss;
  let arrives = 1;
  for (let i = 0; i < parts; i++) arrives *= 1 - loss;
  return 1 - arrives;
}

function ticksOf(
  delay: Delay,
  draw: KeyedRandom,
  from: number,
  to: number,
  time: number,
  order: number,
): number {
  // Fast path: a constant delay needs no random number.
  if (delay.distribution === 'constant') return delay.ticks;
  return delayOf(delay, draw.of(from, to, time, order));
}
