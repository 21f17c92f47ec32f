/** Gives a process that uses `fs` its files on a simulated disk. */

import { recordEvent } from '../../host/base/events';
import type { DiskToken, Host } from '../../host/host';
import type { ProgramDisk } from '../../runtime/machine/hardware';
import { PROGRAM_FILE, type SimulatedDisk } from '../../simulation/disk';

/** The operations whose time the calls of `fs` take. */
const DISK_OPERATIONS = {
  read: { kind: 'readFile', file: PROGRAM_FILE },
  write: { kind: 'truncate', file: PROGRAM_FILE, size: 0 },
  sync: { kind: 'fsync', file: PROGRAM_FILE },
} as const;
/** An event has 100 bytes for a path. */
const PATH_CHARACTERS_MAX = 33;

/** @param steps receives what the caller must run when each operation completes */
export function programDisk(
  host: Host,
  faults: SimulatedDisk,
  owner: string,
  steps: Map<DiskToken, () => void>,
): ProgramDisk {
  return {
    faults,
    files: faults.filesOf(owner),
    choose: faults.choose,
    wait: (operation, done) => {
      // A schedule tells operations apart by their identity.
      steps.set(host.disk.submit({ ...DISK_OPERATIONS[operation] }), done);
    },
    exit: (failed, path) => {
      const operation = DISK_OPERATIONS[failed].kind;
      const file = path.slice(-PATH_CHARACTERS_MAX);
      recordEvent(host, { kind: 'diskFailed', operation, file });
      return host.abort();
    },
  };
}
