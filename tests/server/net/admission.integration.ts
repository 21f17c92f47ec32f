/** Which connections a listener keeps: silent ones, and those of operators at the client limit. */

import { once } from 'node:events';
import { RingClient } from '../../../src/cli/commands/owners/ring-client';
import { connectResp } from '../../../src/server/client/load-connection';
import { RespClient } from '../../../src/server/client/resp-client';
import { NodeListener } from '../../../src/server/net/listener';
import { CA, NODE_TLS } from '../../support/certificates';
import { freePort } from '../../support/free-port';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';
import { exchange, openConnection, readUntilClose } from '../../support/resp-servers';

jest.mock('../../../src/server/net/connection-limit', () => ({ maxClientConnections: () => 1 }));

afterEach(() => jest.useRealTimers());

test.each([
  { hasPassword: false, sent: '', pendingMax: 2, reply: 'client' },
  { hasPassword: false, sent: '', pendingMax: 1, reply: '' },
  { hasPassword: false, sent: '\0ring', pendingMax: 2, reply: '' },
  { hasPassword: true, sent: '', pendingMax: 2, reply: '' },
])('a connection that is idle for an hour: %j', async ({ sent, reply, ...options }) => {
  const listener = new NodeListener({
    ...options,
    certificates: undefined,
    onPeer: (socket) => socket.destroy(),
    onClient: (socket, onAccepted) => {
      onAccepted();
      socket.resume().end('client');
    },
  });
  const port = await freePort();
  await listener.open({ host: LOOPBACK, port });
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] });
  const idle = await openConnection(port);
  idle.write(sent);
  // The listener has seen the idle connection by the time it has served a later one.
  await exchange(port, 'P');
  jest.advanceTimersByTime(3_600_000);
  if (reply !== '') idle.write('P');
  expect(await readUntilClose(idle)).toBe(reply);
  if (!idle.closed) await once(idle, 'close');
  await listener.close();
});

test.each([
  ['no credentials', {}, {}],
  ['a password and TLS', { password: 'p', certificates: NODE_TLS }, { password: 'p', ca: CA }],
])('a node with %s admits eight operators beyond its client limit', async (_, options, access) => {
  const nodes = new RealNodes();
  await nodes.start(1, options);
  const node = { host: LOOPBACK, port: nodes.ports[0]! };
  try {
    await connectResp(node, access);
    await expect(connectResp(node, access)).rejects.toThrow('max number of clients');
    const ring = await RingClient.connect(node, access);
    expect(await ring.status()).toMatchObject({ owners: ['node1'] });
    for (let i = 1; i < 8; i++) await RespClient.connect(node, access);
    await expect(RespClient.connect(node, access)).rejects.toThrow('max number of clients');
  } finally {
    await nodes.end();
  }
});
