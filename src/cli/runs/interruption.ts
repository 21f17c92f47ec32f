/** What a command with many runs says after a signal. Its report covers the finished runs. */

import { pluralize } from '../../common/pluralize';
import { warn } from '../terminal/terminal';

/** Says how far the command got. Returns the exit code, or undefined if no signal has arrived. */
export function reportInterruption(
  signal: AbortSignal,
  done: number,
  total: number,
): number | undefined {
  if (signal.aborted) warn(`Interrupted after ${done} of ${pluralize(total, 'run')}.`);
  return signal.reason as number | undefined;
}
