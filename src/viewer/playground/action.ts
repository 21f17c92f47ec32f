/** What the user can do to a run with a click, and when that is possible. */

import type { Address } from '../../host/base/address';
import type { Scenario } from '../../scenario/model/scenario';
import { mainSide } from '../data/describe-partition';

/** A partition that is in effect, or that begins later in the run. */
export interface Cut {
  readonly id: string;
  readonly sides: readonly (readonly Address[])[];
  readonly oneWay?: boolean | undefined;
  readonly from: number;
  /** The tick at which it ends, which may be the end of the run. */
  readonly to: number;
}

export type Action =
  | {
      readonly kind: 'crash' | 'start' | 'restart' | 'pause' | 'resume' | 'cut' | 'reconnect';
      readonly node: Address;
    }
  | { readonly kind: 'add' }
  | {
      readonly kind: 'put' | 'read';
      readonly key: string;
      readonly value: string;
      readonly coordinator: Address | undefined;
    };

/** An action with its tick, and the partitions that have not ended by then, in the order of their starts. */
export type TimedAction = Action & { readonly at: number; readonly cuts: readonly Cut[] };

/** Returns the partitions that have separated a node from their largest side before a tick. */
export function cutsOf(node: Address, cuts: readonly Cut[], tick: number): Cut[] {
  return cuts.filter(
    ({ sides, from }) =>
      from < tick && sides.flat().includes(node) && !mainSide(sides).includes(node),
  );
}

/** Returns why keys cannot be written or read in a scenario, or undefined if they can. */
export function whyNoOperations({ cluster, workload }: Scenario): string | undefined {
  if (cluster.store === undefined)
    return 'This cluster stores no keys. To write and read, add "replication: {}" to "cluster".';
  return 'course' in workload
    ? 'A course test makes its own requests. To write and read, delete its "workload".'
    : undefined;
}
