/** The operations of a benchmark, which depend only on its settings and its seed. */

import { RandomRoot } from '../../simulation/random';
import type { LoadOperation } from './load-connection';

export interface LoadPlan {
  readonly clients: number;
  /** Total number of operations across all clients. */
  readonly operations: number;
  /** Fraction of operations that are reads, from 0 to 1. */
  readonly readRatio: number;
  /** Fraction of operations that are deletes. The remaining operations are writes. */
  readonly deleteRatio: number;
  /** Number of distinct keys; each operation picks one uniformly at random. */
  readonly keys: number;
  /** Random seed. The same seed gives each client the same sequence of operations. */
  readonly seed: string;
}

export interface LoadStep {
  readonly operation: LoadOperation;
  readonly key: number;
}

export function* stepsOf(plan: LoadPlan, client: number): Generator<LoadStep, void> {
  const { clients, operations, readRatio, deleteRatio, keys, seed } = plan;
  const random = new RandomRoot(seed).stream(`client ${client}`);
  const upTo = (index: number) => Math.floor((index * operations) / clients);
  for (let left = upTo(client + 1) - upTo(client); left > 0; left--) {
    const draw = random.next() / 0x1_0000_0000;
    const operation =
      draw < readRatio ? 'read' : draw < readRatio + deleteRatio ? 'delete' : 'write';
    yield { operation, key: random.below(keys) };
  }
}

/** Returns the keys that the plan reads or deletes. */
export function keysToPreload(plan: LoadPlan): KeySet {
  const keys = new KeySet(plan.keys);
  if (plan.readRatio + plan.deleteRatio === 0) return keys;
  for (let client = 0; client < plan.clients; client++) {
    for (const { operation, key } of stepsOf(plan, client)) {
      if (operation !== 'write') keys.add(key);
      if (keys.size === plan.keys) return keys;
    }
  }
  return keys;
}

/** A set of key numbers, as a bitmap, because a `Set` holds at most 2^24 items. */
export class KeySet {
  size = 0;
  private readonly words: Uint32Array;

  constructor(keys: number) {
    this.words = new Uint32Array(Math.ceil(keys / 32));
  }

  add(key: number): void {
    const bit = 1 << (key & 31);
    if ((this.words[key >>> 5]! & bit) === 0) this.size++;
    this.words[key >>> 5]! |= bit;
  }

  *values(): Generator<number, undefined> {
    for (let index = 0; index < this.words.length; index++) {
      const word = this.words[index]!;
      for (let bit = 0; bit < 32 && word >>> bit !== 0; bit++)
        if (((word >>> bit) & 1) === 1) yield 32 * index + bit;
    }
    return undefined;
  }
}
