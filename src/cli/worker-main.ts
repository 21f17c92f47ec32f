/** Entry point of worker threads; lists the kinds of work that they can do. */

import { compareJob } from './commands/compare/comparison-runs';
import { searchJob } from './commands/search/search-runs';
import { serveTasks } from './workers/worker-pool';

export function runWorker(): void {
  serveTasks([compareJob, searchJob]);
}
