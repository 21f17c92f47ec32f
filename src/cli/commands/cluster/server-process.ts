/** A child process that runs a node or the proxy. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { ConnectionError, RespClient } from '../../../server/client/resp-client';
import { HOST } from './cluster-plan';
import { describeSystemError } from '../../../common/system-error';
import { CLI_NAME } from '../../terminal/cli-name';
import { quoteShellArg } from '../../../shell/shell-quote';
import { detectShell } from '../../../shell/detect-shell';

/** Interval between readiness probes. */
const POLL_MS = 50;

export class ServerProcess {
  /** Resolves with the cause of the exit, such as `exit code 1` or a signal name. */
  readonly exited: Promise<string>;
  private readonly child: ChildProcess;
  isRunning = true;

  /**
   * Starts the process.
   * @param port the port on which it serves Redis clients
   * @param args the command and its flags
   * @param onLine receives each line of the child's stdout and stderr
   */
  constructor(
    readonly port: number,
    private readonly args: readonly string[],
    onLine: (line: string) => void,
  ) {
    this.child = spawn(process.execPath, [process.argv[1]!, ...this.args], {
      // Detach the child, so that Ctrl-C reaches only the parent, which then stops the nodes. If
      // the parent is killed, each node exits when its IPC channel closes.
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    for (const output of [this.child.stdout!, this.child.stderr!]) {
      createInterface({ input: output }).on('line', onLine);
    }
    this.exited = this.waitForExit();
  }

  /** The shell command that starts this process on its own. */
  get command(): string {
    const shell = detectShell();
    return [CLI_NAME, ...this.args.map((word) => quoteShellArg(word, shell))].join(' ');
  }

  /** Resolves once the process serves clients or has exited. */
  async waitUntilReady(): Promise<void> {
    while (this.isRunning) {
      try {
        const client = await RespClient.connect({ host: HOST, port: this.port });
        client.close();
        return;
      } catch (error) {
        if (!(error instanceof ConnectionError)) throw error;
        await pause(POLL_MS);
      }
    }
  }

  private async waitForExit(): Promise<string> {
    try {
      const [code, signal] = (await once(this.child, 'close')) as [number | null, string | null];
      return signal ?? `exit code ${code}`;
    } catch (error) {
      return describeSystemError(error);
    } finally {
      this.isRunning = false;
    }
  }

  /** Requests a graceful shutdown. */
  stop(): void {
    this.child.kill('SIGTERM');
  }
}
