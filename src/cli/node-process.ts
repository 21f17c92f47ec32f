/** A node of a real cluster in a process of its own, which runs this program's `serve`. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { Disconnected, RespClient } from '../server/resp/resp-client';
import { HOST, type PlannedNode } from './cluster-plan';
import { reasonOf } from './output-files';
import { PROGRAM } from './program-name';
import { shellWord } from './shell';
import { thisShell } from './this-shell';

/** Between two looks at whether it answers. */
const LOOK_MS = 50;

export class NodeProcess {
  /** Resolves with what ended it: `exit code 1`, or a signal. */
  readonly ended: Promise<string>;
  private readonly words: readonly string[];
  private readonly child: ChildProcess;
  isRunning = true;

  /** @param says is told each line that it prints */
  constructor(
    readonly planned: PlannedNode,
    says: (line: string) => void,
  ) {
    const { id, port, folder, join } = planned;
    const contacts = join.map((contact) => `${HOST}:${contact}`).join(',');
    const own = [`--node-id=${id}`, `--port=${port}`, `--data-dir=${folder}`];
    this.words = ['serve', ...own, `--bootstrap-expect=${join.length}`, `--join=${contacts}`];
    this.child = spawn(process.execPath, [process.argv[1]!, ...this.words], {
      // Ctrl-C reaches this program alone, which then ends the nodes. That it was killed they see by the channel.
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    for (const output of [this.child.stdout!, this.child.stderr!]) {
      createInterface({ input: output }).on('line', says);
    }
    this.ended = this.end();
  }

  /** What starts it by itself. */
  get command(): string {
    const shell = thisShell();
    return [PROGRAM, ...this.words.map((word) => shellWord(word, shell))].join(' ');
  }

  /** Resolves once it answers clients, or has ended. */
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

  /** Has it end as Ctrl-C does. */
  stop(): void {
    this.child.kill('SIGTERM');
  }
}
