/**
 * The record of a finished run. The scenario and seed reproduce it; the other fields are results.
 */

import type { ResolvedFault } from '../scenario/model/fault-plan';
import type { Scenario } from '../scenario/model/scenario';
import type { NetworkCounts } from '../simulation/network/emulnet';
import type { FingerprintCheckpoint } from '../node/fingerprint';
import type { Announcement, ResolvedOperation } from '../scenario/parts/workload';

/** The format version. Increase it with every change that affects readers. */
export const RUN_VERSION = 4;

/** A finished run as plain data, suitable for saving and comparing. */
export interface RunRecord {
  readonly version: typeof RUN_VERSION;
  readonly scenario: Scenario;
  readonly seed: string;
  /** The operations and faults that were executed, with random choices and rules resolved. */
  readonly plan: {
    readonly announcements: readonly Announcement[];
    readonly operations: readonly ResolvedOperation[];
    readonly faults: readonly ResolvedFault[];
  };
  readonly counts: {
    readonly events: number;
    readonly network: NetworkCounts;
    /** Client requests dropped because 10,000 others were already queued for a paused node. */
    readonly commandsDropped: number;
  };
  /** A hash of all events, as 16 hexadecimal digits. Identical runs have the same fingerprint. */
  readonly fingerprint: string;
  readonly checkPoints: readonly FingerprintCheckpoint[];
}
