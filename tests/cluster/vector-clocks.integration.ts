/** Siblings in a cluster of real processes, through every client interface. */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Client as GrpcClient, credentials, type MethodDefinition, status } from '@grpc/grpc-js';
import { KvSession } from '../../src/cli/commands/kv/kv-session';
import { type Client, connect } from '../../src/api/client';
import { PROTO_FILE } from '../../src/inputs/bundled-proto';
import { loadDefinitions } from '../../src/server/grpc/messages';
import { TempDirectory } from '../support/cli-program';
import { stopClusters, startCluster } from '../support/cluster-command';
import { freePorts } from '../support/free-port';
import { call } from '../support/node-client';
import { LOOPBACK, RealNodes } from '../support/real-nodes';
import { runCli } from '../support/run-cli';

const here = new TempDirectory();
const CONFIG = 'cluster: { replication: { clock: vector, maxSiblings: 3 } }';
let port: number;
let cluster: ReturnType<typeof startCluster>;
let client: Client;

async function start(...flags: string[]): Promise<void> {
  cluster = startCluster(here, 3, port, ...flags, '--config', here.write('c.yaml', CONFIG));
  await cluster.printed(/^To connect: /);
  client = await connect(`${LOOPBACK}:${port}`);
}

async function stop(): Promise<void> {
  client.close();
  cluster.program.kill('SIGTERM');
  await once(cluster.program, 'exit');
}

/** Writes values that have not seen each other. */
async function conflict(key: string, ...values: string[]): Promise<void> {
  const { context } = await client.getSiblings(key);
  for (const value of values) await client.put(key, value, { context });
}

async function valuesOf(key: string): Promise<string[]> {
  return (await client.getSiblings(key)).values;
}

function grpc(service: string, method: string, request: object): Promise<{ context: string }> {
  type Methods = Record<string, MethodDefinition<object, { context: string }>>;
  const methods = loadDefinitions([PROTO_FILE])[`ringsim.${service}`] as unknown as Methods;
  const { path, requestSerialize, responseDeserialize } = methods[method]!;
  const connection = new GrpcClient(`${LOOPBACK}:${port + 100}`, credentials.createInsecure());
  return new Promise((resolve, reject) => {
    connection.makeUnaryRequest(
      path,
      requestSerialize,
      responseDeserialize,
      request,
      (error, reply) => {
        connection.close();
        if (error === null) resolve(reply!);
        else reject(error);
      },
    );
  });
}

beforeAll(async () => {
  port = 1 + (await freePorts(4, 100));
  await start('--grpc', '--proxy');
});

afterAll(async () => {
  client.close();
  await stopClusters();
  here.remove();
});

test('the library replaces exactly the values of a context', async () => {
  await conflict('a', 'x', 'y');
  const { values, context } = await client.getSiblings('a');
  expect(values).toEqual(['y', 'x']);
  await conflict('a', 'merged');
  await client.delete('a', { context });
  expect(await valuesOf('a')).toEqual(['merged']);
  await expect(client.put('b', '', { context })).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
  });
  await expect(conflict('b', '1', '2', '3', '4')).rejects.toMatchObject({
    code: 'TOO_MANY_SIBLINGS',
    mayBeApplied: false,
  });
});

test('clients that merge siblings lose no concurrent update', async () => {
  const itemsOf = (values: string[]) => new Set(values.flatMap((value) => value.split(' ')));
  const append = async (name: string) => {
    for (let i = 0; i < 15; i++) {
      const { values, context } = await client.getSiblings('set');
      await client.put('set', [...itemsOf(values), name + String(i)].join(' '), { context });
    }
  };
  await Promise.all(['a', 'b', 'c'].map(append));
  expect(itemsOf(await valuesOf('set')).size).toBe(45);
});

test.each([
  ['a node', 0],
  ['the proxy', -1],
])('Redis commands work through %s', async (key, offset) => {
  const redis = (name: string, ...args: string[]) => call(port + offset, name, key, ...args);
  const [context] = (await redis('GETSIBLINGS')) as [string];
  for (const value of ['x', 'y', 'z']) await redis('SET', value, 'CONTEXT', context);
  await expect(redis('SET', 'w', 'CONTEXT', context)).rejects.toThrow(/^ERR .*too many siblings/);
  await expect(redis('SET', 'w', 'CONTEXT', 'junk')).rejects.toThrow('must be the unchanged');
  expect(await redis('GETSIBLINGS')).toEqual([expect.any(String), 'z', 'y', 'x']);
  expect(await redis('GET')).toBe('z');
  await redis('SET', 'plain');
  expect(await valuesOf(key)).toEqual(['plain']);
});

test('gRPC returns siblings, and applies a retried write once', async () => {
  const key = 'grpc';
  const { context } = await grpc('KVStore', 'Get', { key });
  for (const id of [1, 2, 1])
    await grpc('KVStore', 'Put', { key, value: `v${id}`, context, request_id: id });
  const found = await grpc('KVStore', 'Get', { key });
  expect(found).toMatchObject({ value: 'v2', siblings: [{ value: 'v2' }, { value: 'v1' }] });
  await grpc('KVStore', 'Put', { key, value: 'unseen', context });
  await grpc('KVStore', 'Delete', { key, context: found.context });
  expect(await valuesOf(key)).toEqual(['unseen']);
  await expect(grpc('KVStore', 'Put', { key: 'other', context })).rejects.toMatchObject({
    code: status.INVALID_ARGUMENT,
  });
});

test('kv shows and resolves siblings', async () => {
  await conflict('kv', 'x', 'y');
  const session = await KvSession.connect({ host: LOOPBACK, port });
  const texts = [];
  for (const line of ['resolve kv z', 'siblings kv', 'resolve kv x y', 'siblings kv'])
    texts.push((await session.execute(line))!.text);
  session.close();
  expect(texts).toEqual([
    '  ERROR: run "siblings kv" first',
    '  VALUE: y\n  VALUE: x',
    '  OK',
    '  VALUE: x y',
  ]);
});

test('dumps and restarts keep siblings, and the mode cannot change', async () => {
  const line = '{"key":"kept","value":"y","siblings":[{"value":"x"}]}';
  await conflict('kept', 'x', 'y');
  await runCli(here, 'dump', `--port=${port}`, '--out=live.jsonl');
  expect(readFileSync(here.at('live.jsonl'), 'utf8')).toContain(line);
  const restore = (...flags: string[]) =>
    runCli(here, 'restore', 'live.jsonl', `--port=${port}`, ...flags);
  // An interrupted restore can leave only the oldest sibling.
  await client.put('kept', 'x');
  expect(await restore()).toMatchObject({ code: 0 });
  await client.put('kept', 'overwritten');
  expect(await restore()).toMatchObject({ code: 1 });
  expect(await restore('--overwrite')).toMatchObject({ code: 0 });
  await stop();
  const dumps = [];
  for (const node of ['1', '2']) {
    await runCli(here, 'dump', `--data-dir=data/${node}`, '--out=node.jsonl');
    dumps.push(readFileSync(here.at('node.jsonl'), 'utf8'));
  }
  expect(dumps.join()).toContain(line);
  const changed = await runCli(
    here,
    'serve',
    '--node-id=node1',
    `--port=${port}`,
    '--data-dir=data/1',
  );
  expect(changed.stderr).toContain('the data directory has replication.clock vector');
  await start();
  expect(await valuesOf('kept')).toEqual(['y', 'x']);
});

test('a last-write-wins cluster rejects contexts', async () => {
  const { context } = await client.getSiblings('k');
  const nodes = new RealNodes();
  await nodes.start(1);
  const other = await connect(`${LOOPBACK}:${nodes.ports[0]}`);
  try {
    await expect(other.getSiblings('k')).rejects.toThrow('no vector clocks');
    await expect(other.put('k', 'v', { context })).rejects.toThrow('no vector clocks');
  } finally {
    other.close();
    await nodes.end();
  }
});
