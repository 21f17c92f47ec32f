/** A conformance case: a fault schedule that applies to any membership protocol. */

import type { NodeSpec } from '../../scenario/values/value-input-types';
import type { StepSpec } from '../../scenario/fluent/input-types';
import type { NetworkSpec } from '../../scenario/generated/input-types';

/**
 * The durations, in milliseconds, that conformance cases use to schedule faults. They are derived
 * from the guarantees that the membership protocol declares.
 */
export interface ProtocolTiming {
  /** Time within which every member detects a failure. */
  readonly notice: number;
  /** Time within which views converge after any fault. */
  readonly settle: number;
  /** An outage duration short enough that no node is removed from the membership because of it. */
  readonly blink: number;
  /** The largest step of a wall clock that the protocol must survive. */
  readonly clockStep: number;
  /** The size of the cluster, for which the other times hold. */
  readonly nodes: number;
}

export interface ConformanceCase {
  readonly name: string;
  /** The behavior under test, shown to the user. */
  readonly what: string;
  /** Cluster size; five by default. `many` is 30, or the protocol's `maxNodes` if that is smaller. */
  readonly nodes?: number | 'many';
  /** Whether the case also has the checks `suspicionsEnd` and, without false removals, `staysRemoved`. */
  readonly isExtended?: true;
  /** Set if the case is skipped for a protocol that does not tolerate `clock` faults. */
  readonly stepsClocks?: true;
  readonly introducers?: readonly NodeSpec[];
  readonly later?: readonly NodeSpec[];
  readonly network?: NetworkSpec;
  readonly faults: (pace: ProtocolTiming) => readonly StepSpec[];
  /** Returns the time of the case's last fault or recovery, in milliseconds. */
  readonly last: (pace: ProtocolTiming) => number;
  /**
   * Whether removing a live node from the membership is forbidden (`none`), required (`some`) or
   * allowed (`any`).
   */
  readonly removals: 'none' | 'some' | 'any';
  /**
   * The optional protocol guarantee that this case tests: tolerance of short outages (`patience`)
   * or of message loss (`loss`). A protocol that does not declare it may remove live nodes.
   */
  readonly requires?: 'patience' | 'loss';
  /** Whether live nodes must seldom be suspected, because nothing disturbs the network. */
  readonly isCalm?: true;
  /** A node that other nodes must never suspect of having failed. */
  readonly unsuspected?: number;
  /** A node that can reach all others as soon as it restarts or resumes. */
  readonly returns?: number;
  /** A node that resumes as soon as it is suspected, and must avoid its removal at least once. */
  readonly refutes?: { readonly node: number; readonly times: number };
  /** Whether the first and the last three times `settle` have no faults, and must have alike traffic. */
  readonly isQuiet?: true;
}

/** Formats a duration for a scenario file. */
export function ms(milliseconds: number): `${number}ms` {
  return `${Math.ceil(milliseconds)}ms`;
}
