/** The listener tells peers from clients however TCP splits their first bytes. */

import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { NodeListener } from '../../../src/server/net/listener';
import { freePort } from '../../support/free-port';
import { openConnection, readUntilClose } from '../../support/resp-servers';
import { chunkSizes, inChunks } from '../../support/split-bytes';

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
  expect(await echo(chunks)).toBe(expected);
});

test('any prefix of the magic bytes, split at random', () =>
  fc.assert(
    fc.property(fc.constantFrom(0, 1, 4, 7, 8, 8, 8), chunkSizes, async (length, sizes) => {
      const text = `${'\0ringsim'.slice(0, length)}hello`;
      expect(await echo(inChunks(Buffer.from(text), sizes))).toBe(
        length === 8 ? 'peer hello' : `client ${text}`,
      );
    }),
    { numRuns: 20 },
  ));

async function echo(chunks: readonly (string | Buffer)[]): Promise<string> {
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
  return received;
}
