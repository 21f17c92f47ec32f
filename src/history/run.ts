/**
 * The data that describes a finished run. Its scenario and seed are enough to reproduce the run;
 * the other fields are results.
 */

import type { ResolvedFault } from '../scenario/model/fault-plan';
import type { Scenario } from '../scenario/model/scenario';
import type { NetworkCounts } from '../simulation/network/emulnet';
import type { FingerprintCheckpoint } from '../host/base/fingerprint';
import type { Announcement, ResolvedOperation } from '../scenario/sections/workload';

/** The format version. Increase it with every change that affects readers. */
export const RUN_VERSION = 4;

/** A finished run as plain data, suitable for saving and comparing. */
export interface RunRecord {
  readonly version: typeof RUN_VERSION;
  readonly scenario: Scenario;
  readonly seed: string;
  /** The operations and faults that were executed, each with its actual tick and nodes. */
  readonly plan: {
    readonly announcements: readonly Announcement[];
    readonly operations: readonly ResolvedOperation[];
    readonly faults: readonly ResolvedFault[];
  };
  readonly counts: {
    readonly events: number;
    /** Number of ticks that were run, if the scenario's clients finished before its `duration`. */
    readonly ticks?: number;
    readonly network: NetworkCounts;
    /**
     * Number of client requests that paused nodes dropped because their queue of 10,000 was full.
     */
    readonly commandsDropped: number;
    /** Number of faults that each assumption of a plug-in ruled out; undefined if none did. */
    readonly faultsSkipped?: Readonly<Record<string, number>>;
  };
  /** A hash of all events, as 16 hexadecimal digits. Identical runs have the same fingerprint. */
  readonly fingerprint: string;
  readonly checkPoints: readonly FingerprintCheckpoint[];
}
