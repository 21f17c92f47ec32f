import v8 from 'node:v8';
import { paceEngine } from '../../../src/server/process/pace-engine';

afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

const repeat = (count: number, ms: number) => new Array<number>(count).fill(ms);

test.each([
  ['an idle process', repeat(5, 200), 0, []],
  ['a busy process that has a core', repeat(5, 500), 1, []],
  ['one stall', [500, ...repeat(20, 200)], 0.05, ['held at 500', 'freed at 3500']],
  ['lasting starvation', repeat(76, 500), 0.05, ['held at 500', 'freed at 37500', 'held at 38000']],
])('the compiler with %s', (_, intervals, cores, expected) => {
  let now = 0;
  const changes: string[] = [];
  jest.useFakeTimers();
  jest.spyOn(performance, 'now').mockImplementation(() => now);
  jest
    .spyOn(process, 'cpuUsage')
    .mockImplementation(() => ({ user: 1000 * cores * now, system: 0 }));
  jest.spyOn(v8, 'setFlagsFromString').mockImplementation((flags) => {
    changes.push(`${flags.includes('--no-') ? 'held' : 'freed'} at ${now}`);
  });
  paceEngine();
  for (const ms of intervals) {
    now += ms;
    jest.advanceTimersToNextTimer();
  }
  expect(changes).toEqual(expected);
});

test('a starved process runs TurboFan rarely', () => {
  jest.useFakeTimers();
  jest.spyOn(performance, 'now').mockReturnValueOnce(0).mockReturnValue(500);
  jest.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 });
  const setFlags = jest.spyOn(v8, 'setFlagsFromString').mockReturnValue();
  paceEngine();
  jest.advanceTimersToNextTimer();
  expect(setFlags).toHaveBeenLastCalledWith(
    expect.stringContaining('--invocation-count-for-turbofan=90000'),
  );
});
