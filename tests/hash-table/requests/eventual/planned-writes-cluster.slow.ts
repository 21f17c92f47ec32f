import {
  type ChangesRequest,
  localChanges,
} from '../../../../src/hash-table/requests/local-changes';
import { ExpiringTable } from '../../../../src/hash-table/replica/expiring-table';
import { ProductionCluster } from '../../../support/production-cluster';
import {
  attempt,
  checkRetriesUnderFaults,
  put,
  remove as removal,
} from '../../../support/retried-writes';
import { withTimestamp } from '../../../../src/hash-table/requests/eventual/planned-writes';
import { putCommand } from '../../../../src/hash-table/requests/command';
import { RetryMemory } from '../../../../src/hash-table/replica/retry-memory';

const okAfter = (previous: string | undefined) => ({ outcome: 'ok', reason: '', previous });

function withOldValue(atomic = false): ProductionCluster {
  const sim = new ProductionCluster({
    nodes: 3,
    replication: { tombstoneGrace: '4min', atomic },
  }).wait(3);
  sim.request(1, 'put', 'k', 'old');
  return sim;
}

describe.each([false, true])('with atomic: %s, a retry', (atomic) => {
  test('gets the same reply and has no effect after the first node has crashed or restarted', () => {
    const sim = withOldValue(atomic);
    expect(attempt(sim, 1, put('1', 'first'))).toEqual(okAfter('old'));
    sim.request(2, 'put', 'k', 'second');
    sim.inject({ crash: { nodes: [1] }, restartAfter: 2000 });
    expect(attempt(sim, 2, put('1', 'first'))).toEqual(okAfter('old'));
    sim.wait(6).inject({ crash: { nodes: [2] } });
    expect(attempt(sim, 1, put('1', 'first'))).toEqual(okAfter('old'));
    expect(sim.request(3, 'read', 'k')).toBe('second');
  });

  test.each(['k', 'missing'])('of a delete of key %s does not remove a later value', (key) => {
    const sim = withOldValue(atomic);
    const remove = removal('1', key);
    const reply = okAfter(key === 'k' ? '' : undefined);
    expect([attempt(sim, 1, remove), attempt(sim, 2, remove)]).toEqual([reply, reply]);
    sim.request(2, 'put', key, 'later');
    expect(attempt(sim, 3, remove)).toEqual(reply);
    expect(sim.request(1, 'read', key)).toBe('later');
  });

  test('does not extend the TTL', () => {
    const sim = withOldValue(atomic);
    const write = put('1', 'brief', 'k', 2000);
    attempt(sim, 1, write);
    expect(attempt(sim.wait(1.5), 2, write)).toEqual(okAfter('old'));
    expect(sim.request(3, 'read', 'k')).toBe('brief');
    expect(sim.wait(0.6).request(3, 'read', 'k')).toBe('no such key');
  });

  test('is recognized for 60 seconds after the last attempt', () => {
    const sim = withOldValue(atomic);
    attempt(sim, 1, put('1', 'first'));
    expect(attempt(sim.wait(59.9), 2, put('1', 'first'))).toEqual(okAfter('old'));
    // Replicas forget old receipts when they store a write.
    sim.wait(60.5).request(1, 'put', 'other', 'v');
    expect(attempt(sim, 2, put('1', 'first'))).toEqual(okAfter('first'));
  });

  test('is applied once under faults', () => {
    checkRetriesUnderFaults('1', atomic);
  });
});

test('a write with no ID, another ID or other contents is a new request', () => {
  const sim = withOldValue();
  const writes = [put('1', 'a'), put('1', 'b'), put('2', 'a'), put(undefined, 'c')];
  const replies = [...writes, writes[3]!].map((write) => attempt(sim, 1, write).previous);
  expect(replies).toEqual(['old', 'a', 'b', 'a', 'c']);
});

test('a write has no effect if the replicas cannot agree on its plan', () => {
  const sim = withOldValue().inject({ link: { loss: 1 }, messages: ['dedupeAccept'] });
  expect(attempt(sim, 1, put('1', 'new'))).toEqual({ outcome: 'fail', reason: 'no quorum' });
  expect(sim.request(2, 'read', 'k')).toBe('old');
});

test('a full table of request IDs evicts and counts its oldest entries', () => {
  const table = new ExpiringTable<true>(
    { monotonicNow: () => 0 },
    new RetryMemory({ maxMemoryBytes: 1 }),
    1,
  );
  const ids = ['1', '2', '3', '4', '5', '6'];
  for (const id of ids) table.set(id, true, 1_000_000);
  expect(ids.filter((id) => table.get(id) === undefined)).toEqual(['1', '2']);
  expect(table.evictions).toBe(2);
});

describe('a write with an external timestamp', () => {
  function replicate(sim: ProductionCluster, node: number, value: string, timestamp: number) {
    return attempt(sim, node, withTimestamp(putCommand('k', value), { timestamp }));
  }
  const nowOf = (sim: ProductionCluster, node = 1) => sim.active(node)!.host.wallNow();

  test('overwrites only older versions', () => {
    const sim = withOldValue().wait(1);
    expect(replicate(sim, 1, 'older', nowOf(sim) - 2000)).toEqual(okAfter(undefined));
    expect(sim.request(2, 'read', 'k')).toBe('old');
    replicate(sim, 1, 'newer', nowOf(sim));
    expect(sim.request(2, 'read', 'k')).toBe('newer');
  });

  test('resolves a tie in the same way in either order', () => {
    const winners = [
      ['a', 'b'],
      ['b', 'a'],
    ].map((values) => {
      const sim = withOldValue();
      const now = nowOf(sim);
      for (const value of values) replicate(sim, 1, value, now);
      return sim.request(2, 'read', 'k');
    });
    expect(winners[0]).toMatch(/^[ab]$/);
    expect(winners[1]).toBe(winners[0]);
  });

  test('is refused if it is in the future, too old, or sent to a node with a wrong clock', () => {
    const sim = withOldValue();
    sim.inject({ clock: { nodes: [3] }, stepTicks: 3_600_000 }).wait(120);
    expect(replicate(sim, 1, 'v', nowOf(sim) + 100).reason).toBe('clock ahead');
    expect(replicate(sim, 1, 'v', nowOf(sim) - 120_000).reason).toBe('stale');
    const skewed = { outcome: 'fail', reason: 'clock skew' };
    expect(replicate(sim, 3, 'v', nowOf(sim, 3))).toMatchObject(skewed);
    expect(attempt(sim, 3, put('1', 'v'))).toMatchObject(skewed);
    expect(sim.request(1, 'read', 'k')).toBe('old');
  });
});

test('local changes are listed once each, in pages of bounded size', () => {
  const sim = new ProductionCluster({ nodes: 3 }).wait(3);
  const keys = Array.from({ length: 12 }, (_, i) => `key ${i}`);
  for (const key of keys) sim.request(1, 'put', key, 'x'.repeat(300_000));
  sim.wait(1);
  const pages: string[][] = [];
  const known = [[keys[0]!, sim.active(1)!.node.recordOf(keys[0]!)!.version]] as const;
  const half = 0x8000_0000;
  for (const first of [0, half]) {
    let ranges: ChangesRequest['ranges'] = [{ first, last: first + half - 1 }];
    while (ranges.length > 0) {
      const page = localChanges(sim.active(1)!.store.store, { ranges, known })!;
      pages.push(page.records.map(([key]) => key));
      ranges = page.remaining;
    }
  }
  expect(pages.flat().sort()).toEqual(keys.slice(1).sort());
  expect(Math.max(...pages.map(({ length }) => length))).toBe(4);
});
