/**
 * Bootstrap and startup checks over real sockets and files. The simulator tests cover the decisions
 * in depth.
 */

import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RespClient } from '../../src/server/client/resp-client';
import { RunningNode, type ServeOptions } from '../../src/server/running-node';
import { readSettings } from '../../src/server/config/settings';
import { freePort } from '../support/free-port';
import { until } from '../support/node-client';
import { LOOPBACK as host } from '../support/real-nodes';

const IDS = ['eu-1', 'kv-0', 'us-1'];
const root = mkdtempSync(join(tmpdir(), 'ringsim-incidents-'));
const settings = readSettings(
  'c',
  Buffer.from('cluster: { replication: { timeout: 2s, offerRetry: 200ms } }'),
);
const nodes: RunningNode[] = [];
let ports: number[];

function serve(i: number, options: Partial<ServeOptions> = {}): RunningNode {
  const ignore = () => undefined;
  return new RunningNode({
    id: IDS[i]!,
    directory: join(root, IDS[i]!),
    host,
    port: ports[i]!,
    join: ports.map((port) => ({ host, port })),
    bootstrapExpect: 3,
    secret: 'the secret of this cluster',
    settings,
    log: ignore,
    onPeerFailure: ignore,
    onExit: ignore,
    ...options,
  });
}

async function start(...indexes: number[]): Promise<void> {
  for (const i of indexes) nodes[i] = serve(i);
  await until(() => nodes.every((node) => node.healthProblem() === undefined));
}

async function command(i: number, ...args: string[]): Promise<string> {
  const client = await RespClient.connect({ host, port: ports[i]! });
  const { bytes } = await client.send(...args);
  client.close();
  return String(bytes);
}

async function choosePorts(): Promise<void> {
  ports = [await freePort(), await freePort(), await freePort()];
}

const stopAll = () => Promise.all(nodes.map((node) => node.stop()));

beforeAll(choosePorts);

afterAll(async () => {
  await stopAll();
  rmSync(root, { recursive: true });
});

test('a node that joins only empty nodes suggests --bootstrap-expect', async () => {
  const node = serve(0, { bootstrapExpect: undefined });
  await until(() => node.healthProblem()!.includes('--join'));
  expect(node.healthProblem()).toContain('start every node with --bootstrap-expect');
  await node.stop();
});

test('nodes named after hosts form one cluster', async () => {
  await start(2, 0, 1);
  expect(await command(0, 'SET', 'k', 'v', 'EX', '600')).toBe('OK');
  expect(await command(2, 'GET', 'k')).toBe('v');
  expect(await command(2, 'INFO', 'keyspace')).toContain('keys=1,expires=1');
});

test('the cluster re-forms on new ports', async () => {
  await stopAll();
  await choosePorts();
  await start(0, 1, 2);
  expect(await command(1, 'GET', 'k')).toBe('v');
});

test('a backup is rejected beside the original, and rebuilt in its place', async () => {
  const live = join(root, 'us-1');
  const backup = join(root, 'backup');
  await nodes[2]!.stop();
  cpSync(live, backup, { recursive: true });
  await start(2);
  await expect(serve(2, { directory: backup, port: await freePort() }).started).rejects.toThrow(
    'another us-1 is running',
  );

  await nodes[2]!.stop();
  rmSync(live, { recursive: true });
  cpSync(backup, live, { recursive: true });
  await start(2);
  expect(existsSync(join(live, 'set-aside-1', 'log'))).toBe(true);
  expect(nodes[2]!.status().store!.keys).toBe(1);
});

test('a backup nested in the data directory is not mistaken for an empty node', async () => {
  cpSync(join(root, 'backup'), join(root, 'nested', 'copy'), { recursive: true });
  await expect(serve(2, { directory: join(root, 'nested') }).started).rejects.toThrow(
    'its subdirectory copy contains the data of us-1',
  );
});
