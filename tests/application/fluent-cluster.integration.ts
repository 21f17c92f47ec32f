import * as fc from 'fast-check';
import { parse } from 'yaml';
import { cluster, type FluentScenario, InputError } from '../../src/index';
import { cluster as inTicks } from '../../src/scenario/builder/cluster';
import type { Steps } from '../../src/scenario/fluent/fluent';
import type { StepSpec, ScenarioSpec } from '../../src/scenario/fluent/input-types';
import { FAULTS } from '../../src/scenario/schema/keys/faults';
import { toYaml } from '../../src/scenario/formats/yaml/write';
import { PLAN_NODES, PLAN_TICKS, plan } from '../support/plan-arbitraries';
import { scaledTrials } from '../support/trials';
import { scenarioOf, SHIPPED_YAML } from '../support/yaml-files';

/** Converts a scenario file to options for `cluster`. */
function optionsOf(text: string): ScenarioSpec & { faults: StepSpec[] } {
  // Keep every scalar as a string, so that 007 is not read as a number.
  const { cluster: inside, ...beside } = parse(text, { schema: 'failsafe' }) as { cluster: object };
  return { faults: [], ...beside, ...inside } as never;
}

/** The API without type checks, as called from plain JavaScript. */
interface Wild {
  (options: unknown, building?: unknown): Wild;
  readonly [step: string]: (...args: unknown[]) => Wild;
}
const wild = cluster as unknown as Wild;

const FILE = `
name: a minority is cut off and heals
duration: 60s
cluster: { nodes: 5, membership: heartbeat, replication: { n: 3, r: 2, w: 2 } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 5ms }, loss: 1% }
workload: { clients: 3, ratePerClient: 50/s, keys: 20, mix: { read: 50%, update: 40%, delete: 10% } }
faults:
  - { at: 10s, partition: { groups: [[n1, n2], [n3, n4, n5]], for: 15s } }
  - { at: 12s, crash: { replica: primary, of: "user:7", restartAfter: 20s } }
  - { at: 5s, link: { from: n1, to: n3, loss: 30%, for: 25s } }
expect:
  - viewsAgree: { within: 10s, after: lastFault }
  - acknowledgedWritesSurvive
`;

test('a partition and heal in code equal the same scenario in YAML', () => {
  const built = cluster({ nodes: 5 })
    .at('10s')
    .partition([
      ['n1', 'n2'],
      ['n3', 'n4', 'n5'],
    ])
    .heal('25s');
  const file = scenarioOf(`
    name: cluster
    duration: 60s
    cluster: { nodes: 5 }
    faults: [{ at: 10s, partition: { groups: [[n1, n2], [n3, n4, n5]], for: 15s } }]`);
  expect(built).toStrictEqual(file);
});

test('options, workload, faults and checks in code equal the same scenario in YAML', () => {
  const built = cluster({
    name: 'a minority is cut off and heals',
    duration: '60s',
    nodes: 5,
    membership: 'heartbeat',
    replication: { n: 3, r: 2, w: 2 },
    network: { latency: { distribution: 'exponential', floor: '1ms', mean: '5ms' }, loss: '1%' },
    workload: {
      clients: 3,
      ratePerClient: '50/s',
      keys: 20,
      mix: { read: '50%', update: '40%', delete: '10%' },
    },
    expect: [{ viewsAgree: { within: '10s', after: 'lastFault' } }, 'acknowledgedWritesSurvive'],
  })
    .at('10s')
    .partition([
      ['n1', 'n2'],
      ['n3', 'n4', 'n5'],
    ])
    .heal('25s')
    .at('12s')
    .crash({ replica: 'primary', of: 'user:7', restartAfter: '20s' })
    .at('5s')
    .link({ from: 'n1', to: 'n3', loss: '30%' })
    .heal('30s');
  expect(built).toStrictEqual(scenarioOf(FILE));
});

test.each(SHIPPED_YAML)('%s gives the same scenario in code as in YAML', (_, text) => {
  const options = optionsOf(text);
  expect(cluster(options, { seed: '3' })).toStrictEqual(
    scenarioOf(`name: ${JSON.stringify(options.name)}\n${text.replace(/^name:.*$/m, '')}`, '3'),
  );
});

const BASE = 'name: cluster\nduration: 60s\ncluster: { nodes: 5 }\n';

/** Each action as a method call, paired with the equivalent YAML step. */
const STEPS: Readonly<Record<keyof typeof FAULTS, readonly (readonly [Add, string])[]>> = {
  // This step needs `apps`, so tests/application/apps covers it.
  interrupt: [],
  // This one needs a protocol, so tests/plugins/actions.integration.ts covers it.
  act: [],
  // This step needs servers, so tests/application/apps covers it.
  upgrade: [],
  crash: [
    [(to) => to.at('1s').crash('n3'), '{ at: 1s, crash: n3 }'],
    [(to) => to.at('1s').crash(['n3', '2:0']), '{ at: 1s, crash: [n3, n2] }'],
    [
      (to) => to.every('2s').crash({ random: 1, restartAfter: '1s', wipe: true }),
      '{ every: 2s, crash: { random: 1, restartAfter: 1s, wipe: true } }',
    ],
  ],
  addOwner: [
    [
      (to) => to.at('1s').removeOwner('n4').at('9s').addOwner('n4'),
      '{ at: 1s, removeOwner: n4 }, { at: 9s, addOwner: n4 }',
    ],
    [
      (to) => to.at('1s').removeOwner('n4').at('9s').addOwner({ node: 'n4', by: 'n2' }),
      '{ at: 1s, removeOwner: n4 }, { at: 9s, addOwner: { node: n4, by: n2 } }',
    ],
    [
      (to) => to.at('1s').removeOwner('n4').at('9s').addOwner({ node: 'n4', replaces: 'n1' }),
      '{ at: 1s, removeOwner: n4 }, { at: 9s, addOwner: { node: n4, replaces: n1 } }',
    ],
  ],
  rollingRestart: [
    [(to) => to.at('1s').rollingRestart('all'), '{ at: 1s, rollingRestart: {} }'],
    [
      (to) => to.at('1s').rollingRestart({ downFor: '3s', gap: '0s', crash: true }),
      '{ at: 1s, rollingRestart: { nodes: all, downFor: 3s, gap: 0s, crash: true } }',
    ],
  ],
  forceRemove: [
    [(to) => to.at('1s').forceRemove(['n4', 'n5']), '{ at: 1s, forceRemove: [n4, n5] }'],
  ],
  removeOwner: [
    [(to) => to.at('1s').removeOwner('n4'), '{ at: 1s, removeOwner: n4 }'],
    [(to) => to.at('1s').removeOwner(['n4', 'n5']), '{ at: 1s, removeOwner: [n4, n5] }'],
  ],
  start: [
    [
      (to) => to.when('crashed').start({ nodes: 'n3', wipe: true }),
      '{ when: crashed, start: { nodes: n3, wipe: true } }',
    ],
  ],
  leave: [[(to) => to.at('1s').leave('random'), '{ at: 1s, leave: random }']],
  pause: [
    [
      (to) => to.every('5s', { from: '1s', to: '20s', id: 'nap' }).pause('introducers'),
      '{ id: nap, every: 5s, from: 1s, to: 20s, pause: introducers }',
    ],
    [
      (to) => to.at('9s').pause({ slots: [0, 100], for: '1s' }),
      '{ at: 9s, pause: { slots: [0, 100], for: 1s } }',
    ],
  ],
  resume: [[(to) => to.at('1s').resume({ draw: 'half' }), '{ at: 1s, resume: { draw: half } }']],
  partition: [
    [(to) => to.at('1s').partition(['n1', 'n2']), '{ at: 1s, partition: { groups: [n1, n2] } }'],
    [
      (to) =>
        to
          .at('1s')
          .partition({ groups: ['n1', ['n2']], oneWay: true })
          .heal('3s'),
      '{ at: 1s, partition: { groups: [n1, [n2]], oneWay: true, for: 2s } }',
    ],
    [
      (to) => to.when('crashed').partition(['n1', { slots: [9, 99] }]),
      '{ when: crashed, partition: { groups: [n1, { slots: [9, 99] }] } }',
    ],
  ],
  link: [
    [
      (to) => to.at('1500ms').link({ to: 'n1', hold: true }).heal('2.5s'),
      '{ at: 1500ms, link: { to: n1, hold: true, for: 1s } }',
    ],
    [
      (to) => to.at('1s', { announce: ['slow'] }).link({ latency: '1ms', for: '3s' }),
      '{ at: 1s, announce: [slow], link: { latency: 1ms, for: 3s } }',
    ],
  ],
  heal: [
    [
      (to) => to.at('1s', { id: 'cut' }).partition(['n1', 'n2']).at('2s').heal('cut'),
      '{ id: cut, at: 1s, partition: { groups: [n1, n2] } }, { at: 2s, heal: cut }',
    ],
  ],
  lose: [
    [
      (to) => to.at('20 ticks').lose({ from: 'n1', to: 'n2', order: 1 }),
      '{ at: 20 ticks, lose: { from: n1, to: n2, order: 1 } }',
    ],
  ],
  clock: [
    [
      (to) =>
        to
          .when({ event: 'removed', member: 'n3' }, { after: '1s', times: 2 })
          .clock({ nodes: 'n1', drift: '-200ppm', step: '-3s' }),
      '{ when: { event: removed, member: n3 }, after: 1s, times: 2, clock: { nodes: n1, drift: -200ppm, step: -3s } }',
    ],
  ],
  disk: [
    [
      (to) => to.at('1s').disk({ draw: 'one', slow: '2ms', full: true }),
      '{ at: 1s, disk: { draw: one, slow: 2ms, full: true } }',
    ],
  ],
  slow: [
    [
      (to) => to.at('1s').slow({ nodes: 'n3', by: 4 }).heal('3s'),
      '{ at: 1s, slow: { nodes: n3, by: 4, for: 2s } }',
    ],
  ],
  surge: [[(to) => to.at('1s').surge({ by: 1.5 }), '{ at: 1s, surge: { by: 1.5 } }']],
  stop: [[(to) => to.at('1s').stop('n3'), '{ at: 1s, stop: n3 }']],
  burst: [[(to) => to.at('1s').burst({ clients: [] }), '{ at: 1s, burst: { clients: [] } }']],
  plant: [
    [
      (to) => to.at('1s').plant({ nodes: 'n3', key: 'k', value: 'v' }),
      '{ at: 1s, plant: { nodes: n3, key: k, value: v } }',
    ],
  ],
  repair: [[(to) => to.at('1s').repair('n3'), '{ at: 1s, repair: n3 }']],
  backup: [[(to) => to.at('1s').backup('n3'), '{ at: 1s, backup: n3 }']],
  restore: [[(to) => to.at('1s').restore('n3'), '{ at: 1s, restore: n3 }']],
  clone: [[(to) => to.at('1s').clone('n3'), '{ at: 1s, clone: n3 }']],
  changeAddress: [[(to) => to.at('1s').changeAddress('n3'), '{ at: 1s, changeAddress: n3 }']],
};
const {
  stop,
  burst,
  backup,
  restore,
  clone,
  changeAddress,
  slow,
  surge,
  plant,
  repair,
  ...ORDINARY_STEPS
} = STEPS;
type Add = (to: FluentScenario) => FluentScenario;

test.each([stop, burst, backup, restore, clone, changeAddress].flat())(
  '%s needs the preset: %s',
  (add, step) => {
    const file = `${BASE.replace('5', '5, preset: production')}faults: [${step}]`;
    expect(add(cluster({ nodes: 5, preset: 'production' }))).toStrictEqual(scenarioOf(file));
    expect(() => add(cluster({ nodes: 5 }))).toThrow('needs `preset: production`');
  },
);

test.each([plant, repair].flat())('%s equals the YAML step %s with a store', (add, step) => {
  const file = `${BASE.replace('5', '5, replication: { antiEntropy: {} }')}faults: [${step}]`;
  const stored = cluster({ nodes: 5, replication: { antiEntropy: {} } });
  expect(add(stored)).toStrictEqual(scenarioOf(file));
});

test.each([slow, surge].flat())('%s equals the YAML step %s under load', (add, step) => {
  const file = `${BASE.replace('5', '5, replication: {}, cpu: { perMessage: 200us }')}workload: { clients: 1, thinkTime: 1s }\nfaults: [${step}]`;
  const workload = { clients: 1, thinkTime: '1s' } as const;
  const loaded = cluster({ nodes: 5, replication: {}, cpu: { perMessage: '200us' }, workload });
  expect(add(loaded)).toStrictEqual(scenarioOf(file));
});

test.each(Object.values(ORDINARY_STEPS).flat())('%s equals the YAML step %s', (add, step) => {
  const built = add(cluster({ nodes: 5 }));
  expect(built).toStrictEqual(scenarioOf(`${BASE}faults: [${step}]`));
});

test('every action has a builder method and a test case', () => {
  const actions = Object.keys(FAULTS);
  expect(Object.keys(cluster({ nodes: 5 }).at('1s'))).toEqual(actions);
  expect(Object.keys(cluster({ nodes: 5 }).every('1s'))).toEqual(actions);
  expect(Object.keys(STEPS).sort()).toEqual([...actions].sort());
});

/** Adds a YAML step by calling the builder method for its action. */
function added(scenario: Steps, step: StepSpec): Steps {
  const name = Object.keys(FAULTS).find((key) => key in step)!;
  const { [name]: what, at, every, when, ...more } = step as unknown as Record<string, unknown>;
  const to = scenario as unknown as Wild;
  const next = at
    ? to['at']!(at, more)
    : every
      ? to['every']!(every, more)
      : to['when']!(when, more);
  return next[name]!(what) as unknown as Steps;
}

test('any plan gives the same scenario as chained calls, as a list and in YAML', async () => {
  await fc.assert(
    fc.property(plan, (steps) => {
      // In code, a heal must come after the step that it heals.
      const faults = [...steps].sort((a, b) => Number('heal' in a) - Number('heal' in b));
      const sizes = { nodes: PLAN_NODES, durationTicks: PLAN_TICKS };
      const drawn = inTicks({
        name: 'x',
        ...sizes,
        store: { clock: 'wall' },
        tickMicros: 1000,
        faults,
      });
      const text = toYaml(drawn);
      const file = scenarioOf(text);
      const options = optionsOf(text);
      expect(cluster(options)).toStrictEqual(file);
      const start: Steps = cluster({ ...options, faults: [] });
      const built = options.faults.reduce(added, start) as FluentScenario;
      expect(built).toStrictEqual(file);
      expect({ ...built }).toEqual(drawn);
    }),
    { numRuns: scaledTrials(150) },
  );
});

test('the seed samples ranges as it does in YAML', () => {
  const text = `name: x
duration: 60s
cluster: { nodes: 5, membership: { fail: 1s..20s } }
network: { latency: 1ms..200ms }
faults: [{ at: 5s..50s, crash: n3 }]`;
  const options: ScenarioSpec = {
    name: 'x',
    duration: '60s',
    nodes: 5,
    membership: { fail: '1s..20s' },
    network: { latency: '1ms..200ms' },
  };
  const drawn = ['1', '2', 'ada'].map((seed) => {
    const built = cluster(options, { seed }).at('5s..50s').crash('n3');
    expect(built).toStrictEqual(scenarioOf(text, seed));
    return JSON.stringify(built);
  });
  expect(new Set(drawn).size).toBe(3);
  const usual = cluster(options).at('5s..50s').crash('n3');
  expect(JSON.stringify(usual)).toBe(drawn[0]);
});

test('a partition with a random start time ends at the given heal time', () => {
  const { faults } = cluster({ nodes: 5 }).at('5s..20s').partition(['n1', 'n2']).heal('30s');
  const [step] = faults as readonly object[] as readonly [{ at: number; for: number }];
  expect(step.at).toBeGreaterThan(5000);
  expect(step.at + step.for).toBe(30_000);
});

test('with `tick: course`, times are in ticks', () => {
  const built = cluster({ nodes: 5, tick: 'course', duration: '60 ticks' })
    .at('10 ticks')
    .partition(['n1', 'n2'])
    .heal('25 ticks');
  expect(built.faults).toMatchObject([{ at: 10, for: 15 }]);
  expect(built.tickMicros).toBeUndefined();
});

test('adding a step returns a new scenario and does not modify the original', () => {
  const faults: StepSpec[] = [{ at: '1s', crash: 'n1' }];
  const nodes: `n${number}`[] = ['n2'];
  const start = cluster({ nodes: 5, duration: '60s', faults });
  const cut = start.at('10s').partition([nodes, ['n3']]);
  const before = [start, cut].map((each) => JSON.stringify(each));
  faults.push({ at: '2s', crash: 'n4' });
  nodes.push('n5');
  const healed = cut.heal('20s');
  const other = cut.at('20s').crash('n4');
  expect([start, cut].map((each) => JSON.stringify(each))).toEqual(before);
  expect([start, cut, healed, other].map((each) => each.faults.length)).toEqual([1, 2, 2, 3]);
  expect(healed.faults[1]).toEqual({ ...cut.faults[1], for: 10_000 });
  expect(other.faults[1]).toEqual(cut.faults[1]);
});

test('a scenario stays plain data, with non-enumerable builder methods', () => {
  const built = inTicks({ nodes: 5 });
  const fluent = cluster({ nodes: 5 });
  const cut = fluent.at('1s').partition(['n1', 'n2']);
  for (const each of [fluent, cut]) {
    expect(Object.keys(each)).toEqual(Object.keys(built));
    expect({ ...each }).not.toHaveProperty('at');
    expect(structuredClone(each)).toEqual(each);
    expect(Object.getPrototypeOf(each)).toBe(Object.prototype);
  }
});

test('omitting `duration` changes no other default', () => {
  expect(cluster({ nodes: 5 })).toStrictEqual(cluster({ nodes: 5, duration: '60s' }));
});

test('`name` and `ring` are kept when a step is added', () => {
  const built = cluster({ name: 'mine', nodes: 3, ring: 'auto' }).at('1s').crash('n1');
  expect(built).toMatchObject({ name: 'mine', cluster: { nodes: 3, ring: { policy: 'auto' } } });
});

const five = () => wild({ nodes: 5 });
const cut = () => five()['at']!('10s')['partition']!(['n1', 'n2']);
const TIME = 'a duration such as 15s or 2.5ms, or a range such as 5s..10s';
const USE = '`cluster` takes the keys of a scenario file; use';

test.each<[string, () => unknown, string[]]>([
  [
    'the fields of a built scenario',
    () => wild({ nodes: 5, store: true, durationTicks: 9, nodeOrder: 'falling', tickMicros: 1 }),
    [
      `store: ${USE} replication: {}`,
      `durationTicks: ${USE} duration: '60s', or tick: 'course' and duration: '700 ticks'`,
      `nodeOrder: ${USE} order`,
      `tickMicros: ${USE} tick: '1ms'`,
    ],
  ],
  [
    'such a field beside another mistake',
    () => wild({ nodes: 5, duration: '60s', store: true, expect: ['viewAgree'] }),
    [`store: ${USE} replication: {}`, 'expect[0]: cannot be "viewAgree": did you mean viewsAgree?'],
  ],
  [
    'unknown keys',
    () => wild({ nods: 5, nodes: 5, duration: '60s', membership: { fial: '1s' } }),
    [
      'nods: unknown key "nods", did you mean nodes?',
      'membership.fial: unknown key "fial", did you mean fail?',
    ],
  ],
  [
    'a nested `cluster` key',
    () => wild({ duration: '1s', cluster: {}, nodes: 1 }),
    ['cluster: unknown key'],
  ],
  [
    'no nodes',
    () => wild({ duration: '60s' }),
    ['nodes: is missing: expected an integer from 1 to'],
  ],
  ['null', () => wild({ nodes: null, tick: '1ms' }), ['nodes: is missing: expected an integer']],
  [
    'a duration without a unit',
    () => wild({ nodes: 5, duration: 60 }),
    ['duration: cannot be "60": add a unit, such as 60s'],
  ],
  [
    'values that YAML cannot represent',
    () => wild({ nodes: 5, duration: () => 1, name: Symbol('x'), network: { loss: 1n } }),
    [
      'duration: cannot be "function": expected a duration',
      'network.loss: cannot be "1": expected a percentage',
    ],
  ],
  [
    'settings that conflict',
    () => wild({ nodes: 5, duration: '60s', membership: { remove: '1s' } }),
    ['membership.remove: must be at least the time after which a member is suspected'],
  ],
  [
    'an unknown node',
    () => five()['at']!('1s')['crash']!('n9'),
    ['faults[0].crash: there is no n9'],
  ],
  [
    'no node',
    () => five()['at']!('1s')['crash']!(),
    ['faults[0].crash: has no value: give it one, or remove the key'],
  ],
  [
    'a step after the end of the run',
    () => five()['at']!('70s')['crash']!('n1'),
    ['faults[0].at: cannot be "70s"'],
  ],
  [
    'a time without a unit',
    () => five()['at']!(10)['crash']!('n1'),
    ['faults[0].at: cannot be "10": add a unit, such as 10s'],
  ],
  ['no time', () => five()['at']!()['crash']!('n1'), ['faults[0]: has no trigger']],
  [
    'two triggers',
    () => five()['at']!('1s', { every: '1s' })['crash']!('n1'),
    ['faults[0]: has at and every, but only one trigger is allowed'],
  ],
  [
    'an unknown event',
    () => five()['when']!('remuved')['crash']!('n1'),
    ['faults[0].when: unknown event "remuved", did you mean removed?'],
  ],
  [
    'a partition with one group',
    () => cut()['at']!('1s')['partition']!([['n1']]),
    ['faults[1].partition.groups: needs at least two groups'],
  ],
  [
    'a heal of an unknown step',
    () => cut()['at']!('11s')['heal']!('cut'),
    [
      'faults[1].heal: no partition, link, slow or surge has the id "cut", expected one of partition at 10s',
    ],
  ],
  [
    'a heal that is not after the fault',
    () => cut()['heal']!('10s'),
    ['faults[0].heal: cannot be "10s": must be at least 10001ms'],
  ],
  [
    'a heal after the end of the run',
    () => cut()['heal']!('60s'),
    ['faults[0].heal: cannot be "60s": must be at most 59999ms'],
  ],
  [
    'a heal without a time',
    () => cut()['heal']!(),
    [`faults[0].heal: is missing: expected ${TIME}`],
  ],
  [
    'a heal between ticks',
    () => cut()['heal']!('11000.5ms'),
    ['faults[0].heal: cannot be "11000.5ms": must be a multiple of the tick length, 1ms'],
  ],
  [
    'a heal combined with `for`',
    () => five()['at']!('1s')['link']!({ cut: true, for: '1s' })['heal']!('3s'),
    ['faults[0].heal: cannot be combined with `for`'],
  ],
  [
    'a fractional seed',
    () => wild({ nodes: 5 }, { seed: 7.5 }),
    ['seed: must be a string or an integer'],
  ],
  [
    'checks that are not a list',
    () => wild({ nodes: 5, expect: 'viewsAgree' }),
    ['expect: expected a list'],
  ],
])('rejects %s', (_, build, problems) => {
  let message = '';
  try {
    build();
  } catch (error) {
    expect(error).toBeInstanceOf(InputError);
    message = (error as InputError).message;
  }
  const lines = message.split('\n');
  expect(lines).toEqual(problems.map((problem) => expect.stringContaining(problem) as string));
});

test('rejects a circular structure', () => {
  const groups: unknown[] = ['n1'];
  groups.push(groups);
  expect(() => five()['at']!('1s')['partition']!(groups)).toThrow(
    'faults: lists and maps are nested too deeply',
  );
});

test('truncates a long list of errors', () => {
  const faults = Array.from({ length: 60 }, () => ({ at: '1s', crash: 'n9' }));
  expect(() => wild({ nodes: 5, duration: '60s', faults })).toThrow('\ncluster: 10 more problems');
});

test('zod is loaded only when a scenario is built, and yaml never', () => {
  const loaded: string[] = [];
  for (const name of ['yaml', 'zod']) {
    jest.doMock(name, () => {
      loaded.push(name);
      return jest.requireActual<object>(name);
    });
  }
  jest.isolateModules(() => {
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- an import is not isolated
    const library = require('../../src/index') as typeof import('../../src/index');
    library.runScenario(inTicks({ nodes: 5, store: true, durationTicks: 5 }));
    expect(loaded).toEqual([]);
    library.cluster({ nodes: 5 });
    expect(loaded).toEqual(['zod']);
  });
});

test('every store and client setting is the same in code as in YAML', () => {
  const file = `
name: cluster
duration: 60s
cluster:
  nodes: 5
  replication:
    { n: 3, r: 1, w: 2, timeout: 1s, offerRetry: 1s, quorum: sloppy, readRepair: async,
      hints: { window: 4s, countTowardW: true }, clock: hybrid, ties: arrival,
      tombstoneGrace: 9s, dedupe: false }
workload:
  { clients: 2, thinkTime: 1s, mix: { read: 40%, put: 60% }, ttl: 3s, stamp: client,
    operations: [{ at: 6s, operation: put, key: k, value: v, quorum: 1, ttl: 2s }] }`;
  const built = cluster({
    duration: '60s',
    nodes: 5,
    replication: {
      n: 3,
      r: 1,
      w: 2,
      timeout: '1s',
      offerRetry: '1s',
      quorum: 'sloppy',
      readRepair: 'async',
      hints: { window: '4s', countTowardW: true },
      clock: 'hybrid',
      ties: 'arrival',
      tombstoneGrace: '9s',
      dedupe: false,
    },
    workload: {
      clients: 2,
      thinkTime: '1s',
      mix: { read: '40%', put: '60%' },
      ttl: '3s',
      stamp: 'client',
      operations: [{ at: '6s', operation: 'put', key: 'k', value: 'v', quorum: 1, ttl: '2s' }],
    },
  });
  expect(built).toStrictEqual(scenarioOf(file));
  expect(optionsOf(file)).toMatchObject({ replication: { quorum: 'sloppy' } });
});
