import { UncontendedWrites } from '../../../src/analysis/trackers/uncontended-writes';

function lone(): { writes: UncontendedWrites; ask: (name: string, key?: string) => void } {
  const writes = new UncontendedWrites();
  const ask = (name: string, key = 'k') => {
    writes.onAsked(name, { key });
  };
  return { writes, ask };
}

test('the only in-flight write to a key is uncontended', () => {
  const { writes, ask } = lone();
  ask('a');
  writes.onAnswered('a', { key: 'k', outcome: 'ok' });
  ask('b');
  ask('other', 'l');
  expect(['a', 'b', 'other', 'nobody'].map((name) => writes.has(name))).toEqual([
    true,
    true,
    true,
    false,
  ]);
});

test('overlapping writes to a key are all contended', () => {
  const { writes, ask } = lone();
  ask('a');
  ask('b');
  expect([writes.has('a'), writes.has('b')]).toEqual([false, false]);
  writes.onAnswered('a', { key: 'k', outcome: 'ok' });
  ask('c');
  expect([writes.has('b'), writes.has('c')]).toEqual([false, false]);
  for (const name of ['b', 'c']) writes.onAnswered(name, { key: 'k', outcome: 'ok' });
  ask('d');
  expect(writes.has('d')).toBe(true);
});

test.each(['fail', 'unknown'] as const)(
  'writes are contended after a write to the key with outcome %s',
  (outcome) => {
    const { writes, ask } = lone();
    ask('a');
    writes.onAnswered('a', { key: 'k', outcome });
    ask('b');
    ask('other', 'l');
    expect([writes.has('b'), writes.has('other')]).toEqual([false, true]);
  },
);

test('a scripted write or a TTL makes all current and later writes to the key contended', () => {
  const quorum = { quorum: 0, seen: 0, version: { timestamp: 0, storageId: 0, counter: 0 } };
  for (const other of [
    { client: 0, key: 'k' },
    { client: 2, key: 'k', options: { ...quorum, ttlTicks: 5 } },
  ]) {
    const { writes, ask } = lone();
    ask('a');
    writes.onInvoked({ client: 1, key: 'k', options: { ...quorum, ttlTicks: 0 } });
    expect(writes.has('a')).toBe(true);
    writes.onInvoked(other);
    expect(writes.has('a')).toBe(false);
    writes.onAnswered('a', { key: 'k', outcome: 'ok' });
    ask('b');
    expect(writes.has('b')).toBe(false);
  }
});
