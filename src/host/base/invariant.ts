export class InvariantError extends Error {
  constructor(readonly invariant: string) {
    super(`invariant violated: ${invariant}`);
  }
}

/**
 * Asserts a condition that only a bug can violate, so that a simulation fails at the cause of the
 * bug instead of at a later symptom. Never use it to validate input from clients, peers or disks,
 * because a failed assertion terminates a real server.
 * @param name identifies the failure in a search, so it must be a constant
 */
export function invariant(condition: boolean, name: string): asserts condition {
  if (!condition) throw new InvariantError(name);
}
