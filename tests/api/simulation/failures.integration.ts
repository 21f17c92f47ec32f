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
import '../../../src/jest/index';
import { seededTest } from '../../../src/jest/test-seeds';

/** Returns what is printed once `body` has returned. */
async function warningsOf(body: () => unknown): Promise<string[]> {
  const warn = jest.spyOn(console, 'warn').mockImplementation(() => undefined);
  await body();
  await Promise.resolve();
  const printed = warn.mock.calls.map(([text]) => String(text).replace(/\n +/g, ' '));
  warn.mockRestore();
  return printed;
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
  test('prints nothing if the test looks at it', async () => {
    expect(await warningsOf(() => look(provoke(simulation(scenario))))).toEqual([]);
  });

  test('makes the wait throw with `strict`, and then prints nothing', async () => {
    const run = () => provoke(simulation(scenario, { strict: true }));
    expect(
      await warningsOf(() => {
        expect(run).toThrow(/\nRun: cluster, seed 1/);
      }),
    ).toEqual([]);
  });

  test('warns once for all seeds, with the line of the test', async () => {
    const printed = await warningsOf(() =>
      [1, 2].map((seed) => provoke(simulation(scenario, { seed }))),
    );
    expect(printed).toEqual([expect.stringMatching(message)]);
    expect(printed[0]).toMatch(SITE);
  });
});

test('a look at something else, or before the failure, does not count', async () => {
  const printed = await warningsOf(() => {
    const sim = simulation(HASTY).settle();
    expect(sim).not.toHaveFalseRemovals();
    expect(isolate(sim)).toHaveJoined();
  });
  expect(printed).toHaveLength(1);
});

test('saving a run is no look at its failures', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'ringsim-failures-'));
  const printed = await warningsOf(() => {
    saveRun(isolate(simulation(HASTY)).finish(), directory);
    saveRun(simulation(BROKEN).finish(), directory);
  });
  rmSync(directory, { recursive: true });
  expect(printed).toEqual([
    expect.stringContaining('noFalseRemovals'),
    expect.stringContaining('neverTrue'),
  ]);
});

test('a query that misses a violation is no look at it', async () => {
  const printed = await warningsOf(() => {
    const sim = simulation(BROKEN).settle();
    const missed = { kind: 'invariantViolated', time: 59_000 } as const;
    expect(sim.events.where({ ...missed, time: { from: missed.time } })).toEqual([]);
    expect(
      sim.events.where({ kind: ['invariantViolated', 'crashed'], time: { from: '59s' } }),
    ).toEqual([]);
    expect(sim.events.some((e) => e.kind === 'invariantViolated' && e.time < 0)).toBe(false);
    expect(sim.events).not.toContainEqual(expect.objectContaining(missed));
    expect(sim).not.toHaveEventsInOrder([missed]);
  });
  expect(printed).toEqual([expect.stringContaining('neverTrue')]);
});

test("the end of a run reports a scenario's step that found no node", async () => {
  const scenario = cluster({ duration: '10s', nodes: 3 }).at('4s').crash('n2').at('5s').crash('n2');
  expect(await warningsOf(() => runScenario(scenario).idleSteps)).toEqual([]);
  expect(await warningsOf(() => runScenario(scenario))).toEqual([
    expect.stringMatching(/^The scenario's crash step .* had no effect/),
  ]);
  expect(() => runScenario(scenario, { strict: true })).toThrow('had no effect');
});

test('a check that stays undecided fails a strict run', () => {
  const scenario = cluster({
    duration: '10s',
    nodes: 3,
    replication: {},
    expect: ['linearizable'],
  });
  expect(() => runScenario(scenario, { strict: true })).toThrow('linearizable: undecided');
});

test('a strict wait may wait for a violation', () => {
  const sim = simulation(BROKEN, { strict: true });
  sim.runUntil(() => sim.events.where({ kind: 'invariantViolated' })).settle();
  expect(sim).not.invariants();
});

test('a check that may still pass fails a strict run only at its end', async () => {
  const scenario = cluster({ duration: '3min', nodes: 3, expect: ['viewsAgree'] });
  const cut = () => isolate(simulation(scenario, { strict: true })).runFor('1min');
  const healed = () => {
    const sim = cut();
    expect(sim).not.viewsAgree();
    sim.heal();
    sim.settle();
  };
  expect(await warningsOf(healed)).toEqual([]);
  expect(await warningsOf(cut)).toEqual([expect.stringContaining('viewsAgree: failed')]);
  expect(() => cut().finish()).toThrow('viewsAgree: failed');
});

test.each([
  ['written', {}],
  ['generated', { faults: true }],
])('runScenario with %s faults reports its checks', async (name, options) => {
  const scenario = cluster(
    { duration: '20s', nodes: 3 },
    { protocol: { ...gossip, invariants: { [name]: () => false } } },
  );
  const run = () => runScenario(scenario, options);
  expect(await warningsOf(() => run().expected)).toEqual([]);
  expect(
    await warningsOf(() => {
      expect(run()).not.toMeetExpectations();
    }),
  ).toEqual([]);
  expect(await warningsOf(run)).toEqual([expect.stringMatching(SITE)]);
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
    return Promise.all(bodies.map((each) => each()));
  }

  test.each<[string, Body]>([
    ['takes no seed', () => simulation(scenario)],
    ['does not pass its seed on', ({ seed }) => [seed, runScenario(scenario)]],
    ['passes a fixed seed', () => simulation(scenario, { seed: 7 })],
    ['reads its seed, but passes another', ({ seed }) => [seed, simulation(scenario, { seed: 1 })]],
    ['uses the run of a hook', () => shared.runFor(1)],
    ['begins its run after an await', () => Promise.resolve().then(() => simulation(scenario))],
  ])('warns once of a test that %s', async (_, body) => {
    expect(await warningsOf(() => runSeeds(body))).toEqual([
      expect.stringContaining("the run ignores the test's seed"),
    ]);
  });

  test.each<[string, Body]>([
    ['passes its seed to the run', ({ seed }) => simulation(scenario, { seed })],
    ['passes it to the scenario', ({ seed }) => simulation(cluster(options, { seed }))],
    ['also has a baseline', ({ seed }) => [simulation(scenario), simulation(scenario, { seed })]],
    ['derives a seed', ({ seed }) => simulation(scenario, { seed: 7 * Number(seed) })],
    [
      'has a strict baseline, and awaits',
      async ({ seed }) => {
        await Promise.resolve(simulation(scenario, { strict: true }));
        simulation(scenario, { seed, strict: true });
      },
    ],
    ['has no run', () => undefined],
  ])('accepts a test that %s', async (_, body) => {
    expect(await warningsOf(() => runSeeds(body))).toEqual([]);
  });

  test('with `strict`, the test throws', () => {
    expect(() => runSeeds(() => simulation(scenario, { strict: true }))).toThrow('ignores the');
  });
});
