/** A `serve` child process whose release and storage engine a test can change between starts. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RespClient } from '../../../src/server/client/resp-client';
import { freePort } from '../../support/free-port';

const APPLICATION = join(process.cwd(), 'Application');
const HOST = '127.0.0.1';
const POLL_MS = 20;
const TIMEOUT_MS = 300_000;
/** The number of requests that `forEachKey` keeps in flight. */
const WINDOW = 64;

export interface StartOptions {
  /** The path of the launcher; by default, that of this checkout. */
  readonly application?: string;
  readonly storage?: string;
  /** Further entries of `cluster.replication`, in YAML flow style. */
  readonly replication?: string;
  /** The operation timeout. A rebuild waits for twice this time. */
  readonly timeout?: string;
  readonly join?: ServeProcess;
  readonly serveFlags?: readonly string[];
  readonly nodeFlags?: readonly string[];
  /** A command that replaces itself with the node's process. */
  readonly wrapper?: readonly string[];
}

export class ServeProcess {
  readonly folder = mkdtempSync(join(tmpdir(), 'ringsim-lsm-'));
  readonly directory = join(this.folder, 'data');
  /** The output since the latest start. */
  log = '';
  port = 0;
  child: ChildProcess | undefined;
  private metricsPort = 0;

  constructor(
    readonly id = 'n1',
    private readonly pollMs = POLL_MS,
  ) {}

  async spawn({
    application = APPLICATION,
    storage = 'kind: lsm',
    replication = '',
    timeout = '30s',
    join: seed,
    nodeFlags = [],
    serveFlags = [],
    wrapper = [],
  }: StartOptions): Promise<void> {
    this.port ||= await freePort();
    this.metricsPort ||= await freePort();
    const config = join(this.folder, 'config.yaml');
    writeFileSync(
      config,
      `cluster: { replication: { timeout: ${timeout}, ${replication} }, storage: { ${storage} } }`,
    );
    const flags = [
      ...['--node-id', this.id, '--data-dir', this.directory, '--config', config],
      ...['--host', HOST, '--port', this.port, '--metrics-addr', `${HOST}:${this.metricsPort}`],
      ...serveFlags,
      ...(seed === undefined ? [] : ['--join', `${HOST}:${seed.port}`]),
    ];
    this.log = '';
    const [program, ...words] = [...wrapper, process.execPath, ...nodeFlags, application, 'serve'];
    this.child = spawn(program, [...words, ...flags.map(String)]);
    for (const output of [this.child.stdout!, this.child.stderr!])
      output.on('data', (text: Buffer) => (this.log += text.toString()));
  }

  /** Resolves once the node is healthy. */
  async start(options: StartOptions = {}): Promise<void> {
    await this.spawn(options);
    await this.untilHealthy();
  }

  async untilHealthy(): Promise<void> {
    await this.until(async () => (await this.fetch('healthz')).trim() === 'ok');
  }

  /** Starts a node that is expected to exit, and resolves with its exit code. */
  async run(options: StartOptions): Promise<unknown> {
    await this.spawn(options);
    return (await once(this.child!, 'close'))[0];
  }

  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const { child } = this;
    if (child?.exitCode !== null || child.signalCode !== null) return;
    child.kill(signal);
    await once(child, 'close');
  }

  async remove(): Promise<void> {
    await this.kill();
    rmSync(this.folder, { recursive: true });
  }

  connect(): Promise<RespClient> {
    return RespClient.connect({ host: HOST, port: this.port });
  }

  /** Calls `request` concurrently with the numbers from 0 to `count - 1`. */
  async forEachKey(
    count: number,
    request: (client: RespClient, i: number) => Promise<void>,
  ): Promise<void> {
    const client = await this.connect();
    let next = 0;
    const work = async () => {
      while (next < count) await request(client, next++);
    };
    await Promise.all(Array.from({ length: WINDOW }, work)).finally(() => {
      client.close();
    });
  }

  async metric(name: string): Promise<number> {
    const line = (await this.fetch('metrics'))
      .split('\n')
      .find((one) => one.startsWith(`${name} `));
    return Number(line?.slice(name.length));
  }

  /** Rejects if the node exits before the condition holds. */
  async until(condition: () => boolean | Promise<boolean>): Promise<void> {
    const deadline = performance.now() + TIMEOUT_MS;
    while (!(await condition())) {
      const hasExited = (this.child!.exitCode ?? this.child!.signalCode) !== null;
      if (hasExited || performance.now() > deadline)
        throw new Error(`${this.id} did not reach the expected state:\n${this.log}`);
      await new Promise((resolve) => setTimeout(resolve, this.pollMs));
    }
  }

  private fetch(path: string): Promise<string> {
    return fetch(`http://${HOST}:${this.metricsPort}/${path}`).then(
      (response) => response.text(),
      () => '',
    );
  }
}
