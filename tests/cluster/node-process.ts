/** A node of a real cluster as a process of its own, started as operators start it. */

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
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ConnectionError, RespClient } from '../../src/server/client/resp-client';
import { freePort } from '../support/free-port';
import { CLOCK_SHIM_FLAG } from './clock-shim';

/**
 * No file grows beyond so many blocks of 512 bytes: what is beyond is refused in the middle of a write, as on a full
 * disk. New files still find room, which they do not there.
 */
const LIMITED = 'ulimit -f "$1"; shift; exec "$@"';
const BLOCK_BYTES = 512;
/** What has no quorum ends soon, so that clients go on. */
const SETTINGS = 'cluster: { replication: { timeout: 1s } }';
/** Until a node that was asked is asked again. */
const LOOK_MS = 50;
/** The last lines of a node that are shown where something went wrong. */
const SAID_MAX = 10;
/** For anything that a node has to get done, on a machine however slow. */
const PATIENCE_MS = 120_000;

/** What all nodes of a cluster share. */
export interface Deployment {
  /** The launcher. */
  readonly application: string;
  /** Holds the data directories, and a log beside each. */
  readonly folder: string;
  /** The nodes that every `--join` list names. */
  readonly founders: readonly NodeProcess[];
}

interface StartOptions {
  /** There is room for a few writes at most. */
  readonly isFull?: boolean;
}

export class NodeProcess {
  private process: ChildProcess | undefined;
  /** Whether clients are to ask it. */
  isServing = false;

  private constructor(
    private readonly deployment: Deployment,
    readonly id: string,
    private readonly folder: string,
    public port: number,
    private readonly watchPort: number,
  ) {}

  /** @param name of its data directory */
  static async place(deployment: Deployment, id: string, name = id): Promise<NodeProcess> {
    const folder = join(deployment.folder, name);
    return new NodeProcess(deployment, id, folder, await freePort(), await freePort());
  }

  start({ isFull = false }: StartOptions = {}): void {
    const { id, port, folder, watchPort } = this;
    const { application, founders } = this.deployment;
    const settings = `${folder}.yaml`;
    writeFileSync(settings, SETTINGS);
    const serve = ['serve', '--node-id', id, '--port', port, '--data-dir', folder];
    const options = ['--watch', watchPort, '--config', settings];
    const joins = founders.flatMap((founder) => ['--join', `localhost:${founder.port}`]);
    if (founders.some((founder) => founder.id === id))
      joins.push('--bootstrap-expect', String(founders.length));
    const command = [
      process.execPath,
      CLOCK_SHIM_FLAG,
      application,
      ...serve,
      ...options,
      ...joins,
    ];
    const blocks = isFull ? Math.ceil(this.largestFile() / BLOCK_BYTES) : 'unlimited';
    const child = spawn('sh', ['-c', LIMITED, 'sh', blocks, ...command].map(String), {
      // Nodes see by the channel that the tests were killed, and end.
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    for (const output of [child.stdout!, child.stderr!]) {
      output.on('data', (text: Buffer) => {
        appendFileSync(`${folder}.log`, text);
      });
    }
    this.process = child;
  }

  /** Resolves once it takes part in the cluster and lacks nothing. */
  async well(): Promise<void> {
    await this.reports(/^ok$/);
    this.isServing = true;
  }

  /** Resolves once the text of /healthz matches. */
  async reports(health: RegExp): Promise<void> {
    const until = performance.now() + PATIENCE_MS;
    for (let text = await this.trouble(); !health.test(text); text = await this.trouble()) {
      if (this.ending !== undefined) throw new Error(`${this.id} ${this.ending}`);
      if (performance.now() > until)
        throw new Error(`${this.id} reports "${text}", not ${String(health)}`);
      await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
    }
  }

  /** Resolves once it has exited with an error; throws if it is healthy or serves a client before that. */
  async rejected(): Promise<void> {
    const until = performance.now() + PATIENCE_MS;
    while (this.ending === undefined) {
      if (performance.now() > until) throw new Error(`${this.folder} keeps running`);
      if ((await this.trouble()) === 'ok' || (await this.acceptsWrite()))
        throw new Error(`${this.folder} serves`);
      await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
    }
    if (![1, 2].includes(this.process!.exitCode ?? 0))
      throw new Error(`${this.folder} ${this.ending}`);
  }

  /** Lasts until the next call or restart. */
  setClockOffset(clockOffsetMs: number): void {
    this.process!.send({ clockOffsetMs });
  }

  /** Takes effect at the next start. */
  async changePort(): Promise<void> {
    this.port = await freePort();
  }

  /** A node with the same id, a copy of the data directory and other ports. This node must be stopped or paused. */
  async copy(): Promise<NodeProcess> {
    const copy = await NodeProcess.place(this.deployment, this.id, `${this.id}-copy`);
    // The lock is a socket, which cannot be copied.
    const filter = (path: string) =>
      statSync(path, { throwIfNoEntry: false })?.isSocket() === false;
    cpSync(this.folder, copy.folder, { recursive: true, filter });
    return copy;
  }

  restoreFrom(copy: NodeProcess): void {
    this.loseFolder();
    renameSync(copy.folder, this.folder);
  }

  /** It does nothing, and does not know that it does not. */
  pause(): void {
    this.isServing = false;
    this.process!.kill('SIGSTOP');
  }

  resume(): void {
    this.process!.kill('SIGCONT');
  }

  /** Ends it, by SIGKILL as a crash does or by SIGTERM as an operator does. */
  async end(by: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    const { process: child } = this;
    this.process = undefined;
    this.isServing = false;
    if (child?.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    child.kill(by);
    await ended;
  }

  /** Resolves once it owns nothing any more. @param port of a node that is told so */
  async leaveRing(port: number): Promise<void> {
    const command = [
      this.deployment.application,
      'owners',
      'remove',
      this.id,
      '--port',
      String(port),
    ];
    await promisify(execFile)(process.execPath, command, { timeout: PATIENCE_MS });
  }

  loseFolder(): void {
    rmSync(this.folder, { recursive: true });
  }

  /** How it is, and what it said last. */
  async report(): Promise<string> {
    const said = readFileSync(`${this.folder}.log`, 'utf8').trimEnd().split('\n');
    const lines = [
      `${this.id} on port ${this.port}: ${this.ending ?? (await this.trouble())}`,
      ...said.slice(-SAID_MAX),
    ];
    return lines.join('\n  ');
  }

  /** Undefined for one that was ended, too. */
  private get ending(): string | undefined {
    const { exitCode, signalCode } = this.process ?? { exitCode: null, signalCode: null };
    const by = exitCode ?? signalCode;
    return by === null ? undefined : `ended by itself (${by})`;
  }

  private async trouble(): Promise<string> {
    try {
      const address = `http://localhost:${this.watchPort}/healthz`;
      const answer = await fetch(address, { signal: AbortSignal.timeout(PATIENCE_MS) });
      return (await answer.text()).trim();
    } catch (error) {
      return `it does not say how it is: ${(error as Error).message}`;
    }
  }

  private async acceptsWrite(): Promise<boolean> {
    try {
      const client = await RespClient.connect({ host: 'localhost', port: this.port });
      const timeout = setTimeout(() => {
        client.close();
      }, PATIENCE_MS);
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
    return Math.max(
      ...readdirSync(this.folder).map((name) => statSync(join(this.folder, name)).size),
    );
  }
}
