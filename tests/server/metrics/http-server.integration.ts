/** The /healthz and /metrics endpoints. */

import type { Server } from 'node:http';
import { Redis } from 'ioredis';
import type { NodeStatus } from '../../../src/node/node';
import type { RunningNode } from '../../../src/server/running-node';
import { findHealthProblem } from '../../../src/node/cluster/health';
import { startHttpServer } from '../../../src/server/metrics/http-server';
import { Metrics } from '../../../src/server/metrics/metrics';
import { freePort } from '../../support/free-port';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';
import { openConnection, readUntilClose } from '../../support/resp-servers';

const nodes = new RealNodes();
let node: RunningNode | undefined;
let server: Server;
let port: number;
let warning: string | undefined;

beforeAll(async () => {
  port = await freePort();
  server = await startHttpServer(
    { host: LOOPBACK, port },
    {
      healthProblem: () => (node === undefined ? 'starting' : node.healthProblem()),
      healthWarning: () => warning,
      metrics: () => node?.metrics(),
    },
  );
});

afterAll(async () => {
  server.closeAllConnections();
  server.close();
  await nodes.end();
});

async function get(path: string, method = 'GET'): Promise<[status: number, text: string]> {
  const response = await fetch(`http://${LOOPBACK}:${port}${path}`, { method });
  return [response.status, await response.text()];
}

test('/healthz returns 503 with the reason until the node is healthy', async () => {
  expect(await get('/healthz')).toEqual([503, 'starting\n']);
  expect(await get('/metrics')).toEqual([503, 'the node has not started yet\n']);
  node = await nodes.start(1, { createMetrics: () => new Metrics() });
  expect(await get('/healthz?from=test')).toEqual([200, 'ok\n']);
  warning = 'keys are at risk';
  expect(await get('/healthz')).toEqual([200, 'ok\nwarning: keys are at risk\n']);
  warning = undefined;
  expect(await get('/healthz', 'HEAD')).toEqual([200, '']);
  expect(await get('/')).toEqual([404, 'not found; use /healthz, /may-stop or /metrics\n']);
  expect((await get('/metrics', 'POST'))[0]).toBe(405);
});

test('a malformed request closes only its own connection', async () => {
  const socket = await openConnection(port);
  socket.write('nonsense\r\n\r\n');
  expect(await readUntilClose(socket)).toContain('400 Bad Request');
  expect((await get('/healthz'))[0]).toBe(200);
});

test('operations are counted in /metrics and in INFO', async () => {
  const client = new Redis(nodes.ports[0]!, LOOPBACK);
  await client.set('k', 'v');
  await client.get('k');
  await client.get('nothing');
  const info = await client.info();
  client.disconnect();
  expect(info).toMatch(/^put_ok:1\r\n/m);
  expect(info).toMatch(/^read_missing:1\r\n/m);
  expect(info).toMatch(/^owners:node1\r\n/m);
  const [, text] = await get('/metrics');
  // Each line is a comment, a sample or the empty line between two metrics.
  const format = /^(# (HELP|TYPE) .+|[a-z_]+(\{[^{}]+\})? [0-9.e+-]+|)$/;
  expect(text.split('\n').filter((line) => !format.test(line))).toEqual([]);
  expect(text).toMatch(/\n$/);
  for (const line of [
    'ringsim_owners 1',
    'ringsim_keys 1',
    'ringsim_operations_total{operation="read",outcome="ok"} 1',
    'ringsim_operations_total{operation="read",outcome="missing"} 1',
    'ringsim_operation_seconds_bucket{le="+Inf",operation="read"} 2',
    'ringsim_operation_seconds_count{operation="put"} 1',
  ]) {
    expect(text.split('\n')).toContain(line);
  }
});

const HEALTHY: NodeStatus = {
  members: ['n1', 'n2', 'n3'],
  ring: { epoch: 1, owners: ['n1', 'n2', 'n3'], next: [] },
  store: {
    isRecovered: true,
    isRebuilding: false,
    expiring: 0,
    memory: { usedBytes: 0, maxBytes: undefined },
    tombstones: 0,
    tombstoneBytes: 0,
    droppedHints: 0,
    keys: 0,
    operations: 0,
  },
};

test.each<[string | undefined, Partial<NodeStatus>]>([
  [undefined, {}],
  [undefined, { members: ['n1', 'n2'] }],
  ['only 1 of 3 ring members are reachable', { members: ['n1'] }],
  ['not a ring owner', { ring: { ...HEALTHY.ring!, owners: ['n2', 'n3'] } }],
  ['replaying the WAL', { store: { ...HEALTHY.store!, isRecovered: false } }],
  [
    'rebuilding lost data from other replicas',
    { store: { ...HEALTHY.store!, isRebuilding: true } },
  ],
])('health problem: %s', (problem, status) => {
  expect(findHealthProblem('n1', { ...HEALTHY, ...status })).toBe(problem);
});

test('an address in use is reported with the flag name', async () => {
  const taken = startHttpServer(
    { host: LOOPBACK, port },
    { healthProblem: () => '', metrics: () => undefined },
  );
  await expect(taken).rejects.toThrow(`--metrics-addr ${LOOPBACK}:${port}`);
});

test('a failure to collect the metrics fails only that request', async () => {
  jest.spyOn(node!, 'metrics').mockRejectedValueOnce(new Error('EIO'));
  expect(await get('/metrics')).toEqual([500, 'Error: EIO\n']);
});
