/** A conformance case: a fault schedule that applies to any membership protocol. */

import type { NodeWord } from '../../scenario/parts/value-input-types';
import type { StepWords } from '../../scenario/fluent/input-types';
import type { NetworkWords } from '../../scenario/generated/input-types';

/** Durations in milliseconds, derived from the protocol's declared guarantees. */
export interface ProtocolTiming {
  /** Time within which every member detects a failure. */
  readonly notice: number;
  /** Time within which views converge after any fault. */
  readonly settle: number;
  /** The length of an outage that is too short to cause a removal. */
  readonly blink: number;
}

export interface ConformanceCase {
  readonly name: string;
  /** The behavior under test, shown to the user. */
  readonly what: string;
  /** Cluster size; five by default. */
  readonly nodes?: number;
  readonly introducers?: readonly NodeWord[];
  readonly later?: readonly NodeWord[];
  readonly network?: NetworkWords;
  readonly faults: (pace: ProtocolTiming) => readonly StepWords[];
  /** Time of the last fault or recovery, in milliseconds. */
  readonly last: (pace: ProtocolTiming) => number;
  /** Whether removals of live nodes are forbidden, required or allowed. */
  readonly removals: 'none' | 'some' | 'any';
  /**
   * An optional guarantee that the case depends on. If the protocol does not declare it, `removals:
   * 'none'` is not enforced.
   */
  readonly requires?: 'patience' | 'loss';
  /** A node that must never be suspected. */
  readonly unsuspected?: number;
}

/** Formats a duration for a scenario file. */
export function ms(milliseconds: number): `${number}ms` {
  return `${Math.ceil(milliseconds)}ms`;
}
