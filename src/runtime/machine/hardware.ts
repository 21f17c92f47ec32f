/** What the module `fs` of an async plug-in needs of its node. */

import type { DiskError, SimulatedDisk } from '../../simulation/disk';
import type { Files } from '../../simulation/file-system';

export interface ProgramDisk {
  readonly files: Files;
  /** Decides which operations fail. Undefined if none can. */
  readonly faults?: Pick<SimulatedDisk, 'attempt' | 'attemptWrite'>;
  /** Calls `done` after the time that an operation takes. Operations complete in order. */
  wait(operation: DiskError, done: () => void): void;
  /** Ends the node's process, which has not handled the failure of an operation. */
  exit?(operation: DiskError, file: string): never;
}

/** A plug-in's host has this member, which is not public. */
export interface HostWithFiles {
  programDisk(): ProgramDisk;
}
