import { expiringModel } from '../../../src/analysis/linearizability/models/expiring';
import { changeOf } from '../../../src/node/data/change';

test('a set of a missing key needs no round of consensus only if its expiry time has passed', () => {
  const model = expiringModel(() => false);
  const change = changeOf({ action: 'set', operand: 'v', expiry: 'at', time: 5 });
  const input = { type: 'change', change, expiry: [5, 5], now: 0, roundKey: 'k' } as const;
  const stateAfter = (mayBePast: boolean) =>
    model.step(null, { ...input, mayBePast }, { status: 'applied' });
  expect([stateAfter(true), stateAfter(false)]).toEqual([null, undefined]);
});
