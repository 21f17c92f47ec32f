/**
 * Asserts a condition that only a bug can violate, so that a simulation fails at the cause of the
 * bug instead of at a later symptom. Never use it to validate input from clients, peers or disks,
 * because a failed assertion terminates a real server.
 */
export function invariant(condition: boolean, description: string): asserts condition {
  if (!condition) throw new Error(`invariant violated: ${description}`);
}
