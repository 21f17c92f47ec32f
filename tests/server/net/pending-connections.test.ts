import { once } from 'node:events';
import { Socket } from 'node:net';
import { PendingConnections } from '../../../src/server/net/pending-connections';

test('reset connections, which have no address, leave no socket or timer behind', async () => {
  jest.useFakeTimers({ doNotFake: ['nextTick'] });
  const pending = new PendingConnections(10, 60_000);
  const sockets = [new Socket(), new Socket(), new Socket()];
  for (const socket of sockets) {
    pending.add(socket);
    pending.startTimeout(socket);
  }
  pending.close();
  await once(sockets[2]!, 'close');
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, true, true]);
  expect(jest.getTimerCount()).toBe(0);
});
