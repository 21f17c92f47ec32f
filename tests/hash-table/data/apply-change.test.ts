import { applyChange } from '../../../src/hash-table/data/apply-change';
import type { Entry } from '../../../src/host/procedure';
import { type Change, changeOf } from '../../../src/hash-table/data/change';
import { VALUE_BYTES_MAX } from '../../../src/hash-table/data/record';

const NOW = 1_000;
const apply = (change: Partial<Change>, entry?: Entry) => applyChange(changeOf(change), entry, NOW);

test.each<[Change['condition'], string]>([
  ['always', 'missing persistent sooner later'],
  ['absent', 'missing'],
  ['present', 'persistent sooner later'],
  ['equal', 'sooner'],
  ['no ttl', 'persistent'],
  ['has ttl', 'sooner later'],
  ['later', 'sooner'],
  ['earlier', 'persistent later'],
  ['has later ttl', 'later'],
])('the condition "%s" holds for: %s', (condition, names) => {
  const entries = Object.entries({
    missing: undefined,
    persistent: { value: 'a' },
    sooner: { value: 'b', expiresAt: 1_400 },
    later: { value: 'c', expiresAt: 1_600 },
  });
  const change = { condition, expected: 'b', expiry: 'after', time: 500 } as const;
  const met = entries.filter(([, entry]) => apply(change, entry).result.status === 'applied');
  expect(met.map(([name]) => name).join(' ')).toBe(names);
});

test.each<[Change['action'], string | undefined, string, string]>([
  ['increment', undefined, '-5', '-5'],
  ['increment', '9223372036854775806', '1', '9223372036854775807'],
  ['increment', '9223372036854775807', '1', 'overflow'],
  ['increment', '01', '1', 'not an integer'],
  ['incrementFloat', '10.50', '0.1', '10.6'],
  ['incrementFloat', '5.0e3', '2.0e2', '5200'],
  ['incrementFloat', '0.1', '-0.3', '-0.2'],
  ['incrementFloat', '1', 'inf', 'not finite'],
  ['incrementFloat', '1 ', '1', 'not a float'],
  ['append', 'a', 'b', 'ab'],
  ['setRange', 'a', 'b', 'a\0b'],
  ['setRange', 'aaaa', 'b', 'aaba'],
])('%s of %j with %j gives %j', (action, value, operand, expected) => {
  const before = value === undefined ? undefined : { value };
  const { entry, result } = apply({ action, operand, offset: 2 }, before);
  expect(result.status === 'applied' ? entry!.value : result.status).toBe(expected);
});

test('a change that would exceed the size limit leaves the key as it is', () => {
  const entry = { value: 'x'.repeat(VALUE_BYTES_MAX) };
  const applied = apply({ action: 'append', operand: 'x' }, entry);
  expect([applied.entry === entry, applied.result.status]).toEqual([true, 'too large']);
});

test('an expiry time that has passed deletes the key, and the previous value is reported', () => {
  expect(apply({ expiry: 'at', time: NOW, returns: 'previous' }, { value: 'a' })).toEqual({
    entry: undefined,
    result: { status: 'applied', existed: true, previous: 'a', number: '' },
  });
});

test('an expiry time can be stored even if the clock is before 1970', () => {
  const change = changeOf({ action: 'set', operand: 'v', expiry: 'after', time: 500 });
  expect(applyChange(change, undefined, -3_000).entry).toEqual({ value: 'v', expiresAt: 1 });
});
