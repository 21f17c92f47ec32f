/** A failure that the simulator has seen reaches the test's author. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import gossip from '../../../examples/gossip-membership';
import {
  cluster,
  runScenario,
  saveRun,
  type Scenario,
  type Simulation,
  simulation,
} from '../../../src/index';
import { callInScope } from '../../../src/api/simulation/test-end';
import '../../../src/jest/index';
import { seededTest } from '../../../src/jest/test-seeds';

/** Returns the failures with which a test would end. */
function failuresOf(body: () => unknown): string[] {
  const { end } = callInScope(body);
  try {
    end();
    return [];
  } catch (error) {
    return (error as Error).message.replace(/\n +/g, ' ').split('\n\n');
  }
}

const SITE = /\nAt: failures\.integration\.ts:\d+/;
const invariants = { neverTrue: () => false };
const BROKEN = cluster({ duration: '1min', nodes: 3 }, { protocol: { ...gossip, invariants } });
const HASTY = cluster({ duration: '2min', nodes: 3, expect: ['noFalseRemovals'] });
const RING = cluster({
  duration: '2min',
  nodes: 5,
  later: ['n5'],
  replication: {},
  ring: { pending: 'slot' },
});

function isolate(sim: Simulation): Simulation {
  sim.settle().partition([['n1', 'n2'], ['n3']]);
  return sim.runFor('30s');
}

function replaceLeaver(sim: Simulation): Simulation {
  sim.settle().inject({ removeOwner: 'n4' });
  sim.runUntil(() => sim.node('n1').status()!.ring!.movement).restart('n5');
  sim.inject({ addOwner: { node: 'n5', replaces: 'n4' } });
  return sim.runFor('1s');
}

type Case = [
  string,
  Scenario,
  (sim: Simulation) => Simulation,
  RegExp,
  (sim: Simulation) => unknown,
];

const CASES: Case[] = [
  [
    'a violated invariant',
    BROKEN,
    (sim) => sim.settle(),
    /^An invariant failed: n\d violated neverTrue at /,
    (sim) => sim.events.where({ kind: 'invariantViolated' }),
  ],
  [
    'a failed check',
    HASTY,
    isolate,
    /^The scenario's `expect` is not met: noFalseRemovals: failed: /,
    (sim) => {
      expect(sim).toHaveFalseRemovals();
    },
  ],
  [
    'a refused ring change',
    RING,
    replaceLeaver,
    /^The addOwner step at \S+ m?s was refused for n4: the node is already leaving/,
    (sim) => sim.events.filter(({ kind }) => kind === 'moveRefused'),
  ],
  [
    'a ring change that its node forgets',
    RING,
    (sim) => {
      sim.settle().inject({ removeOwner: 'n4' });
      sim.crash('n1');
      return sim.runFor('1s');
    },
    /^The removeOwner step at \S+ m?s was lost: n1/,
    (sim) => sim.events.where({ kind: 'ringChanged' }),
  ],
  [
    'a step that an assumption rules out',
    cluster(
      { duration: '1min', nodes: 3 },
      { protocol: { ...gossip, assumptions: { never: () => false } } },
    ),
    (sim) => {
      sim.settle().crash('n3');
      return sim.runFor(1);
    },
    /^The crash step at \S+ m?s had no effect: it would break an assumption/,
    (sim) => sim.idleSteps,
  ],
  [
    'a step that reaches only some of its nodes',
    cluster({ duration: '1min', nodes: 3, preset: 'production' }),
    (sim) => {
      sim.settle().restart('n2');
      sim.inject({ plant: { nodes: ['n1', 'n2'], key: 'k', deleted: true } });
      return sim.runFor(1);
    },
    /^The plant step at \S+ m?s skipped n2/,
    (sim) => sim.idleSteps,
  ],
];

describe.each(CASES)('%s', (_, scenario, provoke, message, look) => {
  test('does not fail a test that looks at it', () => {
    expect(failuresOf(() => look(provoke(simulation(scenario))))).toEqual([]);
  });

  test('is ignored with `strict: false`', () => {
    expect(failuresOf(() => provoke(simulation(scenario, { strict: false })))).toEqual([]);
  });

  test('makes the wait throw with `strict`, and is then not reported again', () => {
    const run = () => provoke(simulation(scenario, { strict: true }));
    expect(
      failuresOf(() => {
        expect(run).toThrow(/\nRun: cluster, seed 1/);
      }),
    ).toEqual([]);
  });

  test('fails the test once for all seeds, with the line of the test', () => {
    const failures = failuresOf(() =>
      [1, 2].map((seed) => provoke(simulation(scenario, { seed }))),
    );
    expect(failures).toEqual([expect.stringMatching(message)]);
    expect(failures[0]).toMatch(SITE);
  });
});

test('a look at something else, or before the failure, does not count', () => {
  const failures = failuresOf(() => {
    const sim = simulation(HASTY).settle();
    expect(sim).not.toHaveFalseRemovals();
    expect(isolate(sim)).toHaveJoined();
  });
  expect(failures).toHaveLength(1);
});

test('saving a run is no look at its failures', () => {
  const directory = mkdtempSync(join(tmpdir(), 'ringsim-failures-'));
  const failures = failuresOf(() => {
    saveRun(isolate(simulation(HASTY)).finish(), directory);
    saveRun(simulation(BROKEN).finish(), directory);
  });
  rmSync(directory, { recursive: true });
  expect(failures).toEqual([
    expect.stringContaining('noFalseRemovals'),
    expect.stringContaining('neverTrue'),
  ]);
});

test('a query that misses a violation is no look at it', () => {
  const failures = failuresOf(() => {
    const sim = simulation(BROKEN).settle();
    const missed = { kind: 'invariantViolated', time: 59_000 } as const;
    expect(sim.events.where({ ...missed, time: { from: missed.time } })).toEqual([]);
    expect(
      sim.events.where({ kind: ['invariantViolated', 'crashed'], time: { from: '59s' } }),
    ).toEqual([]);
    expect(sim.events.some((e) => e.kind === 'invariantViolated' && e.time < 0)).toBe(false);
    expect(sim.events).not.toContainEqual(expect.objectContaining(missed));
    expect(sim).not.toHaveEventsInOrder([missed]);
    expect(sim.events.filter(({ node }) => node !== undefined)).not.toEqual([]);
  });
  expect(failures).toEqual([expect.stringContaining('neverTrue')]);
});

test("the end of a run reports a scenario's step that found no node", () => {
  const scenario = cluster({ duration: '10s', nodes: 3 }).at('4s').crash('n2').at('5s').crash('n2');
  expect(failuresOf(() => runScenario(scenario).idleSteps)).toEqual([]);
  expect(failuresOf(() => runScenario(scenario))).toEqual([
    expect.stringMatching(/^The run is undecided, because the step .* had no effect/),
  ]);
  expect(() => runScenario(scenario, { strict: true })).toThrow('had no effect');
  expect(failuresOf(() => simulation(scenario).runUntil('4500ms'))).toEqual([]);
  expect(failuresOf(() => simulation(scenario).runUntil('6s'))).toHaveLength(1);
  expect(failuresOf(() => simulation(scenario).runUntil('6s').idleSteps)).toEqual([]);
});

test('a run that left a step or a property untested does not meet its expectations', () => {
  const idle = HASTY.when({ event: 'removed' }).crash('n2');
  const calm = (nodes: ReadonlyMap<string, unknown>) =>
    !Reflect.get(Object(nodes.get('n1')), 'typo');
  const blind = cluster(
    { duration: '1s', nodes: 3 },
    { protocol: { ...gossip, invariants: { calm } } },
  );
  for (const scenario of [idle, blind]) {
    const run = runScenario(scenario, { strict: false });
    expect(() => {
      expect(run).toMeetExpectations();
    }).toThrow('coverage: undecided');
    expect(failuresOf(() => simulation(scenario).runFor('500ms'))).toContainEqual(
      expect.stringContaining('The run is undecided'),
    );
  }
  expect(
    failuresOf(() => {
      expect(runScenario(blind)).invariants();
    }),
  ).toEqual([expect.stringContaining('such as `typo`')]);
});

test('a call rejects options that it would ignore', () => {
  const sim = simulation(HASTY);
  expect(() => sim.runUntil('1s' as never, { within: 1 })).toThrow('too many arguments');
  expect(() => simulation({ ...HASTY, expcet: [] } as Scenario)).toThrow('did you mean expect?');
});

test('a check that stays undecided fails the test, whether or not the run has finished', () => {
  const scenario = cluster({
    duration: '10s',
    nodes: 3,
    replication: {},
    expect: ['linearizable'],
  });
  expect(() => runScenario(scenario, { strict: true })).toThrow('linearizable: undecided');
  const undecided = [expect.stringContaining('linearizable: undecided')];
  expect(failuresOf(() => runScenario(scenario))).toEqual(undecided);
  expect(failuresOf(() => simulation(scenario).settle())).toEqual(undecided);
});

test('a matcher that passes with weaker options is no look at a failed check', () => {
  const scenario = cluster({
    duration: '2s',
    nodes: 3,
    expect: [{ messageLoad: { atMost: '1/min' } }],
  });
  const weaker = () => {
    expect(runScenario(scenario)).messageLoad({ atMost: '1000/s' });
  };
  expect(failuresOf(weaker)).toEqual([expect.stringContaining('messageLoad: failed')]);
});

test('a check that passes in the end is no failure, even if another run came between', () => {
  const scenario = cluster({ duration: '3min', nodes: 3, expect: ['viewsAgree'] });
  const interleaved = () => {
    const sim = isolate(simulation(scenario)).runFor('1min');
    runScenario(scenario);
    simulation(HASTY).settle();
    sim.heal();
    sim.finish();
  };
  expect(failuresOf(interleaved)).toEqual([]);
});

test('`skipChecks` turns off the invariants', () => {
  const options = { duration: '1s', nodes: 3, skipChecks: ['invariants'] } as const;
  const scenario = cluster(options, { protocol: { ...gossip, invariants } });
  expect(failuresOf(() => runScenario(scenario))).toEqual([]);
});

test('a strict wait may wait for a violation', () => {
  const sim = simulation(BROKEN, { strict: true });
  sim.runUntil(() => sim.events.where({ kind: 'invariantViolated' })).settle();
  expect(sim).not.invariants();
});

test('a check that may still pass fails a strict run only at its end', () => {
  const scenario = cluster({ duration: '3min', nodes: 3, expect: ['viewsAgree'] });
  const cut = () => isolate(simulation(scenario, { strict: true })).runFor('1min');
  const healed = () => {
    const sim = cut();
    expect(sim).not.viewsAgree();
    sim.heal();
    sim.settle();
  };
  expect(failuresOf(healed)).toEqual([]);
  expect(failuresOf(cut)).toEqual([expect.stringContaining('viewsAgree: failed')]);
  expect(() => cut().finish()).toThrow('viewsAgree: failed');
});

test.each([
  ['written', {}],
  ['generated', { faults: true }],
])('runScenario with %s faults reports its checks', (name, options) => {
  const scenario = cluster(
    { duration: '20s', nodes: 3 },
    { protocol: { ...gossip, invariants: { [name]: () => false } } },
  );
  const run = () => runScenario(scenario, options);
  expect(failuresOf(() => run().expected)).toEqual([]);
  expect(
    failuresOf(() => {
      expect(run()).not.toMeetExpectations();
    }),
  ).toEqual([]);
  expect(failuresOf(run)).toEqual([expect.stringMatching(SITE)]);
  expect(() => runScenario(scenario, { ...options, strict: true })).toThrow('An invariant failed');
});

test('a failure under `expectFailure` is none, but its absence is', () => {
  const scenario = cluster({ duration: '1min', nodes: 3, expectFailure: ['noFalseRemovals'] });
  isolate(simulation(scenario, { strict: true })).finish();
  expect(() => runScenario(scenario, { strict: true })).toThrow('`expectFailure` is not met');
});

describe('test.seeds', () => {
  const options = { duration: '1s', nodes: 2 } as const;
  const scenario = cluster(options);
  const shared = simulation(scenario);
  type Body = (context: { seed: string }) => unknown;

  function runSeeds(body: Body): Promise<unknown> {
    const bodies: (() => unknown)[] = [];
    seededTest(
      (_, each) => bodies.push(each),
      () => ({}),
    )(3)('a test', body);
    return Promise.all(bodies.map((each) => Promise.try(each)));
  }

  test.each<[string, Body]>([
    ['takes no seed', () => simulation(scenario)],
    ['does not pass its seed on', ({ seed }) => [seed, runScenario(scenario)]],
    ['passes a fixed seed', () => simulation(scenario, { seed: 7 })],
    ['reads its seed, but passes another', ({ seed }) => [seed, simulation(scenario, { seed: 1 })]],
    ['uses the run of a hook', () => shared.runFor(1)],
    ['begins its run after an await', () => Promise.resolve().then(() => simulation(scenario))],
  ])('fails a test that %s', async (_, body) => {
    await expect(runSeeds(body)).rejects.toThrow("the run ignores the test's seed");
  });

  test.each<[string, Body]>([
    ['passes its seed to the run', ({ seed }) => simulation(scenario, { seed })],
    ['passes it to the scenario', ({ seed }) => simulation(cluster(options, { seed }))],
    ['also has a baseline', ({ seed }) => [simulation(scenario), simulation(scenario, { seed })]],
    ['derives a seed', ({ seed }) => simulation(scenario, { seed: 7 * Number(seed) })],
    [
      'has a baseline, and awaits',
      async ({ seed }) => {
        await Promise.resolve(simulation(scenario));
        simulation(scenario, { seed });
      },
    ],
    ['has no run', () => undefined],
    ['opts out', () => simulation(scenario, { strict: false })],
  ])('accepts a test that %s', async (_, body) => {
    await expect(runSeeds(body)).resolves.toHaveLength(3);
  });

  test('adds the replay command to a failure of a run', async () => {
    const body: Body = ({ seed }) => simulation(BROKEN, { seed }).settle();
    await expect(runSeeds(body)).rejects.toThrow(/neverTrue[^]*Replay: /);
  });
});
