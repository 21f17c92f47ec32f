import { setImmediate as nextTurn } from 'node:timers/promises';
import { MachineHost } from '../../../src/server/host/machine-host';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { guardsPerTest } from '../support/guards';

const a = tempDirectoryPerTest();
const guardOf = guardsPerTest();

/**
 * Runs a node that answers each of its own messages with another one, up to `count` in all. Returns
 * how many were delivered before the next turn of the event loop.
 */
async function exchangeWithSelf(count: number): Promise<number> {
  const ignore = () => undefined;
  const host = new MachineHost({
    guard: await guardOf(a.here.path),
    credentials: {},
    record: ignore,
    exited: ignore,
  });
  let delivered = 0;
  const nextTurnStarted = nextTurn();
  host.run(
    {
      queries: undefined,
      handle: ({ kind }) => {
        if (kind === 'ownMessage') delivered++;
        if (delivered < count) host.sendToSelf({ kind: 'ping' });
      },
    },
    undefined,
  );
  await nextTurnStarted;
  await host.close();
  return delivered;
}

test('a short exchange of a node with itself ends within one turn of the event loop', async () => {
  expect(await exchangeWithSelf(3)).toBe(3);
});

test('a long exchange of a node with itself does not block the event loop', async () => {
  expect(await exchangeWithSelf(1000)).toBeLessThan(20);
});

test('a timer reports how long the event loop has delayed it', async () => {
  const ignore = () => undefined;
  const guard = await guardOf(a.here.path);
  const host = new MachineHost({ guard, credentials: {}, record: ignore, exited: ignore });
  const clock = jest.spyOn(host, 'monotonicNow').mockReturnValue(1_000);
  const input = await new Promise((resolve) => {
    const handle = jest.fn(resolve).mockImplementationOnce(ignore);
    host.run({ queries: undefined, handle }, undefined);
    host.setTimer(1, { name: 'test', layer: 'store' });
    clock.mockReturnValue(1_081);
  });
  await host.close();
  expect(input).toMatchObject({ kind: 'timer', lagTicks: 80 });
});
