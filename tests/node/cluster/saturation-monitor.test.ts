import { SaturationMonitor } from '../../../src/node/cluster/saturation-monitor';

test.each([
  ['one short pause', [499, 0, 0], '...'],
  ['one long pause', [500, 0, 0], 'SSS'],
  ['short lags', [49, 49, 49], '...'],
  ['rare lags', [50, 0, 0, 0, 0, 0, 0, 50], '........'],
  ['repeated lags', [50, 0, 50, ...new Array<number>(13).fill(0)], '..SSSSSSSSSSSSS.'],
])('saturation after %s', (_, lags, expected) => {
  const monitor = new SaturationMonitor({
    present: [],
    isSaturated: () => false,
    isConnected: () => true,
  });
  const states = lags.map((lag) => {
    monitor.onRound(lag);
    return monitor.isSaturated ? 'S' : '.';
  });
  expect(states.join('')).toBe(expected);
});
