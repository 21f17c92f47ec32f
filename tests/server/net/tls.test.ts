import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connectToPeer, createTlsServer } from '../../../src/server/net/tls';
import { RespClient } from '../../../src/server/client/resp-client';
import { CA, NODE_TLS } from '../../support/certificates';
import { openConnection, readUntilClose } from '../../support/resp-servers';

test('a TLS handshake that times out closes the connection', async () => {
  const server = createTlsServer(NODE_TLS, () => undefined, 1).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await readUntilClose(await openConnection(port))).toBe('');
  server.close();
});

test.each([
  ['localhost', 'localhost'],
  ['127.0.0.1', false],
])('peers and clients that connect to %s send the server name %s', async (host, expected) => {
  const names: unknown[] = [];
  const server = createTlsServer(NODE_TLS, (socket) => {
    names.push(socket.servername);
    socket.on('error', () => undefined).once('data', () => socket.write('+PONG\r\n'));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await readUntilClose(connectToPeer({ host, port }, NODE_TLS).end('PING'));
  (await RespClient.connect({ host, port }, { ca: CA })).close();
  server.close();
  expect(names).toEqual([expected, expected]);
});
