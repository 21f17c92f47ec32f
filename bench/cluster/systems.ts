/** The systems under comparison. Each runs as several processes on this machine. */

import { join } from 'node:path';
import { RespClient } from '../../src/server/client/resp-client';
import { freePorts, isInstalled, listens, type Processes, until } from './processes';

export type AtomicWrite = 'cas' | 'incr' | 'delifeq' | 'script';

export interface System {
  readonly name: string;
  readonly protocol: 'resp' | 'resp-wait' | 'etcd';
  /** The writes that are not measured for the system. */
  readonly lacks?: readonly AtomicWrite[];
  readonly needs?: { readonly program: string; readonly debianPackage: string };
  /** Resolves to the client ports. */
  start(processes: Processes): Promise<number[]>;
}

export interface Cluster {
  readonly system: System;
  readonly ports: readonly number[];
  readonly processes: Processes;
}

export const HOST = '127.0.0.1';
const NODES = [0, 1, 2];

export function isAvailable({ needs }: System): boolean {
  if (needs === undefined || isInstalled(needs.program)) return true;
  console.error(`Skipping ${needs.program}. To include it: apt-get install ${needs.debianPackage}`);
  return false;
}

export async function startRingsim(
  processes: Processes,
  isRecording = false,
  build = join(__dirname, '..'),
): Promise<number[]> {
  const ports = await freePorts(NODES.length);
  const program = join(build, 'dist/ringsim.js');
  for (const node of NODES) {
    const port = ports[node]!;
    const join = node === 0 ? [] : ['--join', `${HOST}:${ports[0]}`];
    const of = ['--node-id', `node${node + 1}`, '--host', HOST, '--port', String(port)];
    const data = ['--data-dir', processes.directory(`data ${node}`)];
    const record = isRecording ? ['--record', processes.directory(`recordings ${node}`)] : [];
    processes.start(process.execPath, [program, 'serve', ...of, ...data, ...record, ...join]);
    await listens(port);
  }
  const client = await RespClient.connect({ host: HOST, port: ports[0]! });
  const isWhole = async () =>
    /^owners:\S+ \S+ \S+\r?$/m.test(String((await client.send('INFO')).bytes));
  await until('three ring owners', isWhole).finally(() => {
    client.close();
  });
  return ports;
}

async function startEtcd(processes: Processes): Promise<number[]> {
  const clients = await freePorts(2 * NODES.length);
  const peers = clients.splice(NODES.length);
  const url = (port: number | undefined) => `http://${HOST}:${port}`;
  const cluster = NODES.map((node) => `node${node}=${url(peers[node])}`).join(',');
  for (const node of NODES) {
    const listening = ['--listen-client-urls', '--advertise-client-urls'];
    const peering = ['--listen-peer-urls', '--initial-advertise-peer-urls'];
    processes.start('etcd', [
      ...['--name', `node${node}`, '--data-dir', processes.directory(`data ${node}`)],
      ...listening.flatMap((flag) => [flag, url(clients[node])]),
      ...peering.flatMap((flag) => [flag, url(peers[node])]),
      ...['--initial-cluster', cluster, '--log-level', 'error'],
    ]);
  }
  for (const port of clients) await listens(port);
  return clients;
}

async function startRedis(processes: Processes): Promise<number[]> {
  const [main, replica] = await freePorts(2);
  const flags = ['--bind', HOST, '--save', '', '--appendonly', 'yes', '--appendfsync', 'always'];
  processes.start('redis-server', ['--port', String(main), ...flags]);
  await listens(main!);
  const follows = ['--replicaof', `${HOST} ${main}`];
  processes.start('redis-server', ['--port', String(replica), ...flags, ...follows]);
  return [main!];
}

const RINGSIM: System = {
  name: 'ringsim',
  protocol: 'resp',
  start: (processes) => startRingsim(processes),
};

/** ringsim and another build of it. */
export function withBase(build: string): readonly System[] {
  const start: System['start'] = (processes) => startRingsim(processes, false, build);
  return [RINGSIM, { name: 'base', protocol: 'resp', start }];
}

/** The main comparison comes first, so that its two systems run back to back in every round. */
export const WITH_PEERS: readonly System[] = [
  RINGSIM,
  {
    name: 'etcd',
    protocol: 'etcd',
    lacks: ['incr', 'delifeq', 'script'],
    needs: { program: 'etcd', debianPackage: 'etcd-server' },
    start: startEtcd,
  },
  {
    name: 'ringsim, recording',
    protocol: 'resp',
    start: (processes) => startRingsim(processes, true),
  },
  {
    name: 'Redis',
    protocol: 'resp-wait',
    lacks: ['cas', 'delifeq'],
    needs: { program: 'redis-server', debianPackage: 'redis-server' },
    start: startRedis,
  },
];
