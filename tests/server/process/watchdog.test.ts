import threads from 'node:worker_threads';
import { killIfStuck } from '../../../src/server/process/watchdog';

afterEach(() => jest.restoreAllMocks());

// `watchdog.slow.ts` tests the watchdog of a real server.
test("a command that runs in a test's process starts no watchdog there", () => {
  const created = jest.spyOn(threads, 'Worker').mockImplementation(() => {
    throw new Error('started a watchdog');
  });
  killIfStuck(15_000, 'stuck');
  expect(created).not.toHaveBeenCalled();
});
