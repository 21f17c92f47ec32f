import type { TimerId } from '../host';
import type { Address } from './address';

/** The key and the members that an invariant is about, if any. */
export interface AuditSubject {
  readonly key?: string;
  readonly members?: readonly Address[];
  /** The text for messages. Default: such as `k1`, `n2` or `k1 for n2, n3`. */
  readonly detail?: string;
}

/**
 * Receives the invariants that a component states about itself. Only the simulator asks for them,
 * between handlers. Unlike those of `invariant`, they may therefore be slow, and may cover a state
 * from which a real node would recover. Stating them must have no side effects.
 *
 * Each `name` is a constant that `MECHANISMS` lists.
 */
export interface Audit {
  require(holds: boolean, name: string, subject?: AuditSubject): void;
  /** Requires that a timer has been set, and has neither fired nor been canceled. */
  requireTimer(timer: TimerId | undefined, name: string): void;
  /**
   * Reports something that is in progress. It must not be reported at every audit for longer than
   * `ticks`, unless the node is paused meanwhile.
   * @param identity tells it from others of its name, and from its successor
   */
  requireEnd(ticks: number, name: string, identity: unknown, subject?: AuditSubject): void;
}
