import '../../src/jest';
import { cluster, runScenario, simulation } from '../../src/index';
import { messageOf } from './support/observations';
import { clusterInTicks } from '../support/cluster-in-ticks';

const STORE = clusterInTicks({ nodes: 5, store: true, durationTicks: 200 });

function written() {
  const sim = simulation(STORE).runUntil(50);
  sim.node('n1').create('k', 'v');
  sim.runUntil(60).crash('n4');
  return sim;
}

test('each check passes on a healthy run', () => {
  const sim = written().runUntil(110);
  sim.node('n2').read('k');
  sim.node('n3').create('gone', 'w');
  sim.runUntil(120).node('n3').read('k');
  sim.node('n3').delete('gone');
  sim.runUntil(130).node('n2').read('gone');
  const run = sim.finish();
  expect(run).viewsAgree();
  expect(run).failedRemoved({ withinTicks: 30 });
  expect(run).noFalseRemovals();
  expect(run).replicated({ copies: 3 });
  expect(run).acknowledgedWritesSurvive();
  expect(run).deletesStayDeleted();
  expect(run).readsWereWritten();
  expect(run).writesReachQuorum();
  expect(run).replicasAgree({ withinTicks: 30 });
  expect(run).readsAreMonotone();
  expect(run).versionsNeverFall();
  expect(run).quorumsMeet();
  expect(run).quorumsKeepAcknowledged();
  expect(run).availability({ atLeast: 1 });
  expect(run).messageLoad({ atMost: 5000 });
  expect(run).outcome({ operation: 'step 1', is: 'ok', value: 'v' });
});

test('a failed check reports the reason', () => {
  const run = written().finish();
  expect(run).not.messageLoad({ atMost: 1 });
  expect(run).not.outcome({ operation: 'step 1', is: 'fail' });
  expect(run).not.replicated({ copies: 4, withinTicks: 10 });
  expect(
    messageOf(() => {
      expect(run).outcome({ operation: 'step 1', is: 'unknown' });
    }),
  ).toContain('Received: operation "step 1" had outcome ok ("v")');
});

test('an undecided check fails with and without `not`', () => {
  const sim = written().runUntil(70);
  const told = [expect(sim), expect(sim).not].flatMap((said) => [
    messageOf(() => {
      said.failedRemoved();
    }),
    messageOf(() => {
      said.storageKeepsAcknowledged();
    }),
  ]);
  const early = expect.stringMatching(
    /undecided: 4 of 4 live nodes, including n1, have not removed n4, .* \(too early to decide: needs a run of \d+ ticks\)/,
  ) as string;
  const nothing = expect.stringContaining('undecided: no recoveries to check') as string;
  expect(told).toEqual([early, nothing, early, nothing]);
  expect(told[0]).toContain('Expected: failedRemoved to pass');
  expect(told[2]).toContain('Expected: failedRemoved to fail');
});

test("a violated invariant is reported with the check's message", () => {
  const store = { readQuorum: 1, writeQuorum: 1 };
  const faults = [{ id: 'p', at: 55, partition: [{ nodes: [1, 2] }, { nodes: [3] }] }];
  const run = simulation(clusterInTicks({ nodes: 3, store, faults, durationTicks: 200 })).runUntil(
    50,
  );
  run.node('n1').create('k', 'v');
  run.runUntil(60).node('n1').update('k', 'w');
  // The partition keeps the write from n3, which forms a read quorum by itself.
  run.runUntil(65).node('n3').read('k');
  run.runUntil(70);
  expect(run).writesReachQuorum();
  expect(run).not.quorumsMeet();
  expect(
    messageOf(() => {
      expect(run).quorumsMeet();
    }),
  ).toMatch(
    /Received: a read of "k" at tick \d+ reached no replica with the latest acknowledged write/,
  );
});

test('noFalseRemovals fails if a partition outlasts the removal timeout', () => {
  const faults = [
    { id: 'p', at: 50, partition: [{ nodes: [1, 2] }, { nodes: [3, 4, 5] }], for: 40 },
  ];
  const run = runScenario({ ...STORE, faults });
  expect(run).not.noFalseRemovals();
  expect(runScenario({ ...STORE, faults: [{ ...faults[0]!, for: 12 }] })).noFalseRemovals();
});

test('rejects a misspelled parameter', () => {
  const run = written().finish();
  expect(() => {
    expect(run).not.messageLoad({ atmost: 1 } as never);
  }).toThrow(TypeError);
});

function crashed(membership: { readonly failTicks?: number; readonly removeTicks?: number } = {}) {
  const faults = [{ id: 'c', at: 60, crash: { nodes: [3] } }];
  return runScenario(clusterInTicks({ nodes: 5, durationTicks: 200, membership, faults }));
}

test('detectionTime', () => {
  const slow = crashed({ removeTicks: 60 });
  expect(crashed()).detectionTime({ firstTicks: 21, allTicks: 26 });
  expect(slow).not.detectionTime({ firstTicks: 21 });
  expect(slow).not.detectionTime({ allTicks: 26 });
  expect(slow).detectionTime({ of: 'suspicion', firstTicks: 6, allTicks: 11 });
  expect(crashed({ failTicks: 20 })).not.detectionTime({ of: 'suspicion', firstTicks: 6 });
});

test('disseminationTime', () => {
  expect(crashed()).disseminationTime({ atMostTicks: 5 });
  expect(crashed()).not.disseminationTime({ atMostTicks: 0 });
});

test('falseSuspicions', () => {
  const pause = [{ id: 'p', at: 60, pause: { nodes: [3] }, for: 14 }];
  const scenario = clusterInTicks({ nodes: 5, durationTicks: 200, faults: pause });
  const late = { ...scenario.cluster.membership, failTicks: 19 };
  const patient = { ...scenario, cluster: { ...scenario.cluster, membership: late } };
  expect(runScenario(patient)).falseSuspicions({ atMost: 0 });
  const paused = runScenario(scenario);
  expect(paused).not.falseSuspicions({ atMost: 3 });
  expect(
    messageOf(() => {
      expect(paused).falseSuspicions({ atMost: 0 });
    }),
  ).toMatch(/Received: a live node was suspected \d+ times \(limit: 0\)/);
});

test('a run exposes its measurements', () => {
  const run = crashed();
  expect(run.measures.failures).toMatchObject([{ node: 3, at: 60, removed: { by: 4 } }]);
  expect(run.measures.load.kinds.map(({ kind }) => kind)).toContain('gossip');
});

test('a later purge does not excuse an earlier read', () => {
  const replication = { r: 1, tombstoneGrace: '5s' } as const;
  const sim = simulation(cluster({ duration: '40s', nodes: 3, replication }));
  sim.runUntil('5s').node('n1').put('k', 'old');
  sim.runUntil('6s').partition([['n1', 'n2'], ['n3']]);
  sim.runUntil('7s').node('n1').put('k', 'new');
  sim.runUntil('8s').node('n1').read('k');
  sim.runUntil('9s').node('n3').read('k');
  sim.runUntil('10s').heal();
  sim.runUntil('20s').node('n1').delete('k');
  expect(sim.finish()).sometimes({ kind: 'purged' });
  expect(sim).not.readsAreMonotone();
});

test('an operation in progress is not stuck merely because the run has far to go', () => {
  const sim = written();
  sim.node('n1').read('k');
  expect(sim.runUntil(61)).availability({ atLeast: 1 });
});

test('a check that the scenario could not list is rejected, even with `not`', () => {
  const atomic = simulation(cluster({ duration: '1s', nodes: 3, preset: 'production' }));
  expect(() => {
    expect(atomic).not.writesReachQuorum();
  }).toThrow('writesReachQuorum cannot be combined with `replication.atomic`');
});
