import {
  AdmissionControl,
  Share,
} from '../../../src/node/cluster/client-service/admission-control';

test.each([
  [1, 8],
  [3, 8],
  [5, 4],
  [7, 3],
])('with %i replicas, a connection runs %i operations of 128 KiB at once', (replicas, count) => {
  const { large } = new AdmissionControl({ now: () => 0, timeoutTicks: 5_000, replicas });
  const share = new Share();
  const start = jest.fn();
  for (let i = 0; i < 20; i++)
    large.submit({ cost: 131_072, waitedTicks: () => 0, start, reject: jest.fn() }, share);
  expect(start).toHaveBeenCalledTimes(count);
});

test('a congested node lets a burst wait, and shortens its queue only while that is not enough', () => {
  let now = 0;
  const { small } = new AdmissionControl({
    now: () => now,
    timeoutTicks: 5_000,
    isCongested: () => true,
  });
  const share = new Share();
  const start = jest.fn();
  const rejected: number[] = [];
  const submitAt = (time: number, isContinuation = false) => {
    now = time;
    const reject = () => rejected.push(time);
    small.submit({ cost: 1, isContinuation, waitedTicks: () => now - time, start, reject }, share);
  };
  for (const time of [...Array<number>(9).fill(0), 2_300, 2_500]) submitAt(time);
  expect(rejected).toEqual([]);
  submitAt(2_501);
  expect(rejected).toEqual([0, 2_300]);
  expect(start).toHaveBeenCalledTimes(8);
  submitAt(2_502, true);
  expect(start).toHaveBeenCalledTimes(9);
  share.waiting.shift();
  share.waiting.shift();
  for (const time of [13_000, 15_000]) submitAt(time);
  expect(rejected).toHaveLength(2);
});
