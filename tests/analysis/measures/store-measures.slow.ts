/** Store measures and their summary rows. */

import { cluster, runScenario, simulation, type ScenarioSpec } from '../../../src/index';
import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { HintCounter } from '../../../src/analysis/measures/hint-counts';
import { MeasureCollector } from '../../../src/analysis/measures/measures';
import { NodeConditions } from '../../../src/analysis/state/node-conditions';
import { RingProgress } from '../../../src/analysis/state/ring-progress';
import type { StoreMeasures } from '../../../src/analysis/measures/store-measures';
import type { OperationStep } from '../../../src/scenario/sections/workload';
import { storeRows } from '../../../src/analysis/summary/store-rows';
import { feed } from '../../support/feed-event';
import type { ClusterOptions } from '../../../src/scenario/builder/cluster';
import { clusterInTicks } from '../../support/cluster-in-ticks';

const STORE: Partial<ClusterOptions> = { store: true, ring: 'operator', durationTicks: 300 };

function measured(options: Partial<ClusterOptions>): StoreMeasures {
  return runScenario(clusterInTicks({ nodes: 3, ...STORE, ...options })).measures.store!;
}

function writes(...times: number[]): NonNullable<ClusterOptions['workload']> {
  const operations = times.map((at, i): OperationStep => {
    return { id: `w${i}`, at, operation: 'create', key: `k${i}`, value: 'v'.repeat(40) };
  });
  return { announcements: [], operations };
}

function crash(at: number, node: number, more: object = {}): FaultStep {
  return { id: `c${at} ${node}`, at, crash: { nodes: [node] }, restartAfter: 5, ...more };
}

describe('storage damage', () => {
  const storage = { kind: 'log' } as const;
  const rot = (at: number, node: number): FaultStep => {
    return { id: `r${at} ${node}`, at, disk: { nodes: [node] }, rot: 'log', bytes: [0, 50] };
  };

  test('records corrupt files and the nodes that were rebuilt', () => {
    const faults = [rot(80, 2), crash(100, 2), crash(150, 1, { wipe: true })];
    const { damage } = measured({ storage, workload: writes(50, 51), faults });
    expect(damage.damagedFiles).toEqual([{ node: 2, at: 105, file: 'log' }]);
    expect(damage.tornTails).toEqual([]);
    expect(damage.rebuilt.map(({ node }) => node)).toEqual([2, 1]);
    expect(damage.rebuilt[1]!.at).toBeGreaterThan(155);
  });

  test('records disk failures and the failed operation', () => {
    const disk = { nodes: [2] };
    const faults: FaultStep[] = [
      { id: 'f', at: 45, disk, fails: ['sync'], restartAfter: 10 },
      { id: 'works', at: 55, disk, fails: [] },
    ];
    const { damage } = measured({ storage, workload: writes(50, 51), faults });
    expect(damage.failedDisks).toEqual([{ node: 2, at: 51, operation: 'fsync' }]);
  });

  test('records truncated torn tails', () => {
    const faults = [1, 2, 3].map((node) => crash(160, node, { unsynced: 'torn' }));
    const disk = { latencyTicks: 1, fsyncTicks: 20 };
    const { damage } = measured({ storage, disk, workload: writes(40, 150), faults });
    expect(damage.damagedFiles).toEqual([]);
    expect(damage.tornTails).not.toEqual([]);
    for (const { at, bytes } of damage.tornTails) {
      expect(at).toBeGreaterThanOrEqual(165);
      expect(bytes).toBeGreaterThan(0);
    }
  });

  test('is empty after a clean restart', () => {
    const nothing = { failedDisks: [], damagedFiles: [], tornTails: [], rebuilt: [] };
    const faults = [crash(100, 2)];
    expect(measured({ storage, workload: writes(50), faults }).damage).toEqual(nothing);
  });
});

test('rejected ring changes are recorded with their reasons', () => {
  const faults: FaultStep[] = [
    { id: 'add', at: 60, addOwner: 2, by: 1 },
    { id: 'remove', at: 70, removeOwner: 2, by: 3 },
    { id: 'remove another', at: 100, removeOwner: 1, by: 3 },
  ];
  const store = { replicas: 2, readQuorum: 1, writeQuorum: 1 };
  expect(measured({ faults, store }).refusedMoves).toEqual([
    { node: 1, member: 2, reason: 'it is on the ring', at: 60 },
    { node: 3, member: 1, reason: 'too few owners would be left', at: 100 },
  ]);
});

describe('hints', () => {
  /** Emits hint events for one key. The hints are stored on n1 by default. */
  function hints() {
    const fates = new HintCounter();
    const tell = (kind: string, data: object = {}, node = 1, storage = 1) => {
      const event = { id: 0, time: 0, cause: 0, a: 0, c: 0, kind, node, b: storage };
      feed(fates, { ...event, data: { kind, key: 'k', home: 3, ...data } });
    };
    const keep = (timestamp: number, data: object = {}, node = 1) => {
      tell('hinted', { version: { timestamp, storageId: 1, counter: 1 }, ...data }, node);
    };
    return { fates, tell, keep };
  }
  const none = { delivered: 0, expired: 0, replaced: 0, lost: 0, left: 0 };

  test('are counted as delivered, expired, replaced or left', () => {
    const { fates, tell, keep } = hints();
    keep(1);
    keep(2);
    tell('hintDelivered');
    keep(3);
    tell('hintExpired');
    keep(4);
    keep(4, { home: 2 });
    keep(4, { key: 'other' });
    keep(4, {}, 2);
    const counts = { delivered: 1, expired: 1, replaced: 1, lost: 0, left: 4 };
    expect(fates.counts()).toEqual({ stored: 7, ...counts });
  });

  test('from a retry of the same write count once', () => {
    const { fates, keep } = hints();
    keep(1);
    keep(1);
    expect(fates.counts()).toEqual({ ...none, stored: 1, left: 1 });
  });

  test('survive a restart but are lost with the disk', () => {
    const { fates, tell, keep } = hints();
    tell('started');
    tell('started', {}, 2);
    keep(1);
    keep(1, {}, 2);
    tell('started');
    expect(fates.counts()).toEqual({ ...none, stored: 2, left: 2 });
    tell('started', {}, 1, 2);
    expect(fates.counts()).toEqual({ ...none, stored: 2, lost: 1, left: 1 });
    tell('storageDamaged', {}, 2);
    expect(fates.counts()).toEqual({ ...none, stored: 2, lost: 2 });
  });

  test.each(['5ms', '300ms'] as const)(
    'left at the end match those on the nodes, with an fsync latency of %s',
    (fsync) => {
      const options: ScenarioSpec = {
        nodes: 5,
        duration: '40s',
        membership: 'swim',
        ring: { policy: 'operator' },
        storage: { kind: 'log' },
        disk: { latency: '1ms', fsync },
        replication: { n: 3, r: 2, w: 2, quorum: 'sloppy', hints: {}, tombstoneGrace: '8s' },
        workload: { clients: 3, ratePerClient: '10/s', keys: 20, mix: { put: '100%' }, to: '35s' },
        faults: [
          {
            at: '5s',
            partition: {
              groups: [
                ['n1', 'n2'],
                ['n3', 'n4', 'n5'],
              ],
              for: '14s',
            },
          },
          { at: '22s', crash: { nodes: 'n4', restartAfter: '3s' } },
          { at: '30s', partition: { groups: [['n1'], ['n2', 'n3', 'n4', 'n5']], for: '20s' } },
        ],
      };
      const whole = simulation(cluster(options));
      const { hints } = whole.finish().measures.store!;
      const kept = [1, 2, 3, 4, 5].flatMap((node) => {
        const { store } = whole.node(`n${node}`).inspect() as {
          readonly store: { readonly hints: readonly { readonly keys: readonly string[] }[] };
        };
        return store.hints.flatMap(({ keys }) => keys);
      });
      expect(hints.left).toBe(kept.length);
      for (const count of [hints.left, hints.delivered, hints.expired, hints.replaced]) {
        expect(count).toBeGreaterThan(0);
      }
    },
  );
});

test('nodes still joining the ring at the end are recorded', () => {
  const add = (node: number): FaultStep => ({ id: `add ${node}`, at: 60, addOwner: node, by: 1 });
  const crash: FaultStep = { id: 'c', at: 61, crash: { nodes: [4] } };
  const store = { replicas: 2 };
  const ring = { policy: 'operator', hash: 'murmur3', pending: 'slot' } as const;
  const later = { nodes: 5, later: [4, 5], ring, store };
  const starts: FaultStep = { id: 's', at: 20, start: { nodes: [4, 5] } };
  expect(measured({ ...later, faults: [starts, add(4), add(5), crash] }).pendingMoves).toEqual([
    4, 5,
  ]);
  expect(measured({ ...later, faults: [starts, add(4), add(5)] }).pendingMoves).toEqual([]);
});

test('an old ring version from a lagging node does not reopen a completed ring change', () => {
  const settings = clusterInTicks({
    nodes: 4,
    later: [4],
    store: true,
    ring: { policy: 'operator' },
  }).cluster;
  const moves = new RingProgress(settings, new NodeConditions(settings));
  for (const data of [
    { epoch: 2, moving: [4] },
    { epoch: 3, moving: [] },
    { epoch: 2, moving: [4] },
  ]) {
    feed(moves, {
      kind: 'ringChanged',
      data: { added: [], taken: [], places: [], ...data },
    });
  }
  expect(moves.moving).toEqual([]);
});

test('store measures are not collected without a store', () => {
  const scenario = clusterInTicks({ nodes: 3, durationTicks: 20 });
  expect(runScenario(scenario).measures).not.toHaveProperty('store');
  expect(new MeasureCollector(scenario).sinks.flatMap(({ kinds }) => kinds)).not.toContain(
    'hinted',
  );
  const ofStore = new MeasureCollector(clusterInTicks({ nodes: 3, ...STORE }));
  expect(ofStore.sinks.flatMap(({ kinds }) => kinds)).toContain('hinted');
});

describe('in a summary', () => {
  const nothing: StoreMeasures = {
    damage: { failedDisks: [], damagedFiles: [], tornTails: [], rebuilt: [] },
    refusedMoves: [],
    pendingMoves: [],
    hints: { stored: 0, delivered: 0, expired: 0, replaced: 0, lost: 0, left: 0 },
  };
  const at = 7;

  test('an uneventful run has no store rows', () => {
    expect(storeRows(nothing)).toEqual([]);
  });

  test('storage damage is counted and the nodes are named', () => {
    const damage = {
      failedDisks: [{ node: 3, at, operation: 'fsync' as const }],
      damagedFiles: [{ node: 2, at, file: 'log' as const }],
      tornTails: [2, 1, 2].map((node) => ({ node, at, bytes: 5 })),
      rebuilt: [{ node: 2, at }],
    };
    expect(storeRows({ ...nothing, damage })).toEqual([
      ['disk errors', '1 fatal: n3'],
      ['corruption', '1 log quarantined: n2'],
      ['torn tails', '3 truncated: n2 and n1'],
      ['rebuilt', 'once from other replicas: n2'],
    ]);
  });

  test('at most three nodes are named', () => {
    const nodes = [101, 102, 103, 104, 105];
    const damage = {
      failedDisks: [],
      damagedFiles: nodes.map((node) => {
        return { node, at, file: node === 103 ? ('snapshot' as const) : ('log' as const) };
      }),
      tornTails: [],
      rebuilt: nodes.slice(2).map((node) => ({ node, at })),
    };
    expect(storeRows({ ...nothing, damage })).toEqual([
      ['corruption', '4 logs and 1 snapshot quarantined: n101, n102, n103 and 2 more'],
      ['rebuilt', '3 times from other replicas: n103, n104 and n105'],
    ]);
  });

  test('rejected ring changes are counted and the first is described', () => {
    const refused = { node: 1, member: 5, reason: 'it is on the ring' as const, at: 60 };
    expect(storeRows({ ...nothing, refusedMoves: [refused] })).toEqual([
      ['ring changes', '1 rejected for n5 at tick 60: the node is already on the ring'],
    ]);
    const refusedMoves = [refused, { ...refused, member: 4, at: 70 }];
    expect(storeRows({ ...nothing, refusedMoves })).toEqual([
      ['ring changes', '2 rejected, the first for n5 at tick 60: the node is already on the ring'],
    ]);
  });

  test('unfinished ring changes are listed', () => {
    expect(storeRows({ ...nothing, pendingMoves: [4, 5] })).toEqual([
      ['unfinished', 'ring changes at the end of the run: n4 and n5'],
    ]);
  });

  test('hints are broken down by outcome', () => {
    const hints = { stored: 9, delivered: 4, expired: 3, replaced: 0, lost: 0, left: 2 };
    expect(storeRows({ ...nothing, hints })).toEqual([
      ['hints', '9 stored: 4 delivered, 3 expired, 2 left'],
    ]);
  });
});
