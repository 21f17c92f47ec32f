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
