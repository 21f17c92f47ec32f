/**
 * Random plans of crashes, partitions, clock faults and disk faults, with store settings that
 * guarantee to survive them.
 */

import * as fc from 'fast-check';
import { runToEnd } from '../../../src/run/run-to-end';
import { createEvaluator } from '../../../src/analysis/checks/evaluators';
import { SinkRegistry } from '../../../src/analysis/checks/sink-registry';
import { finalizeDefaultVerdict } from '../../../src/history/verdict';
import type { FaultStep, Target } from '../../../src/scenario/model/fault-plan';
import type { StoreOptions } from '../../../src/hash-table/store/store-options';
import { DISK_ERRORS, type DiskError } from '../../../src/simulation/disk';
import { cluster } from '../../../src/scenario/builder/cluster';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { guaranteedChecks } from '../../../src/search/plan/guaranteed-checks';
import { maxClockSkew } from '../../../src/search/generate/cluster/clock-skew';
import type { StorageInput } from '../../../src/scenario/builder/storage';
import { FaultBudget } from './fault-budget';

const NODES = 5;
const KEYS = 6;
/** Clients run from tick 60 to 600 and faults start from 80 to 500. The rest is a quiet period. */
const DURATION = 1200;

const node = fc.integer({ min: 1, max: NODES });
const at = fc.integer({ min: 80, max: 500 });
const span = fc.integer({ min: 1, max: 60 });
const one = node.map((address) => ({ nodes: [address] }));
const step = fc.integer({ min: -200, max: 200 });

const crash = fc.record({ crash: one, restartAfter: span });
const partition = fc.uniqueArray(node, { minLength: 1, maxLength: 4 }).chain((side) => {
  const rest = [1, 2, 3, 4, 5, 6].filter((address) => !side.includes(address));
  const groups = [{ nodes: side }, { nodes: rest }];
  return fc.record({ partition: fc.constant(groups), for: span, oneWay: fc.boolean() });
});

/** Faults that do not damage stored data. */
const harmless = fc.oneof(
  crash,
  fc.record({ pause: one, for: span }),
  partition,
  fc.record({ link: fc.record({ loss: fc.constantFrom(0.3, 0.9) }), from: one, for: span }),
  fc.record({ link: fc.record({ hold: fc.constant(true) }), to: one, for: span }),
  fc.record({ clock: one, driftPpm: fc.constantFrom(-50_000, 50_000) }),
  fc.record({ clock: one, stepTicks: step }),
  fc.record({ disk: one, slowTicks: fc.constantFrom(1, 5) }),
);
const powerLoss = fc.record({
  crash: one,
  restartAfter: span,
  unsynced: fc.constantFrom('lost', 'torn'),
});
const loss = fc.record({ crash: one, restartAfter: span, wipe: fc.constant(true) });
/** A fault triggered by a ring change, while nodes disagree about the ring version. */
const amidMoves = fc
  .tuple(
    fc.record({
      when: fc.record({ kind: fc.constant('ringChanged'), node }),
      after: fc.integer({ min: 1, max: 20 }),
      times: fc.integer({ min: 1, max: 3 }),
    }),
    fc.oneof(crash, partition),
  )
  .map(([trigger, action]) => ({ ...trigger, ...action }));
/** Around the end of n6's join, partitions n1, n6 and one other node from the rest. */
const amidEnds = fc
  .record({
    other: fc.integer({ min: 2, max: NODES }),
    after: fc.integer({ min: 1, max: 20 }),
    for: fc.integer({ min: 30, max: 120 }),
  })
  .map(({ other, ...times }) => {
    const side = [1, other, 6];
    const rest = [2, 3, 4, 5].filter((address) => address !== other);
    const partition = [{ nodes: side }, { nodes: rest }];
    return { when: { kind: 'ringChanged', node: 6 }, times: 1, partition, ...times };
  });
/** A disk that is temporarily full. */
const full = fc.record({ full: one, for: span });
/** Temporary I/O errors. The node aborts and restarts repeatedly until they stop. */
const bad = fc.record({
  bad: one,
  fails: fc.uniqueArray(fc.constantFrom(...DISK_ERRORS), { minLength: 1 }),
  restartAfter: fc.integer({ min: 5, max: 30 }),
  for: span,
});
/** Snapshot corruption, which the node discovers after its next crash. */
const rot = fc.record({ disk: one, rot: fc.constant('snapshot') });
/** A disk wipe, followed by a second crash during the rebuild. */
const lossAndCrash = fc.record({
  lost: one,
  restartAfter: span,
  after: fc.integer({ min: 1, max: 20 }),
});

const log: fc.Arbitrary<StorageInput> = fc.oneof(
  ...[{ fsync: 'always' }, { fsync: 'batch', batchTicks: 2, batchRecords: 5 }].map((synced) =>
    fc.constantFrom(5, 50).map((snapshotEvery): StorageInput => {
      return { kind: 'log', snapshotEvery, ...synced } as StorageInput;
    }),
  ),
);

/** Settings in which read and write quorums intersect (R + W > N), as do write quorums (2W > N). */
const QUORUMS = [
  { replicas: 3, readQuorum: 2, writeQuorum: 2 },
  { replicas: 3, readQuorum: 1, writeQuorum: 3 },
  { replicas: 4, readQuorum: 2, writeQuorum: 3 },
  { replicas: 5, readQuorum: 3, writeQuorum: 3 },
] as const;

type Settings = Partial<StoreOptions> & (typeof QUORUMS)[number];

/**
 * Store settings that guarantee that no acknowledged write is lost: strict, intersecting quorums.
 */
const settings: fc.Arbitrary<Settings> = fc
  .record({
    quorums: fc.constantFrom(...QUORUMS),
    readRepair: fc.constantFrom('none', 'async', 'blocking'),
    readFrom: fc.constantFrom('all', 'quorum'),
    antiEntropy: fc.record({
      kind: fc.constantFrom('full', 'merkle'),
      everyTicks: fc.constantFrom(10, 30),
    }),
    hints: fc.option(fc.constant({ windowTicks: 100, countTowardW: false }), { nil: undefined }),
    maxClockOffsetTicks: fc.constantFrom(undefined, 100),
  })
  .map(({ hints, quorums, maxClockOffsetTicks, ...rest }) => ({
    ...quorums,
    quorum: 'strict',
    clock: 'hybrid',
    operationTimeoutTicks: 30,
    offerRetryTicks: 10,
    ...rest,
    ...(hints === undefined ? {} : { hints }),
    ...(maxClockOffsetTicks === undefined ? {} : { maxClockOffsetTicks }),
  }));

interface Lost {
  readonly lost: Target;
  readonly restartAfter: number;
  readonly after: number;
}

/** Ring changes that operators request at two nodes, possibly concurrently. */
interface Operators {
  readonly kind: 'change' | 'replace' | 'repeat';
  /** The tick of the second operator's command. */
  readonly at: number;
  readonly first: number;
  readonly second: number;
  /** An owner that is temporarily removed or replaced. */
  readonly owner: number;
}

const operators: fc.Arbitrary<Operators> = fc.record({
  kind: fc.constantFrom('change', 'replace', 'repeat'),
  at: fc.constantFrom(150, 155, 165, 350),
  first: node,
  second: node,
  owner: node,
});

/** Returns the steps that add, remove and replace owners while the other faults run. */
function movesWith({ kind, at: then, first, second, owner }: Operators): readonly FaultStep[] {
  const starts: FaultStep = { id: 'n6 starts', at: 90, start: { nodes: [6] } };
  const back: FaultStep = { id: 'back', at: then + 100, addOwner: owner, by: first };
  const last: FaultStep = { id: 'n1 goes after all', at: 700, removeOwner: 1, by: second };
  switch (kind) {
    case 'change':
      return [
        starts,
        { id: 'n6 comes', at: 150, addOwner: 6, by: first },
        { id: 'n1 goes', at: then, removeOwner: 1, by: second },
        last,
      ];
    case 'replace': {
      const other = 1 + (owner % NODES);
      return [
        starts,
        { id: 'n6 replaces one', at: 150, addOwner: 6, replaces: owner, by: first },
        { id: 'n6 replaces another', at: 150, addOwner: 6, replaces: other, by: second },
        back,
        last,
      ];
    }
    case 'repeat':
      return [
        starts,
        { id: 'n6 comes', at: 150, addOwner: 6, by: first },
        { id: 'n6 goes', at: then, removeOwner: 6, by: second },
        { id: 'n6 comes again', at: then + 20, addOwner: 6, by: first },
        { id: 'one goes', at: then + 60, removeOwner: owner, by: second },
        back,
      ];
  }
}

interface Full {
  readonly full: Target;
  readonly for: number;
}

interface Bad {
  readonly bad: Target;
  readonly fails: readonly DiskError[];
  readonly restartAfter: number;
  readonly for: number;
}

function faultsOf(actions: readonly (readonly [number, object])[]): FaultStep[] {
  return actions.flatMap(([when, action], i) => {
    const id = `step ${i + 1}`;
    if ('lost' in action) {
      const { lost: crash, restartAfter, after } = action as Lost;
      return [
        { id, at: when, crash, restartAfter, wipe: true },
        { id: `${id} again`, at: when + restartAfter + after, crash, restartAfter },
      ];
    }
    if ('full' in action) {
      const { full: disk, for: ticks } = action as Full;
      return [
        { id, at: when, disk, full: true },
        { id: `${id} ends`, at: when + ticks, disk, full: false },
      ];
    }
    if ('bad' in action) {
      const { bad: disk, for: ticks, ...more } = action as Bad;
      return [
        { id, at: when, disk, ...more },
        { id: `${id} ends`, at: when + ticks, disk, fails: [] },
      ];
    }
    const trigger = 'when' in action ? {} : { at: when };
    return [{ id, ...trigger, ...action } as FaultStep];
  });
}

/** A scenario with random store settings and a random fault plan. */
export const storePlan: fc.Arbitrary<Scenario> = fc
  .record({
    storage: fc.option(log, { nil: undefined }),
    store: settings,
    stamp: fc.constantFrom('coordinator', 'client'),
    tokens: fc.constantFrom(1, 16),
    lossOfMessages: fc.constantFrom(0, 0.03),
    pending: fc.constantFrom(undefined, 'slot', 'inflate'),
    spareTicks: fc.constantFrom(undefined, 150, 400),
    operators,
  })
  .chain((drawn) => {
    const ofFiles = [
      { weight: 3, arbitrary: powerLoss },
      { weight: 1, arbitrary: rot },
      { weight: 2, arbitrary: bad },
    ];
    const powered = drawn.storage === undefined ? [] : ofFiles;
    const action = fc.oneof(
      { weight: 6, arbitrary: harmless },
      { weight: drawn.pending === undefined ? 0 : 2, arbitrary: amidMoves },
      { weight: drawn.pending === undefined ? 0 : 1, arbitrary: amidEnds },
      { weight: 1, arbitrary: full },
      { weight: 1, arbitrary: loss },
      { weight: 1, arbitrary: lossAndCrash },
      ...powered,
    );
    return fc.array(fc.tuple(at, action), { minLength: 1, maxLength: 8 }).map((actions) => {
      const { storage, stamp, tokens, lossOfMessages, spareTicks } = drawn;
      const { pending } = drawn;
      const faults = faultsOf(actions);
      const grace = (spareTicks ?? 0) + maxClockSkew(faults, DURATION);
      const store = { ...drawn.store, ...(spareTicks === undefined ? {} : { graceTicks: grace }) };
      // If each retry gets a new version, it can overwrite a later write.
      const retries = stamp === 'client' ? 3 : 0;
      const moves = pending === undefined ? [] : movesWith(drawn.operators);
      const movement = { pending, streamFrom: 'replaced', epochCheck: 'on' } as const;
      const scenario = cluster({
        name: 'store plan',
        nodes: NODES + 1,
        later: [NODES + 1],
        durationTicks: DURATION,
        store,
        ...(storage === undefined ? {} : { storage }),
        ring: {
          policy: 'operator',
          hash: 'murmur3',
          tokens,
          ...(pending === undefined ? {} : { ...movement, pending }),
        },
        network: {
          delay: { distribution: 'uniform', minTicks: 1, maxTicks: 3 },
          loss: { probability: lossOfMessages, firstTick: 50, lastTick: 600 },
        },
        workload: {
          announcements: [],
          operations: [],
          clients: {
            count: 3,
            loop: 'open',
            intervalTicks: 6,
            timeoutTicks: 50,
            retries,
            keys: { count: KEYS, distribution: 'uniform' },
            mix: { read: 0.5, update: 0.2, put: 0.2, delete: 0.1 },
            backoffTicks: 5,
            firstTick: 60,
            lastTick: 600,
            stamp,
          },
        },
        faults: [...moves, ...faults],
      });
      return { ...scenario, expect: guaranteedChecks(scenario) };
    });
  });

const keys = Array.from({ length: KEYS }, (_, i) => `k${i + 1}`);

/**
 * Runs a scenario and returns the violated guarantees, or undefined if it exceeded the fault
 * budget.
 */
export function violatedGuarantees(scenario: Scenario, seed: string): string[] | undefined {
  const folds = new SinkRegistry(scenario);
  const judges = scenario.expect.map((expectation) =>
    createEvaluator(expectation, scenario, folds),
  );
  const budget = new FaultBudget(scenario, keys);
  const run = runToEnd(scenario, seed, [...folds.sinks, budget]);
  if (budget.exceeded.length > 0) return undefined;
  return judges.flatMap((judge) => {
    // Some plans never exercise some checks.
    const { check, verdict, reason } = finalizeDefaultVerdict(judge(run, scenario.durationTicks));
    return verdict === 'pass' ? [] : [`${check}: ${verdict}: ${reason}`];
  });
}
