/**
 * Version vectors: the causal history of a key. An actor is one replica during one uninterrupted
 * period in which it has lost no record. A dot, the pair of an actor and a counter, names one write.
 * An entry stands for all of its actor's writes to the key up to that counter.
 */

import { counter, type Field, flag, listOf, struct } from '../../host/base/fields';
import type { Dot, VectorEntry, VersionVector } from '../../host/stored-record';

/**
 * How many of the most recently used entries survive pruning. Every restart adds an actor, so a
 * vector would otherwise grow without bound. Pruning never loses a write, but a replica that has
 * missed this many new actors of a key can bring a replaced sibling back.
 */
export const ACTORS_KEPT = 24;

export function counterOf(vector: VersionVector, actor: number): number {
  return vector.find((entry) => entry.actor === actor)?.counter ?? 0;
}

export function containsDot(vector: VersionVector, dot: Dot): boolean {
  return counterOf(vector, dot.actor) >= dot.counter;
}

/** Whether `a` contains every entry of `b`, except entries that a merge would prune. */
export function coversVector(a: VersionVector, b: VersionVector): boolean {
  return b.every((entry) => containsDot(a, entry) || isPruned(entry, a));
}

export function joinVectors(a: VersionVector, b: VersionVector): VersionVector {
  const joined = new Map(a.map((entry) => [entry.actor, entry]));
  for (const entry of b) {
    const other = joined.get(entry.actor) ?? entry;
    joined.set(entry.actor, {
      ...entry,
      counter: Math.max(entry.counter, other.counter),
      usedAt: Math.max(entry.usedAt, other.usedAt),
    });
  }
  return [...joined.values()].sort((x, y) => x.actor - y.actor);
}

/** Returns the vector of a record that has the given siblings. */
export function pruneVector(vector: VersionVector, siblings: readonly Dot[]): VersionVector {
  return vector
    .map((entry) => ({ ...entry, hasSibling: siblings.some(({ actor }) => actor === entry.actor) }))
    .filter((entry) => !isPruned(entry, vector));
}

function isPruned({ actor, usedAt, hasSibling }: VectorEntry, vector: VersionVector): boolean {
  if (hasSibling || vector.length < ACTORS_KEPT) return false;
  const newer = vector.filter((other) => (other.usedAt - usedAt || other.actor - actor) > 0);
  return newer.length >= ACTORS_KEPT;
}

const entryField = struct<VectorEntry>({
  actor: counter,
  counter,
  usedAt: counter,
  hasSibling: flag,
});

export const vectorField: Field<VersionVector> = {
  ...listOf(entryField, 0xffff),
  // Only the dots identify a version. Replicas with the same dots can differ in `hasSibling`,
  // because each expires values on its own, and anti-entropy must not report that as a difference.
  digest: (vector, digest) => {
    for (const entry of vector) {
      digest.addLong(entry.actor);
      digest.addLong(entry.counter);
    }
  },
};
