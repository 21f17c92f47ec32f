import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';

const SHELL = '/bin/sh';
const KILL_AFTER_MS = 1000;

/**
 * Ends the process even if a thread is stuck in a system call, which `process.exit` would wait for.
 * Without `execve` and a shell, only a signal can do that, so a stuck process loses its exit code.
 */
export function forceExit(code: number): void {
  try {
    if (existsSync(SHELL)) process.execve?.(SHELL, ['sh', '-c', `exit ${code}`]);
    const { pid } = process;
    const killer = `setTimeout(() => process.ppid === ${pid} && process.kill(${pid}, 'SIGKILL'), ${KILL_AFTER_MS})`;
    const env = { ...process.env, NODE_OPTIONS: '' };
    spawn(process.execPath, ['-e', killer], { env, stdio: 'ignore' });
  } finally {
    process.exit(code);
  }
}
