import {
  type ExpiringOutput,
  expiringModel,
} from '../../../src/analysis/linearizability/models/expiring';
import {
  type WatchedInput,
  withWatches,
} from '../../../src/analysis/linearizability/models/watched';
import { type Change, changeOf } from '../../../src/hash-table/data/change';

test('a set of a missing key needs no round of consensus only if its expiry time has passed', () => {
  const model = expiringModel(() => false);
  const change = changeOf({ action: 'set', operand: 'v', expiry: 'at', time: 5 });
  const input = { type: 'change', change, expiry: [5, 5], now: 0, roundKey: 'k' } as const;
  const stateAfter = (mayBePast: boolean) =>
    model.step(null, { ...input, mayBePast }, { status: 'applied' });
  expect([stateAfter(true), stateAfter(false)]).toEqual([null, undefined]);
});

describe('a watched transaction', () => {
  const model = withWatches(expiringModel(() => true));
  const expiry = [5, 5] as const;
  const of = (fields: Partial<Change>) =>
    ({
      type: 'change',
      change: changeOf(fields),
      expiry: undefined,
      now: 0,
      roundKey: 'k',
    }) as const;
  const set = { ...of({ action: 'set', operand: 'a' }), expiry };

  test.each<[string, boolean, WatchedInput, ExpiringOutput['status']]>([
    ['a read', true, of({}), 'applied'],
    ['an unmet condition', true, of({ action: 'set', condition: 'absent' }), 'unmet'],
    ['a write of the same value', false, set, 'applied'],
    ['an expiry', false, { type: 'expire', expiry }, 'applied'],
  ])('can run after %s: %s', (_, canRun, between, status) => {
    const applied = { status: 'applied' } as const;
    const stored = model.step(model.initial, set, applied)!;
    const watched = model.step(stored, { ...of({}), begins: 'w' }, applied)!;
    const state = model.step(watched, between, { status })!;
    expect(model.step(state, { ...set, needs: 'w' }, applied) !== undefined).toBe(canRun);
  });
});
