/** A child process that runs `serve` for one node. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { Disconnected, RespClient } from '../server/resp/resp-client';
import { HOST, type PlannedNode } from './cluster-plan';
import { reasonOf } from './system-error';
import { PROGRAM } from './program-name';
import { shellWord } from './shell';
import { thisShell } from './this-shell';

/** Interval between readiness probes. */
const LOOK_MS = 50;

export class NodeProcess {
  /** Resolves with the cause of the exit, such as `exit code 1` or a signal name. */
  readonly ended: Promise<string>;
  private readonly words: readonly string[];
  private readonly child: ChildProcess;
  isRunning = true;

  /** @param onLine receives each line of the child's stdout and stderr */
  constructor(
    readonly planned: PlannedNode,
    says: (line: string) => void,
  ) {
    const { id, port, folder, join } = planned;
    const contacts = join.map((contact) => `${HOST}:${contact}`).join(',');
    const own = [`--node-id=${id}`, `--port=${port}`, `--data-dir=${folder}`];
    this.words = ['serve', ...own, `--bootstrap-expect=${join.length}`, `--join=${contacts}`];
    this.child = spawn(process.execPath, [process.argv[1]!, ...this.words], {
      // Detached, so that Ctrl-C reaches only the parent, which then stops the nodes. If the parent
      // is killed, the nodes detect that through the IPC channel.
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    for (const output of [this.child.stdout!, this.child.stderr!]) {
      createInterface({ input: output }).on('line', says);
    }
    this.ended = this.end();
  }

  /** The shell command that starts this node on its own. */
  get command(): string {
    const shell = thisShell();
    return [PROGRAM, ...this.words.map((word) => shellWord(word, shell))].join(' ');
  }

  /** Resolves once the node serves clients or has exited. */
  async answers(): Promise<void> {
    while (this.isRunning) {
      try {
        const client = await RespClient.connect({ host: HOST, port: this.planned.port });
        client.close();
        return;
      } catch (error) {
        if (!(error instanceof Disconnected)) throw error;
        await pause(LOOK_MS);
      }
    }
  }

  private async end(): Promise<string> {
    try {
      const [code, signal] = (await once(this.child, 'close')) as [number | null, string | null];
      return signal ?? `exit code ${code}`;
    } catch (error) {
      return reasonOf(error);
    } finally {
      this.isRunning = false;
    }
  }

  /** Requests a graceful shutdown. */
  stop(): void {
    this.child.kill('SIGTERM');
  }
}
