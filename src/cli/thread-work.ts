/** Entry point of worker threads; lists the kinds of work that they can do. */

import { compareJob } from './comparison-runs';
import { searchJob } from './search-runs';
import { serveTasks } from './threads';

export function runWorker(): void {
  serveTasks([compareJob, searchJob]);
}
