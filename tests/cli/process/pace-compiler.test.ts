import v8 from 'node:v8';
import { paceCompiler } from '../../../src/cli/process/pace-compiler';

afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

const repeat = (count: number, ms: number) => new Array<number>(count).fill(ms);

test.each([
  ['an idle process', repeat(5, 200), 0, []],
  ['a busy process that has a core', repeat(5, 500), 1, []],
  ['one stall', [500, ...repeat(20, 200)], 0.05, ['held at 500', 'freed at 3500']],
  ['lasting starvation', repeat(31, 500), 0.05, ['held at 500', 'freed at 15000', 'held at 15500']],
])('the compiler with %s', (_, intervals, cores, expected) => {
  let now = 0;
  const changes: string[] = [];
  jest.useFakeTimers();
  jest.spyOn(performance, 'now').mockImplementation(() => now);
  jest
    .spyOn(process, 'cpuUsage')
    .mockImplementation(() => ({ user: 1000 * cores * now, system: 0 }));
  jest.spyOn(v8, 'setFlagsFromString').mockImplementation((flags) => {
    changes.push(`${/--no-|=90000/.test(flags) ? 'held' : 'freed'} at ${now}`);
  });
  paceCompiler();
  for (const ms of intervals) {
    now += ms;
    jest.advanceTimersToNextTimer();
  }
  expect(changes).toEqual(expected);
});
