/** Who comes in to a node, and who does not. */

import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { Redis } from 'ioredis';
import { encodeFrame } from '../../../src/server/net/frames';
import { MAGIC_BYTES } from '../../../src/server/net/handshake';
import { readSettings } from '../../../src/server/config/settings';
import { PendingConnections } from '../../../src/server/net/pending-connections';
import { OF_NODE, OF_STRANGER } from '../../support/certificates';
import { MapKeyValues } from '../../support/map-key-values';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';
import { arrive, untilEnd, withServer } from '../../support/resp-servers';

const guarded = new RealNodes();
const open = new RealNodes();
const ACCESS = { password: 'of clients', secret: 'of nodes '.repeat(4), certificates: OF_NODE };

beforeAll(async () => {
  await guarded.start(1, ACCESS);
  await open.start(1);
});

afterAll(async () => {
  await guarded.end();
  await open.end();
});

async function ask(port: number, password?: string): Promise<string> {
  const client = new Redis({
    port,
    host: LOOPBACK,
    password,
    tls: { ca: OF_NODE.ca },
    maxRetriesPerRequest: 0,
  });
  client.on('error', () => undefined);
  try {
    return await client.set('k', 'v');
  } finally {
    client.disconnect();
  }
}

test('nodes and clients that prove who they are come in over TLS', async () => {
  const node = await guarded.start(2, ACCESS);
  expect(node.status().members).toContain('n2');
  for (const port of guarded.ports) expect(await ask(port, ACCESS.password)).toBe('OK');
  await expect(ask(guarded.ports[0]!)).rejects.toThrow('NOAUTH');
  await expect(ask(guarded.ports[0]!, 'another')).rejects.toThrow();
});

test.each([
  ['another secret', { ...ACCESS, secret: 'guessed' }, 'it has another secret'],
  ['no secret', { ...ACCESS, secret: undefined }, 'node3 has no secret'],
  [
    'a certificate of its own',
    { ...ACCESS, certificates: OF_STRANGER },
    'node3 has no certificate that the CA signed',
  ],
  [
    'another idea of the CA',
    { ...ACCESS, certificates: { ...OF_STRANGER, ca: OF_STRANGER.cert } },
    'its certificate is refused',
  ],
  [
    'other quorums',
    {
      ...ACCESS,
      settings: readSettings('c', Buffer.from('cluster: { replication: { w: 3 } }')),
    },
    'node3 has replication.w 3, and node1 has 2',
  ],
  ['the name of another', { ...ACCESS, id: 'node1' }, 'another node1 is running'],
])('a node with %s is refused, with the reason', async (_, access, reason) => {
  await expect(guarded.start(3, access)).rejects.toThrow(reason);
});

test('a node keeps the settings that its data depends on', async () => {
  const nodes = new RealNodes();
  await nodes.start(1);
  await nodes.stop();
  const settings = readSettings('c', Buffer.from('cluster: { replication: { n: 5, r: 3, w: 3 } }'));
  await expect(nodes.start(1, { settings })).rejects.toThrow(
    'its data has replication.n 3, and node1 has 5: this setting cannot change',
  );
  await nodes.start(1);
  await nodes.end();
});

test('a node does not join a cluster that cannot prove its secret', async () => {
  const start = open.start(3, { secret: ACCESS.secret });
  await expect(start).rejects.toThrow('it has no secret, and this node has one');
});

const HELLO = { number: 7, id: 'node7', host: LOOPBACK, port: 7, boot: 0 };
const greeting = (hello: object) =>
  Buffer.concat([MAGIC_BYTES, encodeFrame(Buffer.from(JSON.stringify(hello)))]);

test('whoever only pretends to know the secret learns nothing', async () => {
  const nodes = new RealNodes();
  await nodes.start(1, { secret: ACCESS.secret });
  const socket = await arrive(nodes.ports[0]!);
  const guess = encodeFrame(Buffer.from(JSON.stringify({ proof: '0'.repeat(64) })));
  socket.write(Buffer.concat([greeting({ ...HELLO, nonce: '0'.repeat(32) }), guess]));
  const told = await untilEnd(socket);
  expect(told).toContain('"refused":"it has another secret"');
  expect(told).not.toContain('peers');
  await nodes.end();
});

test('a node of an earlier version is answered, though it says less', async () => {
  const socket = await arrive(open.ports[0]!);
  socket.write(greeting(HELLO));
  const [answer] = (await once(socket, 'data')) as [Buffer];
  socket.destroy();
  const welcome = JSON.parse(answer.subarray(4).toString()) as object;
  expect(welcome).toMatchObject({ founder: 1, peers: [{ id: 'node1' }] });
});

test.each<[string, Buffer]>([
  ['a greeting that does not end', Buffer.concat([MAGIC_BYTES, Buffer.alloc(20_000, 1)])],
  ['no greeting', greeting({ number: 'seven' })],
  ['a node that nobody can reach', greeting({ ...HELLO, port: 99_999 })],
  ['a greeting of nobody', Buffer.concat([MAGIC_BYTES, encodeFrame(Buffer.from('null'))])],
  ['a web page', Buffer.from('POST / HTTP/1.1\r\nHost: localhost\r\n\r\nSET k v\r\n')],
])('%s ends the connection', async (_, bytes) => {
  const socket = await arrive(open.ports[0]!);
  socket.write(bytes);
  expect(await untilEnd(socket)).toBe('');
});

test('a client that gives no password is not waited for', async () => {
  const options = { password: 'of clients', timeoutMs: 50 };
  await withServer(
    new MapKeyValues(),
    async (port) => {
      const socket = await arrive(port);
      socket.write('PING\r\n');
      expect(await untilEnd(socket)).toBe('-NOAUTH Authentication required.\r\n');
    },
    options,
  );
});

test('of too many who say nothing the first has to go, and each after a while', async () => {
  const server = createServer().listen(0, LOOPBACK);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const come = async () => {
    const coming = once(server, 'connection');
    await arrive(port);
    const [socket] = (await coming) as [Socket];
    return socket;
  };
  const [known, first, second, third] = [await come(), await come(), await come(), await come()];
  const patient = new PendingConnections(2, 3_600_000);
  for (const socket of [known, first]) patient.add(socket);
  patient.release(known);
  for (const socket of [second, third]) patient.add(socket);
  expect([known, first, second, third].map(({ destroyed }) => destroyed)).toEqual([
    false,
    true,
    false,
    false,
  ]);
  patient.close();
  expect(third.destroyed).toBe(true);
  new PendingConnections(1, 1).add(known);
  await once(known, 'close');
  server.close();
});
