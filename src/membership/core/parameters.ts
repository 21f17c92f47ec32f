/**
 * Parameter declarations for membership protocols. Scenario parsing, the schema, the documentation,
 * validation and comparisons are all derived from them.
 */

import type { Address } from '../../host/base/address';

/** The declaration of one protocol parameter. */
export type Parameter = {
  /** A one-sentence description of the parameter. */
  readonly what: string;
  /** The value to assume for saved runs that predate this parameter. */
  readonly before?: ParameterValue;
} & (
  | {
      /**
       * Marks the parameter as a duration. Code specifies it in whole ticks. YAML scenarios specify
       * it with a unit, such as `5s`, and omit the `Ticks` suffix from its name.
       */
      readonly kind: 'time';
      /** The shortest allowed duration in ticks: 0 or 1. */
      readonly min: number;
      /** The default, written as in a scenario file, such as `5s`. */
      readonly default: string;
      /**
       * The default in ticks for the course's scenarios. If omitted, they use `default`, converted
       * at 1 ms per tick.
       */
      readonly inCourse?: number;
    }
  | {
      readonly kind: 'count';
      readonly min: number;
      readonly max: number;
      readonly default: number;
    }
  | {
      /** A number that may have a fractional part. */
      readonly kind: 'number';
      readonly min: number;
      readonly max: number;
      readonly default: number;
    }
  | { readonly kind: 'flag'; readonly default: boolean }
  | {
      readonly kind: 'word';
      readonly words: readonly string[];
      /** For a built-in protocol, also allows an integer from 1 to this limit. */
      readonly countMax?: number;
      readonly default: string;
    }
);

/** The value of a protocol parameter. */
export type ParameterValue = number | boolean | string;

/** Parameter declarations, keyed by the names that scenarios use. */
export type Parameters<T> = { readonly [K in keyof T]: Parameter };

/** The membership settings of a scenario. The protocol's parameters are additional properties. */
export interface MembershipOptions {
  readonly protocol: string;
  /** Seed nodes to join through. A node that is in this list starts a group on its own. */
  readonly introducers: readonly Address[];
}

/** Returns a parameter's value, or undefined if the selected protocol has no such parameter. */
export function parameterOf(
  options: MembershipOptions,
  parameter: string,
): ParameterValue | undefined {
  return (options as unknown as Readonly<Record<string, ParameterValue>>)[parameter];
}
