/** A set of nodes, stored as a bitmap. */

import type { Address } from '../../host/base/address';

const BITS = 32;

export class NodeSet {
  private words = new Int32Array(1);
  private count = 0;

  get size(): number {
    return this.count;
  }

  has(node: Address): boolean {
    return ((this.words[Math.floor(node / BITS)] ?? 0) & (1 << (node % BITS))) !== 0;
  }

  add(node: Address): void {
    if (this.has(node)) return;
    const word = Math.floor(node / BITS);
    if (word >= this.words.length) this.grow(word + 1);
    this.words[word]! |= 1 << (node % BITS);
    this.count++;
  }

  /** Removes a node, and returns whether it was in the set. */
  delete(node: Address): boolean {
    if (!this.has(node)) return false;
    this.words[Math.floor(node / BITS)]! &= ~(1 << (node % BITS));
    this.count--;
    // Release the memory: an empty set usually stays empty.
    if (this.count === 0) this.words = new Int32Array(1);
    return true;
  }

  /** Iterates in ascending order. */
  [Symbol.iterator](): Iterator<Address> {
    const nodes: Address[] = [];
    for (let node = 0; nodes.length < this.count; node++) if (this.has(node)) nodes.push(node);
    return nodes.values();
  }

  copy(): NodeSet {
    const copy = new NodeSet();
    copy.words = this.words.slice();
    copy.count = this.count;
    return copy;
  }

  private grow(words: number): void {
    const old = this.words;
    this.words = new Int32Array(Math.max(words, 2 * old.length));
    this.words.set(old);
  }
}
