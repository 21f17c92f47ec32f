/** Selects the conflict resolution that `replication.clock` asks for. */

import type { ClockOptions } from '../hybrid-clock';
import type { ConflictResolution } from './conflict-resolution';
import { LastWriteWins } from './last-write-wins';

export function conflictResolutionOf({ clock }: ClockOptions): ConflictResolution {
  return new LastWriteWins(clock === 'hybrid');
}
