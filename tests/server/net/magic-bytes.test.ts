/** The listener tells peers from clients however TCP splits their first bytes. */

import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { NodeListener } from '../../../src/server/net/listener';
import { freePort } from '../../support/free-port';
import { openConnection, readUntilClose } from '../../support/resp-servers';

const echoAs = (label: string) => (socket: Socket) => {
  socket.write(label);
  socket.on('data', (chunk) => socket.write(chunk)).on('end', () => socket.end());
};

test.each([
  [['\0ringsimhello'], 'peer hello'],
  [['\0', 'ring', 'simhe', 'llo'], 'peer hello'],
  [['\0ringsi', 'm', 'hello'], 'peer hello'],
  [['\0ring', 'x'], 'client \0ringx'],
  [['P'], 'client P'],
  [['\0ring'], ''],
  [[], ''],
])('%j', async (chunks, expected) => {
  const listener = new NodeListener({
    certificates: undefined,
    hasPassword: false,
    pendingMax: 1,
    onPeer: echoAs('peer '),
    onClient: echoAs('client '),
  });
  const port = await freePort();
  await listener.open({ host: '127.0.0.1', port });
  const socket = (await openConnection(port)).setNoDelay();
  for (const chunk of chunks) {
    socket.write(chunk);
    // A full turn of the event loop lies between these two, in which the listener reads the chunk.
    await nextTurn();
    await nextTurn();
  }
  const received = await readUntilClose(socket.end());
  await listener.close();
  expect(received).toBe(expected);
});
