/** Entry point of worker threads; lists the kinds of work that they can do. */

import { limitHandlerTime, LIMITS_MS } from '../watchdog/handler-time-limit';
import { compareJob } from './commands/compare/comparison-runs';
import { searchJob } from './commands/search/search-job';
import { trialJob } from './runs/trial-job';
import { serveTasks } from './runs/worker-pool';

export function runWorker(): void {
  limitHandlerTime(LIMITS_MS.command);
  serveTasks([compareJob, searchJob, trialJob]);
}
