/**
 * Local health awareness (Lifeguard; memberlist's `awareness.go`). A node that misses expected acks
 * or has to refute a suspicion assumes that it may be slow itself, and waits longer before it
 * suspects others. The health score ranges from 0 (healthy) to `awarenessMax - 1`.
 */

/**
 * Adds `delta` to a health score and clamps the result. A negative delta means better health.
 * @param max the largest timeout multiplier; at least 1
 */
export function applyDelta(score: number, delta: number, max: number): number {
  return Math.min(max - 1, Math.max(0, score + delta));
}

export function scaleTimeout(ticks: number, score: number): number {
  return ticks * (score + 1);
}
