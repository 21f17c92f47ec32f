import { cluster, type Simulation, simulation } from '../../src/index';
import '../../src/jest/index';

const SCENARIO = cluster({ duration: '5min', nodes: 5, later: ['n5'], replication: {} });

const MATCHERS: Readonly<Record<string, (sim: Simulation) => void>> = {
  toReplicate: (sim) => {
    expect(sim).toReplicate('k');
  },
  replicasAgree: (sim) => {
    expect(sim).replicasAgree();
  },
  viewsAgree: (sim) => {
    expect(sim).viewsAgree();
  },
  toHaveJoined: (sim) => {
    expect(sim).toHaveJoined();
  },
  noFalseRemovals: (sim) => {
    expect(sim).noFalseRemovals();
  },
};

const other = (sim: Simulation) =>
  ['n1', 'n2', 'n3', 'n4'].find((name) => !sim.replicasOf('k').some((each) => each === name))!;

test.each<[string, (sim: Simulation) => unknown, string[]]>([
  [
    'the crash of a replica',
    (sim) => sim.crash(sim.replicasOf('k')[0]!),
    ['toReplicate', 'replicasAgree', 'viewsAgree'],
  ],
  ['the crash of another node', (sim) => sim.crash(other(sim)), ['replicasAgree', 'viewsAgree']],
  [
    'a new node',
    (sim) => {
      sim.restart('n5');
    },
    ['toReplicate', 'replicasAgree', 'viewsAgree', 'toHaveJoined'],
  ],
  [
    'a planted record',
    (sim) => sim.inject({ plant: { nodes: 'n1', key: 'other', value: 'v' } }),
    ['replicasAgree'],
  ],
  ['a delete', (sim) => sim.node('n1').delete('k'), ['toReplicate', 'replicasAgree']],
  ['a read', (sim) => sim.node('n1').read('k'), []],
  ['a step of a clock', (sim) => sim.inject({ clock: { nodes: 'n1', step: '1s' } }), []],
])(
  'before %s has run, only the matchers that it could falsify say to wait',
  (_, call, refusing) => {
    const sim = simulation(SCENARIO).settle();
    sim.result(sim.node('n1').put('k', 'v', { quorum: 3 }));
    call(sim);
    const messages = Object.values(MATCHERS).flatMap((match) => {
      try {
        match(sim);
        return [];
      } catch (error) {
        return (error as Error).message;
      }
    });
    expect(messages).toEqual(
      refusing.map((name): unknown => expect.stringMatching(`^${name} would judge .* wait first`)),
    );
  },
);

test('a test may show that a recovery has yet to happen', () => {
  const sim = simulation(SCENARIO).settle();
  sim.restart('n5');
  expect(sim).not.toHaveJoined('n5');
  expect(sim.settle()).toHaveJoined('n5');
});

test.each<[string, (sim: Simulation) => unknown]>([
  ['put', (sim) => sim.node('n1').put('k', 'v')],
  ['plant step', (sim) => sim.inject({ plant: { nodes: 'n1', key: 'k', value: 'v' } })],
])('before a %s has run, a negated matcher of its key says to wait', (what, call) => {
  const sim = simulation(SCENARIO).settle();
  call(sim);
  expect(() => {
    expect(sim).not.toReplicate('k');
  }).toThrow(`toReplicate would judge the state before the ${what}`);
  expect(sim).not.toReplicate('other');
});
