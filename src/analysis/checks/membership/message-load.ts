/** Checks the average number of messages that each node sends. */

import type { RunRecord } from '../../../history/run';
import { type RawVerdict, nothingToCheck, pass, reportProblem } from '../../../history/verdict';
import { formatDuration } from '../../../common/time-format';

const CHECK = 'messageLoad';

/**
 * Checks that the average message rate per node does not exceed a limit.
 * @param now the tick at which the run ended (exclusive)
 * @param atMost limit in messages per node per 1000 ticks
 */
export function messageLoad(
  { scenario, counts }: RunRecord,
  now: number,
  atMost: number,
): RawVerdict {
  if (counts.network.sent === 0) return nothingToCheck(CHECK, 'messages to check');
  const { nodes } = scenario.cluster;
  const load = (1000 * counts.network.sent) / (nodes * Math.max(1, now));
  const reason = `${load.toFixed(1)} messages per node every ${formatDuration(1000, scenario.tickMicros)}`;
  if (load <= atMost) return pass(CHECK, reason);
  return reportProblem(CHECK, 'fail', 'overLimit', `${reason} (limit: ${atMost})`);
}
