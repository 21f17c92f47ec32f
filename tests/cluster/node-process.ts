/** Runs one node of a real cluster as a `serve` child process. */

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  cpSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { ConnectionError, RespClient } from '../../src/server/client/resp-client';
import { freePort } from '../support/free-port';
import { FAULT_SHIM_FLAG, type ShimSettings } from './fault-shim';

/**
 * Simulates a full disk with a file size limit, in 512-byte blocks: a write that crosses the limit
 * fails partway. Unlike on a full disk, new files can still be written.
 */
const LIMITED = 'ulimit -f "$1"; shift; exec "$@"';
const BLOCK_BYTES = 512;
/** `STORAGE=lsm` selects that engine, with frequent checkpoints so that faults interrupt them. */
const STORAGE =
  process.env['STORAGE'] === 'lsm' ? '{ kind: lsm, snapshotEvery: 500 }' : '{ kind: log }';
const SETTINGS = `cluster: { storage: ${STORAGE} }`;
/** High enough that a long run keeps the recording of every boot. */
const RECORD_LIMIT = '1000000MiB';
const POLL_MS = 50;
/** Number of log lines per node in a failure report. */
const LOG_LINES_MAX = 10;
/** Time limit for any wait on a node; generous enough for a slow machine. */
const TIMEOUT_MS = 120_000;

/** What all nodes of a cluster share. */
export interface Deployment {
  /** Path of the `Application` launcher. */
  readonly application: string;
  /** Holds the data directories, and a log beside each. */
  readonly directory: string;
  /** If set, each node records into a subdirectory of this one. */
  readonly recordings?: string | undefined;
  /** The nodes that every `--join` list names. */
  readonly founders: readonly NodeProcess[];
}

interface StartOptions {
  /** Limits file sizes, so that only a few more writes succeed. */
  readonly isFull?: boolean;
}

export class NodeProcess {
  private process: ChildProcess | undefined;
  /** Whether clients may connect to this node. */
  isServing = false;

  private constructor(
    private readonly deployment: Deployment,
    readonly id: string,
    private readonly directory: string,
    public port: number,
    private readonly metricsPort: number,
  ) {}

  /** @param name name of the node's data directory */
  static async create(deployment: Deployment, id: string, name = id): Promise<NodeProcess> {
    const directory = join(deployment.directory, name);
    return new NodeProcess(deployment, id, directory, await freePort(), await freePort());
  }

  start({ isFull = false }: StartOptions = {}): void {
    const { id, port, directory, metricsPort } = this;
    const { application, founders, recordings } = this.deployment;
    const settings = `${directory}.yaml`;
    writeFileSync(settings, SETTINGS);
    const serve = ['serve', '--node-id', id, '--port', port, '--data-dir', directory];
    const options = ['--metrics-addr', metricsPort, '--config', settings];
    if (recordings !== undefined)
      options.push(
        '--record',
        join(recordings, basename(directory)),
        '--record-limit',
        RECORD_LIMIT,
      );
    const joins = founders.flatMap((founder) => ['--join', `localhost:${founder.port}`]);
    if (founders.some((founder) => founder.id === id))
      joins.push('--bootstrap-expect', String(founders.length));
    const command = [
      process.execPath,
      FAULT_SHIM_FLAG,
      application,
      ...serve,
      ...options,
      ...joins,
    ];
    const blocks = isFull ? Math.ceil(this.largestFile() / BLOCK_BYTES) : 'unlimited';
    const child = spawn('sh', ['-c', LIMITED, 'sh', blocks, ...command].map(String), {
      // The IPC channel closes if the test is killed, which makes the node exit.
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    for (const output of [child.stdout!, child.stderr!]) {
      output.on('data', (text: Buffer) => {
        appendFileSync(`${directory}.log`, text);
      });
    }
    this.process = child;
  }

  /** Resolves once the node is healthy. */
  async waitUntilHealthy(): Promise<void> {
    await this.waitForHealth(/^ok$/);
    this.isServing = true;
  }

  /** Resolves once the text of /healthz matches. */
  async waitForHealth(pattern: RegExp): Promise<void> {
    const deadline = performance.now() + TIMEOUT_MS;
    for (let text = await this.health(); !pattern.test(text); text = await this.health()) {
      if (this.unexpectedExit !== undefined) throw new Error(`${this.id} ${this.unexpectedExit}`);
      if (performance.now() > deadline)
        throw new Error(
          `timed out waiting for /healthz of ${this.id} to match ${String(pattern)}; last response: "${text}"`,
        );
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }

  /**
   * Waits for the node to exit with an error. Throws if it becomes healthy or accepts a write
   * first.
   */
  async waitForRejection(): Promise<void> {
    const deadline = performance.now() + TIMEOUT_MS;
    while (this.unexpectedExit === undefined) {
      if (performance.now() > deadline)
        throw new Error(`the clone in ${this.directory} did not exit`);
      if ((await this.health()) === 'ok' || (await this.acceptsWrite()))
        throw new Error(`the clone in ${this.directory} is serving clients`);
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    if (![1, 2].includes(this.process!.exitCode ?? 0))
      throw new Error(`the clone in ${this.directory} ${this.unexpectedExit}`);
  }

  /** Lasts until the next call or restart. */
  set(settings: ShimSettings): void {
    this.process!.send(settings);
  }

  /** Takes effect at the next start. */
  async changePort(): Promise<void> {
    this.port = await freePort();
  }

  /** A node with the same id, a copy of the data directory and other ports. This node must be stopped or paused. */
  async copy(): Promise<NodeProcess> {
    const copy = await NodeProcess.create(this.deployment, this.id, `${this.id}-copy`);
    // The lock is a socket, which cannot be copied.
    const filter = (path: string) =>
      statSync(path, { throwIfNoEntry: false })?.isSocket() === false;
    cpSync(this.directory, copy.directory, { recursive: true, filter });
    return copy;
  }

  restoreFrom(copy: NodeProcess): void {
    this.wipeDirectory();
    renameSync(copy.directory, this.directory);
  }

  /** Freezes the process, as a long GC pause would. */
  pause(): void {
    this.isServing = false;
    this.process!.kill('SIGSTOP');
  }

  resume(): void {
    this.process!.kill('SIGCONT');
  }

  /** Stops the process: SIGKILL simulates a crash, and SIGTERM is a clean shutdown. */
  async stop(cause: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    const { process: child } = this;
    this.process = undefined;
    this.isServing = false;
    if (child?.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, 'exit');
    child.kill(cause);
    await exited;
  }

  /**
   * Removes this node from the ring and waits for the change to finish.
   * @param port port of the node that receives the command
   */
  async leaveRing(port: number): Promise<void> {
    const command = [
      this.deployment.application,
      'owners',
      'remove',
      this.id,
      '--port',
      String(port),
    ];
    await promisify(execFile)(process.execPath, command, { timeout: TIMEOUT_MS });
  }

  wipeDirectory(): void {
    rmSync(this.directory, { recursive: true });
  }

  /** The node's health and the end of its log. */
  async report(): Promise<string> {
    const logLines = readFileSync(`${this.directory}.log`, 'utf8').trimEnd().split('\n');
    const lines = [
      `${this.id} on port ${this.port}: ${this.unexpectedExit ?? (await this.health())}`,
      ...logLines.slice(-LOG_LINES_MAX),
    ];
    return lines.join('\n  ');
  }

  /** Describes an unexpected exit. Undefined if the node is running or the test stopped it. */
  private get unexpectedExit(): string | undefined {
    const { exitCode, signalCode } = this.process ?? { exitCode: null, signalCode: null };
    const cause = exitCode ?? signalCode;
    return cause === null ? undefined : `exited unexpectedly (${cause})`;
  }

  private async health(): Promise<string> {
    try {
      const address = `http://localhost:${this.metricsPort}/healthz`;
      const response = await fetch(address, { signal: AbortSignal.timeout(TIMEOUT_MS) });
      return (await response.text()).trim();
    } catch (error) {
      return `health check failed: ${(error as Error).message}`;
    }
  }

  private async acceptsWrite(): Promise<boolean> {
    try {
      const client = await RespClient.connect({ host: 'localhost', port: this.port });
      const timeout = setTimeout(() => {
        client.close();
      }, TIMEOUT_MS);
      const { isError } = await client.send('SET', 'probe', '').finally(() => {
        clearTimeout(timeout);
      });
      client.close();
      return !isError;
    } catch (error) {
      if (error instanceof ConnectionError) return false;
      throw error;
    }
  }

  private largestFile(): number {
    const names = readdirSync(this.directory, { recursive: true, encoding: 'utf8' });
    return Math.max(...names.map((name) => statSync(join(this.directory, name)).size));
  }
}
