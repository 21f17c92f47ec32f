/** Authentication and admission of peers and clients. */

import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { Redis } from 'ioredis';
import { encodeFrame } from '../../../src/server/net/frames';
import { MAGIC_BYTES } from '../../../src/server/net/handshake';
import { readSettings } from '../../../src/server/config/settings';
import { PendingConnections } from '../../../src/server/net/pending-connections';
import { NODE_TLS, SERVER_ONLY_TLS, UNTRUSTED_TLS } from '../../support/certificates';
import { InMemoryStore } from '../../support/in-memory-store';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';
import { openConnection, readUntilClose, withServer } from '../../support/resp-servers';

const guarded = new RealNodes();
const open = new RealNodes();
const ACCESS = {
  password: 'client password',
  secret: 'a long enough cluster secret',
  certificates: NODE_TLS,
};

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
    tls: { ca: NODE_TLS.ca },
    maxRetriesPerRequest: 0,
  });
  client.on('error', () => undefined);
  try {
    return await client.set('k', 'v');
  } finally {
    client.disconnect();
  }
}

test('authenticated nodes and clients connect over TLS', async () => {
  const node = await guarded.start(2, ACCESS);
  expect(node.status().members).toContain('n2');
  for (const port of guarded.ports) expect(await ask(port, ACCESS.password)).toBe('OK');
  await expect(ask(guarded.ports[0]!)).rejects.toThrow('NOAUTH');
  await expect(ask(guarded.ports[0]!, 'another')).rejects.toThrow();
});

test.each([
  ['a different secret', { ...ACCESS, secret: 'guessed' }, 'the cluster secrets do not match'],
  ['no secret', { ...ACCESS, secret: undefined }, 'node3 has no cluster secret'],
  [
    'a self-signed certificate',
    { ...ACCESS, certificates: UNTRUSTED_TLS },
    'the certificate of node3 was rejected: it is not signed by the CA',
  ],
  [
    'a different CA',
    { ...ACCESS, certificates: { ...UNTRUSTED_TLS, ca: UNTRUSTED_TLS.cert } },
    "the peer's certificate was rejected",
  ],
  [
    'different quorums',
    {
      ...ACCESS,
      settings: readSettings('c', Buffer.from('cluster: { replication: { w: 3 } }')),
    },
    'node3 has replication.w 3, and node1 has 2',
  ],
  ['a duplicate ID', { ...ACCESS, id: 'node1' }, 'another node1 is running'],
])('a node with %s is rejected with the reason', async (_, access, reason) => {
  await expect(guarded.start(3, access)).rejects.toThrow(reason);
});

test('a certificate that the CA signed for servers only is rejected with that reason', async () => {
  const nodes = new RealNodes();
  await nodes.start(1, { certificates: SERVER_ONLY_TLS });
  await expect(nodes.start(2, { certificates: SERVER_ONLY_TLS })).rejects.toThrow(
    'the certificate of node2 was rejected: its key usage does not allow clientAuth',
  );
  await nodes.end();
});

test('a node rejects a change to a permanent setting', async () => {
  const nodes = new RealNodes();
  await nodes.start(1);
  await nodes.stop();
  const settings = readSettings('c', Buffer.from('cluster: { replication: { n: 5, r: 3, w: 3 } }'));
  await expect(nodes.start(1, { settings })).rejects.toThrow(
    'the data directory has replication.n 3, and node1 has 5: this setting cannot change',
  );
  const plain = readSettings('c', Buffer.from('cluster: { replication: { atomic: false } }'));
  await expect(nodes.start(1, { settings: plain })).rejects.toThrow(
    'the data directory has replication.atomic on, and node1 has it off',
  );
  await nodes.start(1);
  await nodes.end();
});

test('a node does not join a cluster that cannot prove its secret', async () => {
  const start = open.start(3, { secret: ACCESS.secret });
  await expect(start).rejects.toThrow('this node has a cluster secret, but the peer has none');
});

const HELLO = { number: 7, id: 'node7', host: LOOPBACK, port: 7, boot: 0 };
const greeting = (hello: object) =>
  Buffer.concat([MAGIC_BYTES, encodeFrame(Buffer.from(JSON.stringify(hello)))]);

test('a peer with an invalid proof of the secret receives no cluster information', async () => {
  const nodes = new RealNodes();
  await nodes.start(1, { secret: ACCESS.secret });
  const socket = await openConnection(nodes.ports[0]!);
  const guess = encodeFrame(Buffer.from(JSON.stringify({ proof: '0'.repeat(64) })));
  socket.write(Buffer.concat([greeting({ ...HELLO, nonce: '0'.repeat(32) }), guess]));
  const reply = await readUntilClose(socket);
  expect(reply).toContain('"refused":"the cluster secrets do not match"');
  expect(reply).not.toContain('peers');
  await nodes.end();
});

test('a hello without a greeting is refused as that of an old release', async () => {
  const socket = await openConnection(open.ports[0]!);
  socket.write(greeting(HELLO));
  expect(await readUntilClose(socket)).toContain('"refused":"node7 runs a release before 0.13;');
});

test.each<[string, Buffer]>([
  ['an oversized handshake', Buffer.concat([MAGIC_BYTES, Buffer.alloc(20_000, 1)])],
  ['a malformed handshake', greeting({ number: 'seven' })],
  ['a handshake with an invalid greeting', greeting({ ...HELLO, greeting: { sender: HELLO } })],
  ['a null handshake', Buffer.concat([MAGIC_BYTES, encodeFrame(Buffer.from('null'))])],
  ['an HTTP request', Buffer.from('POST / HTTP/1.1\r\nHost: localhost\r\n\r\nSET k v\r\n')],
])('%s closes the connection', async (_, bytes) => {
  const socket = await openConnection(open.ports[0]!);
  socket.write(bytes);
  expect(await readUntilClose(socket)).toBe('');
});

test('a client that does not authenticate times out', async () => {
  const options = { password: ACCESS.password, timeoutMs: 50 };
  await withServer(
    new InMemoryStore(),
    async (port) => {
      const socket = await openConnection(port);
      socket.write('PING\r\n');
      expect(await readUntilClose(socket)).toBe('-NOAUTH Authentication required.\r\n');
    },
    options,
  );
});

test('pending connections time out, and the oldest is closed at the limit', async () => {
  const server = createServer().listen(0, LOOPBACK);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const accept = async () => {
    const accepted = once(server, 'connection');
    await openConnection(port);
    const [socket] = (await accepted) as [Socket];
    return socket;
  };
  const known = await accept();
  const first = await accept();
  const second = await accept();
  const third = await accept();
  const pending = new PendingConnections(2, 3_600_000);
  for (const socket of [known, first]) pending.add(socket);
  pending.release(known);
  for (const socket of [second, third]) pending.add(socket);
  expect([known, first, second, third].map(({ destroyed }) => destroyed)).toEqual([
    false,
    true,
    false,
    false,
  ]);
  pending.close();
  expect(third.destroyed).toBe(true);
  const impatient = new PendingConnections(1, 1);
  impatient.add(known);
  impatient.startTimeout(known);
  await once(known, 'close');
  server.close();
});
