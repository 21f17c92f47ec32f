/** Entry point of the CLI and of its worker threads. */

import { isMainThread } from 'node:worker_threads';
import { endWithParent } from './end-with-parent';
import { runProgram } from './program';
import { standUpToWriteErrors } from './terminal';

if (isMainThread) {
  standUpToWriteErrors();
  // Nodes spawned by `cluster` must exit with their parent, even if it dies while they are
  // starting.
  if (process.argv[2] === 'serve') endWithParent();
  void runProgram(process.argv.slice(2)).then((code) => {
    process.exitCode = code;
  });
} else {
  // This is a worker thread started by `search` or `compare`.
  void import('./thread-work.js').then(({ serve }) => {
    serve();
  });
}
