import v8 from 'node:v8';
import { paceEngine } from '../../../src/cli/process/pace-engine';

afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

const repeat = (count: number, ms: number) => new Array<number>(count).fill(ms);

test.each([
  ['an idle process', repeat(5, 200), 0, []],
  ['a busy process that has a core', repeat(5, 500), 1, []],
  ['one stall', [500, ...repeat(20, 200)], 0.05, ['500: compiler,collector', '3500: ']],
  [
    'lasting starvation',
    repeat(76, 500),
    0.05,
    ['500: compiler,collector', '37500: collector', '38000: compiler,collector'],
  ],
])('what is held back with %s', (_, intervals, cores, expected) => {
  let now = 0;
  const changes: string[] = [];
  jest.useFakeTimers();
  jest.spyOn(performance, 'now').mockImplementation(() => now);
  jest
    .spyOn(process, 'cpuUsage')
    .mockImplementation(() => ({ user: 1000 * cores * now, system: 0 }));
  jest.spyOn(v8, 'setFlagsFromString').mockImplementation((flags) => {
    const held = [flags.includes('--no-') && 'compiler', flags.includes('=95') && 'collector'];
    changes.push(`${now}: ${held.filter(Boolean).join()}`);
  });
  paceEngine();
  for (const ms of intervals) {
    now += ms;
    jest.advanceTimersToNextTimer();
  }
  expect(changes).toEqual(expected);
});
