import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connectToPeer, createTlsServer, perRenewal } from '../../../src/server/net/tls';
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

test('a renewal whose result could not be created is tried again', () => {
  const certificates = { ...NODE_TLS };
  const create = jest.fn(() => 'old');
  const current = perRenewal(certificates, create);
  certificates.cert = Buffer.from(NODE_TLS.cert);
  create.mockReturnValue('new').mockImplementationOnce(() => {
    throw new Error('out of memory');
  });
  expect(current).toThrow('out of memory');
  expect(current()).toBe('new');
});
