import { compute } from '../../../src/analysis/linearizability/models/arithmetic';
import { applyChange } from '../../../src/hash-table/data/apply-change';
import { ACTIONS, changeOf } from '../../../src/hash-table/data/change';

const LIMITS = ['9223372036854775807', '9223372036854775808', '-9223372036854775808'];
const FLOATS = ['0.5', '-0.5', '99999999999999.5', '0.1', '1e3', 'inf'];
const TEXTS = ['', '0', '-0', '1', '-1', '07', '+7', 'text', ...LIMITS, ...FLOATS];

test.each(ACTIONS)('the checker and the node compute the same result of %s', (action) => {
  for (const offset of action === 'setRange' ? [0, 2, 30] : [0])
    for (const operand of TEXTS)
      for (const value of [undefined, ...TEXTS]) {
        const change = changeOf({ action, operand, offset });
        const { entry, result } = applyChange(change, value === undefined ? value : { value }, 0);
        const { status, number } = result;
        const after = status === 'applied' ? entry?.value : undefined;
        expect(compute(change, value)).toEqual({ status, number, value: after });
      }
});

test.each([
  [1_048_575, 'applied'],
  [1_048_576, 'too large'],
  [4_000_000_000, 'too large'],
])('a byte at offset %i is %s', (offset, status) => {
  expect(compute(changeOf({ action: 'setRange', operand: 'x', offset }), 'v').status).toBe(status);
});
