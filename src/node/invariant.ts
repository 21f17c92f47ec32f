/**
 * Asserts a condition that only a bug can break, so that a search fails at the cause instead of a
 * later symptom. Never use it for input from clients, peers or disks: a real node exits on failure.
 */
export function invariant(condition: boolean, description: string): asserts condition {
  if (!condition) throw new Error(`invariant violated: ${description}`);
}
