import type { Server } from 'node:http';
import { Redis } from 'ioredis';
import type { NodeStatus } from '../../src/node/node';
import type { RunningNode } from '../../src/server/running-node';
import { BOUNDS, InstrumentedStore } from '../../src/server/metrics/instrumented-store';
import { findHealthProblem } from '../../src/server/metrics/health';
import { startHttpServer } from '../../src/server/metrics/http-server';
import { freePort } from '../support/free-port';
import { MapKeyValues } from '../support/map-key-values';
import { LOOPBACK, RealNodes } from '../support/real-nodes';
import { arrive, untilEnd } from '../support/resp-servers';

const nodes = new RealNodes();
let node: RunningNode | undefined;
let watch: Server;
let port: number;

beforeAll(async () => {
  port = await freePort();
  watch = await startHttpServer(
    { host: LOOPBACK, port },
    {
      healthProblem: () => (node === undefined ? 'it has not started yet' : node.healthProblem()),
      metrics: () => node?.metrics(),
    },
  );
});

afterAll(async () => {
  watch.closeAllConnections();
  watch.close();
  await nodes.end();
});

async function get(path: string, method = 'GET'): Promise<[status: number, text: string]> {
  const response = await fetch(`http://${LOOPBACK}:${port}${path}`, { method });
  return [response.status, await response.text()];
}

test('a node is well once it takes part, and until then the reason is told', async () => {
  expect(await get('/healthz')).toEqual([503, 'it has not started yet\n']);
  expect((await get('/metrics'))[0]).toBe(503);
  node = await nodes.start(1);
  expect(await get('/healthz?from=test')).toEqual([200, 'ok\n']);
  expect(await get('/healthz', 'HEAD')).toEqual([200, '']);
  expect((await get('/'))[0]).toBe(404);
  expect((await get('/metrics', 'POST'))[0]).toBe(405);
});

test('what is no request ends the connection, and harms nobody', async () => {
  const socket = await arrive(port);
  socket.write('nonsense\r\n\r\n');
  expect(await untilEnd(socket)).toContain('400 Bad Request');
  expect((await get('/healthz'))[0]).toBe(200);
});

test('operations are counted, for Prometheus and for INFO', async () => {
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
  // Each line is a comment, or a name, perhaps with labels, and a number.
  expect(text).toMatch(/^(?:# (?:HELP|TYPE) .+\n|[a-z_]+(?:\{[^{}]+\})? [0-9.e+-]+\n)+$/);
  for (const line of [
    'ringsim_owners 1',
    'ringsim_keys 1',
    'ringsim_operations_total{operation="read",outcome="ok"} 1',
    'ringsim_operations_total{operation="read",outcome="missing"} 1',
    'ringsim_operation_seconds_bucket{operation="read",le="+Inf"} 2',
    'ringsim_operation_seconds_count{operation="put"} 1',
  ]) {
    expect(text.split('\n')).toContain(line);
  }
});

test('an operation is counted among those that took as long', async () => {
  const now = jest.spyOn(performance, 'now').mockReturnValue(0);
  const store = new InstrumentedStore(new MapKeyValues(), () => ({}));
  const done = new Promise((resolve) => {
    store.read('k', resolve);
  });
  now.mockReturnValue(30);
  await done;
  now.mockRestore();
  const { counts, seconds, outcomes } = store.measures.read;
  expect(counts).toEqual([...BOUNDS, Infinity].map((bound) => (bound === 0.05 ? 1 : 0)));
  expect([seconds, outcomes.missing]).toEqual([0.03, 1]);
});

const WELL: NodeStatus = {
  members: ['n1', 'n2', 'n3'],
  ring: { epoch: 1, owners: ['n1', 'n2', 'n3'], next: [] },
  store: {
    isRecovered: true,
    isRebuilding: false,
    expiring: 0,
    memory: { usedBytes: 0, maxBytes: undefined },
    droppedHints: 0,
    keys: 0,
    operations: 0,
  },
};

test.each<[string | undefined, Partial<NodeStatus>]>([
  [undefined, {}],
  [undefined, { members: ['n1', 'n2'] }],
  ['it sees 1 of the 3 owners of the ring', { members: ['n1'] }],
  ['it is no owner of the ring', { ring: { ...WELL.ring!, owners: ['n2', 'n3'] } }],
  ['it reads what it has stored', { store: { ...WELL.store!, isRecovered: false } }],
  [
    'it lacks what it has lost until the others have brought it',
    { store: { ...WELL.store!, isRebuilding: true } },
  ],
])('%s', (trouble, status) => {
  expect(findHealthProblem('n1', { ...WELL, ...status })).toBe(trouble);
});

test('a port that is taken is told of', async () => {
  const taken = startHttpServer(
    { host: LOOPBACK, port },
    { healthProblem: () => '', metrics: () => undefined },
  );
  await expect(taken).rejects.toThrow(`--watch ${LOOPBACK}:${port}`);
});
