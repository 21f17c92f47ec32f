import { interceptNextSignal } from '../../src/os/exit-hooks';
import { DUPLICATE_SIGNAL_MS } from '../../src/os/stop-signals';

afterEach(() => jest.restoreAllMocks());

test('an interrupted search ignores a duplicate signal, but exits on a later one', () => {
  jest.useFakeTimers();
  const on = jest.spyOn(process, 'on').mockReturnValue(process);
  const exit = jest.spyOn(process, 'exit').mockImplementation(() => {
    throw new Error('exited');
  });
  const signal = interceptNextSignal();
  const interrupt = on.mock.calls.find(([name]) => name === 'SIGINT')![1];
  interrupt();
  interrupt();
  expect(signal.reason).toBe(130);
  jest.advanceTimersByTime(DUPLICATE_SIGNAL_MS);
  expect(interrupt).toThrow('exited');
  expect(exit.mock.calls).toEqual([[130]]);
});
