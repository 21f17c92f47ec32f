/** Runs each check on a scenario that passes it and on a misconfigured variant that fails it. */

import '../../../src/jest';
import { Expectations } from '../../../src/analysis/checks/expectations';
import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { clientAddress } from '../../../src/host/base/address';
import { cluster, type ClusterOptions } from '../../../src/scenario/builder/cluster';
import type { Expectation } from '../../../src/scenario/model/expectation';
import type { NetworkOptions } from '../../../src/simulation/network/emulnet';
import type { ClientsOptions } from '../../../src/scenario/sections/clients';
import type { OperationStep, Script } from '../../../src/scenario/sections/workload';
import { scaledTrials } from '../../support/trials';

const DURATION = 400;
const CRASH: FaultStep = { id: 'c', at: 60, crash: { nodes: [3] } };
/** Partitions the cluster from tick 60 to tick 110. */
const PARTITION: FaultStep = {
  id: 'p',
  at: 60,
  for: 50,
  partition: [{ nodes: [1, 2] }, { nodes: [3, 4, 5] }],
};
/** Also partitions the clients, so that each can reach only one side. */
const APART: FaultStep = {
  ...PARTITION,
  for: 70,
  partition: [
    { nodes: [1, 2, ...[1, 2].map(clientAddress)] },
    { nodes: [3, 4, 5, ...[3, 4, 5].map(clientAddress)] },
  ],
};
const BUSY: ClientsOptions = {
  count: 5,
  loop: 'open',
  intervalTicks: 4,
  keys: { count: 4, distribution: 'uniform' },
  mix: { read: 0.5, update: 0.3, delete: 0.2 },
  timeoutTicks: 15,
  retries: 8,
  backoffTicks: 1,
  firstTick: 20,
  lastTick: DURATION - 20,
};

/** Each key is deleted once, so more keys give more chances of resurrection. */
const MANY_KEYS = { count: 60, distribution: 'uniform' } as const;
const READERS = { read: 0.7, update: 0.15, delete: 0.15 };
const MOSTLY_READ = { read: 0.6, update: 0.4, delete: 0 };

function clients(changes: Partial<ClientsOptions> = {}): Script {
  return { announcements: [], operations: [], clients: { ...BUSY, ...changes } };
}

function loss(probability: number): Partial<NetworkOptions> {
  return { loss: { probability, firstTick: 0, lastTick: DURATION } };
}

type Options = Partial<ClusterOptions>;

function run(options: Options, seed: string) {
  return runAsWritten(cluster({ nodes: 5, durationTicks: DURATION, ...options }), { seed });
}

/** Returns the check's name and verdict. */
function verdictOf(expectation: Expectation, options: Options, seed: string): string {
  const [expected] = run({ ...options, expect: [expectation] }, seed).expected;
  return `${expected!.verdict.check} ${expected!.verdict.verdict}`;
}

const write = (id: string, at: number, coordinator: number): OperationStep => ({
  id,
  at,
  operation: 'create',
  key: 'k',
  value: 'v',
  coordinator,
});

/** Each entry has a check, options that pass it, and overrides that make it fail. */
const TWINS: readonly (readonly [Expectation, Options, Options])[] = [
  [
    { check: 'viewsAgree', withinTicks: 60 },
    { faults: [CRASH] },
    { membership: { removeTicks: 1000 } },
  ],
  [
    { check: 'failedRemoved', withinTicks: 60 },
    { faults: [CRASH] },
    { membership: { removeTicks: 1000 } },
  ],
  [
    { check: 'noFalseRemovals' },
    { faults: [PARTITION], membership: { removeTicks: 80 } },
    { membership: { removeTicks: 20 } },
  ],
  [
    { check: 'acknowledgedWritesSurvive' },
    {
      store: true,
      faults: [APART],
      membership: { removeTicks: 100 },
      workload: clients({ mix: MOSTLY_READ, retries: 1 }),
    },
    // Each side removes the other and continues alone (split brain).
    { membership: { removeTicks: 20 } },
  ],
  [
    { check: 'acknowledgedWritesSurvive' },
    { store: true, workload: clients({ mix: MOSTLY_READ }), network: loss(0.2) },
    { store: { readQuorum: 1, writeQuorum: 1 } },
  ],
  [
    { check: 'deletesStayDeleted' },
    {
      store: true,
      network: loss(0.2),
      workload: clients({ count: 20, intervalTicks: 2, keys: MANY_KEYS, mix: READERS }),
    },
    { store: { readQuorum: 1, writeQuorum: 1 } },
  ],
  [
    { check: 'replicated', copies: 3, withinTicks: 60 },
    {
      store: true,
      faults: [CRASH],
      workload: { announcements: [], operations: [write('w', 30, 1)] },
    },
    { store: { replicas: 2 } },
  ],
  [
    { check: 'availability', atLeast: 0.95 },
    { store: true, workload: clients({ mix: MOSTLY_READ }), network: loss(0.2) },
    { workload: clients({ mix: MOSTLY_READ, retries: 0 }) },
  ],
  [
    { check: 'messageLoad', atMost: 1000 },
    { membership: { periodTicks: 5, failTicks: 25, removeTicks: 100 } },
    { membership: { periodTicks: 1 } },
  ],
  [
    { check: 'outcome', operation: 'w', is: 'ok' },
    {
      store: true,
      workload: { announcements: [], operations: [write('w', 90, 2)] },
      faults: [PARTITION],
      membership: { removeTicks: 20 },
    },
    { store: { writeQuorum: 3 }, network: loss(1) },
  ],
];

describe.each(TWINS)('%j', (expectation, good, wrong) => {
  test.seeds(scaledTrials(20))('passes', ({ seed }) => {
    expect(verdictOf(expectation, good, seed)).toBe(`${expectation.check} pass`);
  });

  test.seeds(scaledTrials(20))('fails when misconfigured', ({ seed }) => {
    const options = { ...good, ...wrong };
    expect(verdictOf(expectation, options, seed)).toBe(`${expectation.check} fail`);
  });
});

describe('expectFailure', () => {
  const one = (expectation: Expectation, isToFail: boolean, options: Options = {}) => {
    const expect_ = isToFail ? { expectFailure: [expectation] } : { expect: [expectation] };
    const [expected] = run({ ...options, ...expect_ }, '1').expected;
    const { verdict, result } = expected!;
    return [expected!.isToFail, verdict.verdict, result];
  };
  const load = (atMost: number): Expectation => ({ check: 'messageLoad', atMost });

  test('inverts the result of a check', () => {
    expect(one(load(1), false)).toEqual([false, 'fail', 'fail']);
    expect(one(load(1), true)).toEqual([true, 'fail', 'pass']);
    expect(one(load(1e6), false)).toEqual([false, 'pass', 'pass']);
    expect(one(load(1e6), true)).toEqual([true, 'pass', 'fail']);
  });

  test('leaves an undecided check undecided', () => {
    const late = { faults: [{ ...CRASH, at: DURATION - 5 }] };
    for (const isToFail of [false, true]) {
      expect(one({ check: 'viewsAgree' }, isToFail, late)).toEqual([
        isToFail,
        'unknown',
        'unknown',
      ]);
    }
    expect(one({ check: 'availability', atLeast: 0.5 }, true)).toEqual([
      true,
      'unknown',
      'unknown',
    ]);
  });

  test('results follow the expect results, in declaration order', () => {
    const scenario = { expect: [load(1), load(2)], expectFailure: [load(3)] };
    const { expected } = run(scenario, '1');
    expect(expected.map(({ expectation }) => expectation)).toEqual([load(1), load(2), load(3)]);
  });
});

test('checks do not affect the run', () => {
  const plain = run({ store: true, workload: clients() }, '7');
  expect(plain.expected).toEqual([]);
  const expecting = run(
    { store: true, workload: clients(), expect: TWINS.map(([expectation]) => expectation) },
    '7',
  );
  expect(expecting.fingerprint).toBe(plain.fingerprint);
});

test('reasons include the measured figures', () => {
  const { expected } = run(
    {
      store: true,
      workload: clients(),
      expect: [
        { check: 'availability', atLeast: 0.5 },
        { check: 'messageLoad', atMost: 1 },
      ],
    },
    '1',
  );
  const [available, load] = expected.map(({ verdict }) => verdict.reason);
  expect(available).toMatch(/^\d+ of \d+ operations were answered$/);
  expect(load).toMatch(/^\d+\.\d messages per node every 1000 ticks \(limit: 1\)$/);
});

test('withinTicks overrides the settle time derived from the scenario', () => {
  const at = (withinTicks?: number) => {
    const faults = [{ ...CRASH, at: DURATION - 50 }];
    const expectation = {
      check: 'viewsAgree' as const,
      ...(withinTicks === undefined ? {} : { withinTicks }),
    };
    const membership = { removeTicks: 200 };
    return verdictOf(expectation, { faults, membership }, '1');
  };
  expect([at(), at(49), at(50)]).toEqual([
    'viewsAgree unknown',
    'viewsAgree fail',
    'viewsAgree unknown',
  ]);
});

test('only the trackers that the checks need are attached', () => {
  const kindsFor = (...expect: Expectation[]) => {
    const { sinks } = new Expectations(
      cluster({ nodes: 5, store: true, durationTicks: 9, expect }),
    );
    return sinks.map(({ constructor }) => constructor.name);
  };
  expect(kindsFor()).toEqual([]);
  expect(kindsFor({ check: 'messageLoad', atMost: 1 })).toEqual(['MessageLoadCheck']);
  expect(kindsFor({ check: 'viewsAgree' }, { check: 'failedRemoved' })).toEqual(['ViewTracker']);
  expect(kindsFor(...TWINS.map(([expectation]) => expectation)).sort()).toEqual([
    'AvailabilityCheck',
    'LastFault',
    'MessageLoadCheck',
    'ReplicaDeadline',
    'ScriptedOutcomes',
    'StaleReadDetector',
    'ViewTracker',
  ]);
  expect(kindsFor({ check: 'replicated' }, { check: 'replicated', copies: 2 })).toHaveLength(2);
  expect(kindsFor({ check: 'replicasAgree' }, { check: 'replicated' })).toEqual(['ReplicaTracker']);
  expect(
    kindsFor(
      { check: 'readsWereWritten' },
      { check: 'writesReachQuorum' },
      { check: 'readsAreMonotone' },
      { check: 'versionsNeverFall' },
      { check: 'quorumsMeet' },
      { check: 'quorumsKeepAcknowledged' },
      { check: 'oneVersionPerRequest' },
      { check: 'storageKeepsAcknowledged' },
    ),
  ).toEqual([
    'ReadsWereWritten',
    'WritesReachQuorum',
    'PurgeTracker',
    'ReadsAreMonotone',
    'VersionsNeverFall',
    'QuorumsMeet',
    'QuorumsKeepAcknowledged',
    'OneVersionPerRequest',
    'StorageKeepsAcknowledged',
  ]);
});

test('each replicated check uses its own number of copies', () => {
  const scenario: Options = {
    store: true,
    workload: { announcements: [], operations: [write('w', 30, 1)] },
    expect: [
      { check: 'replicated' },
      { check: 'replicated', copies: 4 },
      { check: 'replicated', copies: 2 },
    ],
  };
  const { expected } = run(scenario, '1');
  expect(expected.map(({ verdict }) => verdict.verdict)).toEqual(['pass', 'fail', 'pass']);
});
