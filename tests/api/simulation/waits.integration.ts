import { inspect } from 'node:util';
import gossip from '../../../examples/gossip-membership';
import quorumStore from '../../../examples/quorum-store';
import {
  cluster,
  type InjectedStep,
  loadScenario,
  searchScenario,
  simulation,
  WaitError,
} from '../../../src/index';
import '../../../src/jest/index';

const THREE = cluster({ duration: '5min', nodes: 3, replication: {} });

function messageOf(wait: () => unknown): string {
  try {
    wait();
  } catch (error) {
    if (error instanceof WaitError) return error.message;
    throw error;
  }
  throw new Error('the wait did not fail');
}

test('leave, start and stop are shorthands for their steps', () => {
  const sim = simulation(cluster({ duration: '5min', nodes: 3, preset: 'production' })).settle();
  expect(() => {
    sim.start('n3');
  }).toThrow('n3 is up');
  sim.leave('n3');
  expect(sim.runFor(1).node('n3').isUp).toBe(false);
  sim.start('n3');
  sim.settle().stop('n2', { restartAfter: '1s' });
  sim.runUntil(() => sim.events.where({ kind: 'started', node: 'n2', boot: 2 }));
  expect(sim).toHaveEventsInOrder([
    { kind: 'left', member: 'n3' },
    { kind: 'stopped', node: 'n2' },
  ]);
});

test("a node's records are plain objects", () => {
  const node = simulation(THREE).settle().node('n1');
  expect(node.stored()).toStrictEqual({});
  expect((node.inspect() as { store: { records: object } }).store.records).toStrictEqual({});
});

describe('runUntil with a condition', () => {
  test('stops right after the tick in which the condition became true', () => {
    const sim = simulation(THREE).settle();
    sim.crash('n3');
    sim.runUntil(() => sim.node('n1').view()['n3']!.state === 'suspected');
    const [suspicion] = sim.events.where({ kind: 'suspected', node: 'n1' });
    expect(sim.now).toBe(suspicion!.time + 1);
  });

  test('runs one tick, and then evaluates it only after ticks with events', () => {
    const sim = simulation(THREE, { events: 'messages' }).runUntil(5100);
    const ticks: number[] = [];
    sim.runUntil(() => ticks.push(sim.now - 1) === 20);
    const busy = sim.events.where({ time: { from: 5101 } }).map(({ time }) => time);
    expect(ticks).toEqual([5100, ...new Set(busy)]);
  });

  test('does not take an empty list, a missing member or a node that is down for true', () => {
    const sim = simulation(cluster({ duration: '5min', nodes: 3, later: ['n3'] })).settle();
    sim.crash('n2', { restartAfter: '1s' });
    const n1 = sim.node('n1');
    const n2 = sim.node('n2');
    expect(
      sim.runUntil(() => n2.view()).events.where({ kind: 'started', node: 'n2' }),
    ).toHaveLength(2);
    const within = '1s';
    expect(() => sim.runUntil(() => sim.events.where({ kind: 'left' }), { within })).toThrow(
      'it returned an empty list',
    );
    expect(() => sim.runUntil(() => n1.view()['n3']!.state, { within })).toThrow(
      'it threw TypeError',
    );
  });

  test.each<[unknown, string]>([
    [[true, false], '[ true, false ]'],
    [[undefined], '[ undefined ]'],
    [[[], []], '[ [], [] ]'],
    [new Set(), 'Set(0) {}'],
    [new Map(), 'Map(0) {}'],
    [0n, '0n'],
  ])('does not take %p for true', (value, shown) => {
    const sim = simulation(THREE);
    expect(() => sim.runUntil(() => value, { within: 1 })).toThrow(`it returned ${shown}`);
    expect(sim.runUntil(() => [true, 0, {}]).now).toBe(2);
  });

  test('evaluates it at the deadline, even if nothing has happened', () => {
    const sim = simulation(cluster({ duration: '1min', nodes: 1 })).settle();
    const from = sim.now;
    expect(sim.runUntil(() => sim.now > from + 1, { within: 5 }).now).toBe(from + 5);
  });

  test('rejects a condition that acts, is async or names no node', () => {
    const sim = simulation(THREE).settle();
    expect(() => sim.runUntil(() => sim.node('n1').read('k'))).toThrow('a condition may only look');
    expect(() => sim.runUntil(() => Promise.resolve(false))).toThrow('must not be async');
    expect(() => sim.runUntil(() => () => false)).toThrow('returned a function');
    expect(() => sim.runUntil(() => [].values())).toThrow('returned an iterator');
    expect(() => sim.runUntil(() => sim.node('n9'))).toThrow('unknown node');
    const put = sim.node('n1').put('k', 'v');
    expect(() => sim.runUntil(() => put)).toThrow('wait for it with sim.result');
    expect(
      sim
        .runUntil(() => sim.node('n3').stored())
        .node('n3')
        .stored('k'),
    ).toBeDefined();
    expect(() => sim.runUntil(true as never)).toThrow('pass a time, or a function');
  });

  test('a failure gives the condition, the time, what is in the way, and the command for the viewer', () => {
    const sim = simulation(THREE).runUntil('5s');
    sim.inject({ partition: { groups: [['n1', 'n2'], ['n3']] }, id: 'cut' });
    const n3 = sim.node('n3');
    sim.result(sim.node('n1').put('k', 'v'));
    const message = messageOf(() => sim.runUntil(() => n3.stored('k'), { within: '25s' }));
    expect(message).toMatch(/^runUntil gave up after 25 s, at 30\.00\d s\n/);
    expect(message).toContain(
      "Waited for: () => n3.stored('k')\nLast result: it returned undefined",
    );
    expect(message).toContain('Still unsettled:\n  n1 has removed n3, which is up\n');
    expect(message).toMatch(
      /network partition n1 n2 \| n3, since 5 s \(waits\.integration\.ts:\d+\)/,
    );
    expect(message).toMatch(
      /View: RINGSIM_EXPLAIN=run.html npx jest \S+waits.integration.ts.*-t '\^runUntil/s,
    );
  });
});

describe('result', () => {
  test('returns what the run lists, and fills in the handle', () => {
    const sim = simulation(THREE).settle();
    const put = sim.node('n1').put('k', 'v');
    expect(() => put.outcome).toThrow('outcome: the put of "k" via n1 has not ended');
    expect(sim.result(put)).toStrictEqual(sim.operations[0]);
    expect(sim.now).toBe(put.completedAt! + 1);
    expect(put).toMatchObject(sim.operations[0]!);
    expect(put).toStrictEqual({ id: put.id });
    expect(sim.result(sim.node('n2').get('missing')).reason).toBe('no such key');
  });

  test('ends when the coordinator crashes', () => {
    const sim = simulation(THREE).settle();
    const put = sim.node('n1').put('k', 'v');
    const crashedAt = sim.runFor(1).now;
    sim.restart('n1');
    expect(sim.result(put)).toMatchObject({ outcome: 'unknown', completedAt: undefined });
    expect(sim.now).toBe(crashedAt + 1);
  });

  test('names a paused coordinator, and rejects the handle of another simulation', () => {
    const sim = simulation(THREE).settle();
    sim.pause('n1');
    const put = sim.node('n1').put('k', 'v');
    expect(messageOf(() => sim.result(put, { within: '1s' }))).toMatch(
      /Waited for: the put of "k" via n1 to end.*n1 is paused, since/s,
    );
    expect(() => simulation(THREE).result(put)).toThrow('belongs to another simulation');
  });

  test('waits for an operation of a course test', () => {
    const sim = simulation(loadScenario('testcases/read.conf'));
    expect(sim.result('T1').outcome).toBe('ok');
  });
});

test.each<InjectedStep>([
  { partition: { groups: [['n1'], ['n2', 'n3']] } },
  { link: { to: 'n3', cut: true } },
  { link: { from: 'n3', hold: true } },
  { link: { to: 'n3', loss: '100%' } },
  { link: { to: 'n3', messages: ['gossip'], cut: true } },
])('settle does not end just after %j', (step) => {
  const sim = simulation(THREE).settle();
  sim.inject(step);
  expect(messageOf(() => sim.settle({ within: 5 }))).toContain('no message can get from');
});

test.each<[string, object, InjectedStep[]]>([
  [
    'n1 has not finished leaving the ring, and n4 is down',
    { replication: { n: 2, r: 1, w: 1 }, ring: { hash: 'murmur3', pending: 'slot' } },
    [{ crash: 'n4' }, { removeOwner: 'n1' }],
  ],
  [
    'n2 is rebuilding its data, and n3 is down',
    { replication: {} },
    [{ crash: 'n3' }, { crash: { nodes: 'n2', wipe: true, restartAfter: '1s' } }],
  ],
  [
    'it joins through an introducer, and n1 is down',
    { later: ['n4'] },
    [{ crash: 'n1' }, { start: 'n4' }],
  ],
  [
    "the workload's clients keep sending",
    {
      replication: {},
      network: { latency: '20ms' },
      workload: { clients: 3, ratePerClient: '50/s', from: '25s' },
    },
    [],
  ],
])('a wait that gives up says that %s', (obstacle, options, steps) => {
  const sim = simulation(cluster({ duration: '5min', nodes: 4, ...options })).settle();
  for (const step of steps) sim.inject(step);
  const message = messageOf(() => sim.runFor('26s').settle({ within: '1s' }));
  expect(message.replace(/\n +/g, ' ')).toContain(obstacle);
});

test('runFor stays within the run', () => {
  const sim = simulation(THREE).runFor('2s').runFor(5);
  expect(sim.now).toBe(2005);
  expect(() => sim.runFor('5min')).toThrow(
    'the run is at 2.005 s and ends at 300 s; raise its `duration`',
  );
});

test('heal ends a fault of any lasting kind', () => {
  const sim = simulation(THREE).settle();
  const faults = [
    sim.crash('n1'),
    sim.pause('n2'),
    sim.inject({ disk: { nodes: 'n3', slow: '1min' } }),
  ];
  sim.runFor('1s');
  for (const fault of faults) sim.heal(fault);
  expect(sim.result(sim.settle().node('n1').put('k', 'v', { quorum: 3 })).outcome).toBe('ok');
  expect(() => {
    sim.heal(faults[0]);
  }).toThrow('heal: n1 is up');
});

test('inject rejects what a scenario file would', () => {
  const sim = simulation(
    cluster({ duration: '5min', nodes: 4, later: ['n4'], replication: {} }),
  ).settle();
  expect(() => sim.inject({ addOwner: 'n1' })).toThrow('n1 is already an owner');
  expect(() => sim.inject({ removeOwner: 'n4' })).toThrow('n4 is not an owner');
  expect(() => sim.inject({ crash: 'n9' })).toThrow('n9');
  expect(() => sim.inject({} as never)).toThrow(/^inject: /);
  expect(() => sim.inject({ restart: 'n1' } as never)).toThrow('call sim.restart()');
  sim.inject({ addOwner: 'n4', id: 'grow' });
  expect(() => sim.inject({ removeOwner: 'n4', id: 'grow' })).toThrow('another step has the id');
  expect(sim.inject({ removeOwner: 'n4' })).toEqual({ id: 'step 2' });
});

test('plant takes the name that a stored record has for a tombstone', () => {
  const sim = simulation(THREE).settle();
  sim.inject({ plant: { nodes: 'n1', key: 'k', deleted: true } });
  expect(sim.settle().node('n1').stored('k')!.deleted).toBe(true);
});

test.each<[object, string]>([
  [{ duration: '1s', store: quorumStore }, 'store'],
  [{ durationTicks: 10, store: quorumStore }, 'store'],
  [{ duration: '1s', store: './store.js' }, 'store'],
  [{ duration: '1s', replication: quorumStore }, 'store'],
  [{ duration: '1s', membership: { default: gossip } }, 'protocol'],
  [{ duration: '1s', protocol: gossip }, 'protocol'],
  [{ duration: '1s', seed: 7 }, 'seed'],
])('misplaced option %# of cluster() is sent to the second argument', (options, option) => {
  expect(() => cluster({ nodes: 3, ...options })).toThrow(
    `second argument, as in cluster({ ... }, { ${option} })`,
  );
});

test('a heal keeps its ID, and a step with a taken ID has no effect', () => {
  const sim = simulation(THREE).runUntil(3000);
  sim.inject({ pause: 'n1', id: 'nap' });
  expect(sim.inject({ heal: 'nap', id: 'wake' })).toEqual({ id: 'wake' });
  expect(() => sim.inject({ crash: 'n3', id: 'wake' })).toThrow('another step has the id');
  expect(sim.inject({ crash: 'n3', id: 'fall' })).toEqual({ id: 'fall' });
});

test('a simulation and its nodes print briefly, and equal only the same run', () => {
  const at = (time: number) => simulation(THREE).runUntil(time);
  const sim = at(3000);
  const { fingerprint } = sim.record();
  const short = { scenario: 'cluster', seed: '1', now: 3000, fingerprint };
  expect([inspect(sim), JSON.stringify(sim)]).toEqual([inspect(short), JSON.stringify(short)]);
  expect(inspect(sim.node('n1'))).toBe("{ name: 'n1', isUp: true }");
  expect(sim).toEqual(at(3000));
  expect(sim).not.toEqual(at(4000));
  expect(() => {
    expect(sim).toEqual({});
  }).toThrow(fingerprint);
});

test('a condition that returns `expect` without a matcher is refused', () => {
  const sim = simulation(cluster({ duration: '1s', nodes: 2 }));
  expect(() => sim.runUntil(() => expect(false))).toThrow('returned expect(...)');
});

test('as in a wait, a list with `false` fails the assertion of a search', () => {
  const search = (answers: unknown[]) => () => {
    searchScenario(
      cluster({ duration: '1s', nodes: 2 }),
      { seeds: 1, faults: false, shrink: false },
      () => answers,
    );
  };
  expect(search([true, [false]])).toThrow('a list that contains false');
  expect(search([true, undefined])).not.toThrow();
});
