/** Entry point of the CLI and of its worker threads. */

import { isMainThread } from 'node:worker_threads';
import { exitWithParent } from './process/exit-with-parent';
import { runProgram } from './program';
import { handleWriteErrors } from './terminal/terminal';

if (isMainThread) {
  handleWriteErrors();
  // Processes spawned by `cluster` must exit with their parent, even if it dies while they are
  // starting.
  if (process.argv[2] === 'serve' || process.argv[2] === 'proxy') exitWithParent();
  void runProgram(process.argv.slice(2)).then((code) => {
    process.exitCode = code;
  });
} else {
  // This is a worker thread started by `search` or `compare`.
  void import('./workers/worker-main.js').then(({ runWorker }) => {
    runWorker();
  });
}
