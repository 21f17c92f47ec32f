/** Runs the plan against real processes. */

import type { ChildProcess } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../../src/api/client';
import { IS_QUICK } from '../../report';
import { freePorts, listens, type Processes, until } from '../processes';
import { HOST } from '../systems';
import {
  DOWN_MS,
  KEYS,
  LIBRARY_CLIENTS,
  NODES,
  type Outcome,
  REDIS_CLIENTS,
  type Request,
  REQUESTS_PER_SECOND,
  WINDOW_MS,
} from './plan';
import { RedisClient } from './redis-client';

const WARM_UP_MS = IS_QUICK ? 200 : 3_000;
const VALUE = 'x'.repeat(10);

interface Client {
  readonly isLibrary: boolean;
  readonly send: (key: string, value?: string) => Promise<boolean>;
  readonly close: () => void;
}

export interface Measurement extends Outcome {
  /** How long each restarted process took to open its port. */
  readonly startupMs: readonly number[];
}

class Nodes {
  private readonly running: ChildProcess[] = [];

  constructor(
    private readonly processes: Processes,
    readonly ports: readonly number[],
    private readonly healthPorts: readonly number[],
  ) {}

  launch(node: number): void {
    this.running[node] = this.processes.start(process.execPath, [
      ...[join(__dirname, '../dist/ringsim.js'), 'serve', '--node-id', `node${node + 1}`],
      ...['--host', HOST, '--port', String(this.ports[node])],
      ...['--metrics-addr', `${HOST}:${this.healthPorts[node]}`],
      ...['--data-dir', this.processes.directory(`data ${node}`)],
      ...['--join', this.ports.map((port) => `${HOST}:${port}`).join(',')],
      ...['--bootstrap-expect', String(NODES)],
    ]);
  }

  async stop(node: number): Promise<void> {
    const exited = once(this.running[node]!, 'exit');
    if (!this.running[node]!.kill('SIGTERM'))
      throw new Error(`node${node + 1} had already exited.`);
    await exited;
  }

  isHealthy(node: number): Promise<void> {
    return until(`node${node + 1} to be healthy`, () =>
      fetch(`http://${HOST}:${this.healthPorts[node]}/healthz`, { method: 'HEAD' }).then(
        ({ ok }) => ok,
        () => false,
      ),
    );
  }
}

/** @param waits whether to wait for `/healthz` before the next node stops */
export async function measure(waits: boolean, processes: Processes): Promise<Measurement> {
  const ports = await freePorts(2 * NODES);
  const nodes = new Nodes(processes, ports.slice(0, NODES), ports.slice(NODES));
  for (const node of nodes.ports.keys()) nodes.launch(node);
  for (const node of nodes.ports.keys()) await nodes.isHealthy(node);
  const clients = await connectClients(nodes.ports);
  try {
    for (let key = 0; key < KEYS; key++)
      await until('a successful write', () => clients[0]!.send(`k${key}`, VALUE));
    const from = performance.now() + WARM_UP_MS;
    const [restart, ...requests] = await Promise.all([
      sleep(WARM_UP_MS).then(() => restartInTurn(nodes, waits)),
      ...clients.map((client) => openLoop(client, from)),
    ]);
    return { ...restart, requests: requests.flat() };
  } finally {
    for (const client of clients) client.close();
  }
}

async function restartInTurn(nodes: Nodes, waits: boolean): Promise<Omit<Measurement, 'requests'>> {
  const startedAt = performance.now();
  const startups: Promise<number>[] = [];
  let ms = 0;
  for (const [node, port] of nodes.ports.entries()) {
    await nodes.stop(node);
    await sleep(DOWN_MS);
    const launchedAt = performance.now();
    nodes.launch(node);
    ms = launchedAt - startedAt;
    startups.push(listens(port).then(() => performance.now() - launchedAt));
    if (waits) await nodes.isHealthy(node);
  }
  for (const node of nodes.ports.keys()) await nodes.isHealthy(node);
  if (performance.now() - startedAt > WINDOW_MS)
    throw new Error('The restart outlasted the load; run the benchmark on an idle machine.');
  return { ms, startupMs: await Promise.all(startups) };
}

async function connectClients(ports: readonly number[]): Promise<Client[]> {
  const clients: Client[] = [];
  for (let i = 0; i < LIBRARY_CLIENTS; i++) {
    const library = await connect(ports.map((port) => `${HOST}:${port}`));
    clients.push({
      isLibrary: true,
      send: (key, value) =>
        (value === undefined ? library.get(key) : library.put(key, value)).then(
          () => true,
          () => false,
        ),
      close: library.close.bind(library),
    });
  }
  for (let i = 0; i < REDIS_CLIENTS; i++) {
    const redis = new RedisClient(ports, i % NODES);
    clients.push({
      isLibrary: false,
      send: redis.send.bind(redis),
      close: redis.close.bind(redis),
    });
  }
  return clients;
}

/** Sends requests at random times, whatever the replies. Returns those that began in the window. */
async function openLoop({ isLibrary, send }: Client, from: number): Promise<Request[]> {
  const requests: Promise<Request>[] = [];
  const interval = () => (-1000 * Math.log(1 - Math.random())) / REQUESTS_PER_SECOND;
  for (let dueAt = performance.now(); dueAt < from + WINDOW_MS; dueAt += interval()) {
    await sleep(Math.max(0, dueAt - performance.now()));
    const sentAt = performance.now();
    const reply = send(`k${randomInt(KEYS)}`, randomInt(2) === 0 ? VALUE : undefined);
    if (dueAt >= from)
      requests.push(reply.then((isOk) => ({ isLibrary, isOk, ms: performance.now() - sentAt })));
  }
  return Promise.all(requests);
}
