/**
 * Sends SIGTERM to this process when its parent exits, even if the parent is killed. This relies on
 * the IPC channel to the parent, and does nothing if there is none.
 */
export function exitWithParent(): void {
  process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'));
  // The IPC channel must not keep this process alive.
  process.channel?.unref();
}
