/** Entry point of the CLI and of its worker threads. */

import { isMainThread } from 'node:worker_threads';
import { runCommandLine } from './command-line';
import { writeInBackground } from '../server/process/background-output';
import { forceExit } from '../server/process/force-exit';
import { allowWatchdog } from '../server/process/watchdog';
import { handleWriteErrors } from './terminal/terminal';

// Only plug-ins use the console, and their output must not mix with the JSON.
if (process.argv.includes('--json')) globalThis.console = new console.Console(process.stderr);

// A command calls esbuild only a few times, and its thread takes longer to start than those calls.
process.env['ESBUILD_WORKER_THREADS'] ??= '0';
process.env['ESBUILD_MAX_BUFFER'] ??= String(2 ** 30);

/** How long a server that has stopped waits for its output to be read. */
const EXIT_GRACE_MS = 1000;

if (isMainThread) {
  const isServer = ['serve', 'proxy', 'cluster'].includes(process.argv[2] ?? '');
  handleWriteErrors({ areFatal: !isServer });
  allowWatchdog();
  if (isServer) writeInBackground([process.stdout, process.stderr]);
  // Processes spawned by `cluster` must exit with their parent, even if it dies while they are
  // starting.
  if (process.argv[2] === 'serve' || process.argv[2] === 'proxy') exitWithParent();
  void runCommandLine(process.argv.slice(2)).then((code) => {
    process.exitCode = code;
    if (isServer) setTimeout(forceExit, EXIT_GRACE_MS, code).unref();
  });
} else {
  // This is a worker thread started by `search` or `compare`.
  void import('./worker-main.js').then(({ runWorker }) => {
    runWorker();
  });
}

/**
 * Sends SIGTERM to this process when its parent exits, even if the parent is killed. This relies on
 * the IPC channel to the parent, and does nothing if there is none.
 */
function exitWithParent(): void {
  process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'));
  // The IPC channel must not keep this process alive.
  process.channel?.unref();
}
