/** What a machine needs of the simulator or the explorer, whichever runs it. */

import type { Address } from '../../host/base/address';
import type { Message } from '../../host/base/message';
import type { Random } from '../../host/host';
import type { DiskError, SimulatedDisk } from '../../simulation/disk';
import type { Files } from '../../simulation/file-system';
import type { ProjectFiles } from '../process-types';

/** The part that sockets need. */
export interface NetworkHardware {
  readonly self: Address;
  readonly boot: number;
  readonly random: Random;
  /** Whether a connection to `localhost` is a mistake, unless the process has listened there itself. */
  readonly isClientOnly?: boolean;
  send(to: Address, message: Message): void;
  /** Like the timers of the process, this one waits out a pause. The result cancels it. */
  setTimer(delayMs: number, callback: () => void): () => void;
}

export interface Hardware extends NetworkHardware {
  /** The files that a new disk has. */
  readonly project: ProjectFiles;
  wallMs(): number;
  disk(): ProgramDisk;
}

export type DiskFaults = Pick<SimulatedDisk, 'isFaulty' | 'attempt' | 'attemptWrite'>;

export interface ProgramDisk {
  readonly files: Files;
  readonly isReadOnly?: boolean;
  /** Decides which operations fail. Undefined if none can. */
  readonly faults?: DiskFaults;
  /** Calls `done` after the time that an operation takes, if any. Operations complete in order. */
  wait?(operation: DiskError, done: () => void): void;
  /** Chooses which of several waiting calls gets the next completion. By default, the oldest does. */
  choose?(waiting: number): number;
  /** Ends the process, which has not handled the failure of an operation. */
  exit?(operation: DiskError, file: string): never;
}
