import { SaturationMonitor } from '../../../src/node/cluster/saturation-monitor';

test.each([
  ['one long pause', [9_000, 0, 0], '...'],
  ['short lags', [49, 49, 49], '...'],
  ['rare lags', [50, 0, 0, 0, 0, 0, 0, 50], '........'],
  ['repeated lags', [50, 0, 50, 0, 0, 0, 0, 0, 0, 0], '..SSSSSSS.'],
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
