/**
 * Numbers the messages that are sent on each link within one tick. A message's number is one input
 * to the hash that decides its loss and delay. Numbers are computed only on demand, so this costs
 * little in runs without random network behavior.
 */

import { LINK_SPAN } from './links';

const SLOTS = 4096;
/**
 * If a tick has at most this many messages, they are numbered by a linear scan instead of a hash
 * table.
 */
const FEW = 8;

export class SendOrder {
  private time = -1;
  /** The link of each message sent in this tick. Only the first `listed` elements are valid. */
  private readonly list: number[] = [];
  private listed = 0;
  /** The number of messages in `list` that have already been assigned a sequence number. */
  private counted = 0;
  private last = 0;
  /** The indices of the occupied hash table slots. Only the first `used` elements are valid. */
  private readonly slots: number[] = [];
  private used = 0;
  private links = new Float64Array(SLOTS);
  private counts = new Int32Array(SLOTS);

  /** Records a sent message. Addresses must be at least 1, and `time` must not decrease. */
  add(from: number, to: number, time: number): void {
    if (time !== this.time) {
      this.time = time;
      this.listed = 0;
      this.counted = 0;
    }
    this.list[this.listed++] = from * LINK_SPAN + to;
  }

  /**
   * Returns the sequence number of the latest message: how many messages preceded it on its link in
   * this tick.
   */
  ofLast(): number {
    if (this.listed <= FEW) return this.ofLastOfFew();
    if (this.counted === 0) {
      for (let i = 0; i < this.used; i++) this.counts[this.slots[i]!] = 0;
      this.used = 0;
    }
    for (; this.counted < this.listed; this.counted++) {
      if (this.used * 2 > this.links.length) this.grow();
      const slot = this.find(this.list[this.counted]!);
      this.last = this.counts[slot]!++;
    }
    return this.last;
  }

  private ofLastOfFew(): number {
    const { list, listed } = this;
    let number = 0;
    for (let i = 0; i < listed - 1; i++) if (list[i] === list[listed - 1]) number++;
    return number;
  }

  /** Finds a link's slot in the open-addressing hash table. A slot with a count of 0 is free. */
  private find(link: number): number {
    const mask = this.links.length - 1;
    const from = Math.floor(link / LINK_SPAN);
    const to = link - from * LINK_SPAN;
    let slot = (Math.imul(from ^ Math.imul(to, 0x297a2d39), 0x2c1b3c6d) >>> 8) & mask;
    while (this.counts[slot] !== 0 && this.links[slot] !== link) slot = (slot + 1) & mask;
    if (this.counts[slot] === 0) {
      this.links[slot] = link;
      this.slots[this.used++] = slot;
    }
    return slot;
  }

  private grow(): void {
    const { links, counts } = this;
    this.links = new Float64Array(links.length * 2);
    this.counts = new Int32Array(links.length * 2);
    this.used = 0;
    for (let i = 0; i < links.length; i++) {
      if (counts[i] !== 0) this.counts[this.find(links[i]!)] = counts[i]!;
    }
  }
}
