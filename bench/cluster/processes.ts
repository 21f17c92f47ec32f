/** Runs server processes in temporary directories. `end` kills them and deletes the directories. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Linux reports process CPU time in hundredths of a second. */
const TICK_US = 10_000;
const LIMIT_INTERVAL_MS = 10;
/** The unused CPU time that a limited process can save up. */
const CREDIT_US_MAX = 30_000;
const POLL_MS = 50;
const START_TIMEOUT_MS = 60_000;

export function isInstalled(program: string): boolean {
  return spawnSync(program, ['--version']).error === undefined;
}

export async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  for (const server of servers) server.close();
  return ports;
}

export function listens(port: number): Promise<void> {
  return until(`a server on port ${port}`, async () => {
    const socket = connect(port, '127.0.0.1');
    const isOpen = await once(socket, 'connect').then(
      () => true,
      () => false,
    );
    socket.destroy();
    return isOpen;
  });
}

export async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + START_TIMEOUT_MS;
  while (!(await holds())) {
    if (performance.now() > deadline) throw new Error(`Timed out waiting for ${what}.`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

function cpuTimeUsOf({ pid }: ChildProcess): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  // The command name can contain any character. utime and stime are the 12th and 13th fields
  // after it.
  const [user, system] = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(11, 13);
  return (Number(user) + Number(system)) * TICK_US;
}

export class Processes {
  private readonly root = mkdtempSync(join(tmpdir(), 'ringsim-bench-'));
  private readonly running: ChildProcess[] = [];
  private cores = Infinity;
  private limiter: NodeJS.Timeout | undefined;

  directory(name: string): string {
    const path = join(this.root, name);
    mkdirSync(path, { recursive: true });
    return path;
  }

  start(program: string, args: readonly string[]): ChildProcess {
    const cwd = this.directory(String(this.running.length));
    const child = spawn(program, args, { cwd, stdio: 'ignore' });
    this.running.push(child);
    return child;
  }

  /** The total CPU time of all processes in microseconds. Linux only. */
  cpuTimeUs(): number {
    return this.running.reduce((sum, child) => sum + cpuTimeUsOf(child), 0);
  }

  /** Stops each process whenever it has used its share of a core, as a container's CPU limit does. */
  limitCpu(cores: number): void {
    this.cores = cores;
    const allowedUs = this.running.map(cpuTimeUsOf);
    let checkedAt = performance.now();
    this.limiter ??= setInterval(() => {
      const elapsedMs = performance.now() - checkedAt;
      checkedAt += elapsedMs;
      for (const [i, child] of this.running.entries()) {
        if ((child.exitCode ?? child.signalCode) !== null) continue;
        const usedUs = cpuTimeUsOf(child);
        allowedUs[i] = Math.min(
          allowedUs[i]! + 1000 * elapsedMs * this.cores,
          usedUs + CREDIT_US_MAX,
        );
        child.kill(usedUs < allowedUs[i] ? 'SIGCONT' : 'SIGSTOP');
      }
    }, LIMIT_INTERVAL_MS);
  }

  async end(): Promise<void> {
    clearInterval(this.limiter);
    for (const child of this.running) {
      const exited = once(child, 'exit');
      if (child.exitCode === null && child.kill('SIGKILL')) await exited;
    }
    rmSync(this.root, { recursive: true });
  }
}
