import { changeCommand, putCommand } from '../../../src/hash-table/requests/command';
import { procedureChange, WATCH } from '../../../src/hash-table/data/procedure';
import { encodeTransaction } from '../../../src/node/redis/procedures/procedure-encoding';
import { MemoryBudget } from '../../../src/hash-table/replica/memory-budget';
import { withTimestamp } from '../../../src/hash-table/requests/eventual/planned-writes';
import { purgeHorizon } from '../../../src/hash-table/requests/linearizable/watch';
import { ProductionCluster } from '../../support/production-cluster';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const NODES = [1, 2, 3];

afterEach(() => jest.restoreAllMocks());

class Cluster extends ProductionCluster {
  constructor(replication = {}, options = {}) {
    super({ nodes: 3, replication, ...options });
    this.wait(3);
  }

  status(node = 1) {
    return this.active(node)!.status().store!;
  }

  /** Steps all clocks, and leaves time for the purges that become due. */
  skip(stepTicks: number): this {
    return this.inject({ clock: { nodes: NODES }, stepTicks }).wait(12);
  }

  bury(...keys: string[]): this {
    for (const key of keys) {
      expect(this.request(1, 'put', key, 'v')).toBe('v');
      this.request(1, 'delete', key);
    }
    return this;
  }

  /** Makes one node run short of memory. */
  squeeze(node: number): this {
    const { memory } = this.active(node)!.store.replica;
    jest.spyOn(MemoryBudget.prototype, 'spareBytes', 'get').mockImplementation(function (
      this: MemoryBudget,
    ) {
      return this === memory ? 0 : Infinity;
    });
    return this;
  }

  replicate(key: string, age: number) {
    const timestamp = this.active(1)!.host.wallNow() - age;
    return this.execute(1, withTimestamp(putCommand(key, 'old'), { timestamp })).outcome;
  }

  /** Returns the function that runs the transaction. */
  watch(node: number) {
    const { number } = this.execute(node, changeCommand('k', WATCH));
    const change = procedureChange(encodeTransaction([['SET', 'k', 'c']]), false, number);
    return () => this.execute(node, changeCommand('k', change)).status;
  }
}

const keys = (prefix: string, length: number) => Array.from({ length }, (_, i) => `${prefix}${i}`);

test.each(['log', 'lsm'])('%s storage keeps a tombstone for four hours by default', (kind) => {
  const sim = new Cluster({ maxMemory: '1MiB' }, { storage: { kind } }).bury('k');
  expect(sim.skip(4 * HOUR - MINUTE).status().tombstones).toBe(1);
  expect(sim.wait(60).status()).toMatchObject({ tombstones: 0, retentionTicks: 4 * HOUR });
});

test('a node that runs short of memory purges the oldest tombstones, and no more than it must', () => {
  const sim = new Cluster({ maxMemory: '100KiB' });
  sim
    .bury(...keys('old', 30))
    .skip(HOUR)
    .bury(...keys('new', 30))
    .skip(HOUR);
  expect(sim.status()).toMatchObject({ tombstones: 60, retentionTicks: 4 * HOUR });
  for (const key of keys('live', 60)) sim.request(1, 'put', key, 'v');
  const { tombstones, retentionTicks } = sim.wait(12).status();
  expect(tombstones).toBe(30);
  expect(keys('new', 30).filter((key) => sim.active(1)!.node.recordOf(key))).toHaveLength(30);
  expect(Math.round(retentionTicks! / MINUTE)).toBe(120);
  expect(sim.eventsOf('retentionShortened')).toHaveLength(3);
  sim.inject({ crash: { nodes: [1] }, restartAfter: 10 }).wait(3);
  expect(Math.round(sim.status().retentionTicks! / MINUTE)).toBe(120);
});

test('tombstones make room for a write that did not fit', () => {
  const sim = new Cluster({ maxMemory: '100KiB' }).bury(...keys('k', 50)).skip(HOUR);
  const put = () => sim.execute(1, putCommand('large', 'x'.repeat(90_000))).reason;
  expect(put()).toBe('out of memory');
  sim.wait(12);
  expect(put()).toBe('');
});

test('one node gets the other primaries to purge, but never within the grace period', () => {
  const sim = new Cluster().squeeze(3).bury(...keys('k', 20));
  expect(sim.wait(88).status(3).tombstones).toBe(20);
  expect(sim.wait(15).status(3).tombstones).toBe(0);
  expect(sim.eventsOf('retentionShortened')).toMatchObject(NODES.map(() => ({ member: 3 })));
  jest.restoreAllMocks();
  expect(sim.bury('later').skip(HOUR).status(3).tombstones).toBe(1);
});

test('a primary with lsm storage purges on request', () => {
  const sim = new Cluster({}, { storage: { kind: 'lsm' } }).bury('old').skip(HOUR).bury('new');
  sim.await((done) => {
    for (const node of NODES) sim.active(node)!.store.repairs.retention.onRequest(3, 9 * HOUR);
    done(undefined);
  });
  expect(sim.wait(10).status().tombstones).toBe(1);
  // The request has lapsed.
  expect(sim.skip(HOUR).status().tombstones).toBe(1);
});

test('a restore from copies that are minutes apart brings back no deleted key', () => {
  const sim = new Cluster();
  sim.request(1, 'put', 'k', 'old');
  sim.wait(1).backUp(3).request(1, 'delete', 'k');
  sim
    .wait(120)
    .backUp(1, 2)
    .inject({ restore: { nodes: NODES } })
    .wait(30);
  expect(NODES.map((node) => sim.request(node, 'read', 'k'))).toEqual(
    NODES.map(() => 'no such key'),
  );
});

test('an external timestamp may be two hours old, unless a purge has passed it', () => {
  const sim = new Cluster()
    .skip(3 * HOUR)
    .bury('k')
    .skip(HOUR);
  expect([sim.replicate('a', 119 * MINUTE), sim.replicate('b', 121 * MINUTE)]).toEqual([
    'ok',
    'fail',
  ]);
  sim
    .squeeze(1)
    .wait(12)
    .inject({ crash: { nodes: NODES }, restartAfter: 10 })
    .wait(5);
  expect([sim.replicate('k', 70 * MINUTE), sim.replicate('c', 50 * MINUTE)]).toEqual([
    'fail',
    'ok',
  ]);
});

test.each([{}, { tombstoneGrace: '90s' }])(
  'with %j, the current time is valid after a clock error',
  (replication) => {
    const sim = new Cluster(replication)
      .skip(HOUR)
      .bury('k')
      .skip(2 * MINUTE)
      .skip(-HOUR);
    expect(sim.replicate('new', 0)).toBe('ok');
    expect(sim.request(2, 'read', 'new')).toBe('old');
  },
);

test.each([
  [{ tombstoneRetention: '30s' }, 'needs a `tombstoneGrace` that is not longer'],
  [{ atomic: false, tombstoneGrace: '1s', tombstoneRetention: '2s' }, 'needs atomic operations'],
])('the settings %j are rejected', (replication, problem) => {
  expect(() => new Cluster(replication)).toThrow(problem);
});

test('a node that is no replica does not judge a WATCH by its own purge mark', () => {
  const sim = new Cluster({}, { nodes: 4 });
  const horizons = [1, 2, 3, 4].map((node) =>
    purgeHorizon(sim.active(node)!.store.context, 'k', 100_000),
  );
  expect(horizons).toEqual([0, 0, 55_000, 0]);
});

describe.each([1, 2, 3, 4])('the WATCH of a missing key on n%d', (node) => {
  const start = () => new Cluster({}, { nodes: 4 });

  test('outlasts the grace period', () => {
    const sim = start();
    const exec = sim.watch(node);
    sim.wait(100);
    expect(exec()).toBe('applied');
  });

  test('notices a write whose tombstone was purged early', () => {
    const sim = start();
    const exec = sim.watch(node);
    expect(sim.bury('k').squeeze(1).wait(105).eventsOf('purged')).toHaveLength(3);
    expect(exec()).toBe('unmet');
  });
});

test('a node that blocks purges is named before memory runs out, and replacing it frees the memory', () => {
  const sim = new Cluster(
    { maxMemory: '100KiB' },
    { nodes: 4, later: ['n4'], faults: [{ at: '59min', addOwner: 'n4' }] },
  );
  sim
    .inject({ crash: { nodes: [3] } })
    .bury(...keys('k', 100))
    .wait(110);
  expect(sim.status()).toMatchObject({ tombstones: 100, purgeBlockedBy: ['n3'] });
  expect(sim.eventsOf('purgeBlocked')).toMatchObject([{ member: 3 }, { member: 3 }]);
  expect(keys('live', 100).map((key) => sim.request(1, 'put', key, 'v'))).toContain(
    'out of memory',
  );
  sim
    .inject({ start: { nodes: [4] } })
    .wait(3)
    .inject({ addOwner: 4, replaces: 3 })
    .wait(30);
  expect(sim.status().purgeBlockedBy).toEqual([]);
  expect(sim.request(1, 'put', 'after', 'v')).toBe('v');
});
