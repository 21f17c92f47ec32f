import { SaturationMonitor } from '../../../src/node/cluster/saturation-monitor';

const quiet = (rounds: number) => new Array<number>(rounds).fill(0);

test.each([
  ['one short lag', [499], false],
  ['one long lag', [500], true],
  ['two lags within 1.5 s', [50, ...quiet(5), 50], true],
  ['two lags further apart', [50, ...quiet(6), 50], false],
  ['lags that have become rare', [50, 50, ...quiet(11), 50, ...quiet(12)], true],
  ['more than 3 s without a lag', [50, 50, ...quiet(13)], false],
])('saturation after %s', (_, lags, isSaturated) => {
  const peers = { present: [], isSaturated: () => false, isConnected: () => true };
  const monitor = new SaturationMonitor(peers);
  for (const lag of lags) monitor.onRound(lag);
  expect(monitor.isSaturated).toBe(isSaturated);
});
