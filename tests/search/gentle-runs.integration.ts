/** Gentle runs: what they contain, the bugs that they find, and that correct protocols pass them. */

import type { FaultKindName } from '../../src/common/fault-kinds';
import { loadScenario, runScenario, type Scenario } from '../../src/index';
import type { FaultStep } from '../../src/scenario/model/fault-plan';
import { isGentle } from '../../src/scenario/model/gentle-faults';
import { generateGentleRun } from '../../src/search/generate/plugins/gentle-run';
import { tempDirectoryPerTest } from '../support/cli-program';
import { patchedProtocol } from '../support/custom-protocol';
import { BEATS_EXAMPLE, GOSSIP } from '../support/examples';
import { runCli } from '../support/run-cli';
import { runSeedSync } from '../support/run-seed';
import { trialSeeds } from '../support/trials';

const a = tempDirectoryPerTest();

type Patch = readonly [part: string, instead: string];

const REMOVAL = 'silence >= options.removeTicks';
const declaring = (member: string): Patch => ['maxNodes: 1000,', `${member},`];
/** The count of missed heartbeats survives from one pause to the next. */
const KEEPS_COUNTING: Patch[] = [
  ['this.others = new Map();', 'this.others = new Map(); this.missed = [];'],
  [
    `if (${REMOVAL})`,
    `this.missed[member] = (this.missed[member] ?? 0) + Number(silence > options.periodTicks);
     if (this.missed[member] * options.periodTicks >= options.removeTicks)`,
  ],
];
/** Only the timeout of a member that is already late uses the wall clock. */
const WALL_CLOCK: Patch[] = [
  [REMOVAL, 'silence > 2000 && host.wallNow() - this.others.get(member).wall >= 10_000'],
  ['{ incarnation, heardAt: host', '{ incarnation, wall: host.wallNow(), heardAt: host'],
];

const IDLE_STORE = `module.exports = () => ({
  name: 'idle',
  messages: { unused: {} },
  create: () => ({ onMessage() {}, onOperation() {} }),
});`;

function write(patches: readonly Patch[], keys = '', cluster = 'nodes: 3'): string {
  const patch = (text: string, [part, instead]: Patch) => patchedProtocol(part, instead, text);
  a.here.write('mine.js', patches.reduce(patch, BEATS_EXAMPLE));
  a.here.write('s.yaml', `protocol: ./mine.js\nduration: 5s\ncluster: { ${cluster} }\n${keys}`);
  return a.here.at('s.yaml');
}

const load = (...args: Parameters<typeof write>) => loadScenario(write(...args));
const kindsOf = (scenario: Scenario | undefined) => [
  ...new Set(scenario?.faults.map(({ id }) => id.split(' ')[1])),
];

describe('a gentle run', () => {
  test('stays within what the protocol declares', () => {
    const written = load(
      [],
      'network: { latency: 2s, loss: 50%, linkCapacity: 1 }\nfaults: [{ at: 1s, crash: n2 }]',
    );
    for (const seed of trialSeeds(160)) {
      const run = generateGentleRun(written, seed)!;
      expect(isGentle(run)).toBe(true);
      expect(run.network).toMatchObject({ delay: { ticks: 24 } });
      expect(run.network).not.toHaveProperty('loss');
      const pauses = run.faults.flatMap((step) => ('pause' in step && 'at' in step ? step : []));
      for (const [i, { at, for: ticks }] of pauses.entries()) {
        expect(ticks).toBeLessThan(5000);
        expect(pauses[i + 1]?.at ?? run.durationTicks).toBeGreaterThanOrEqual(at + ticks! + 5000);
      }
      let offset = 0;
      for (const step of run.faults.filter((each) => 'clock' in each && 'at' in each)) {
        expect([offset, (offset += step.stepTicks!)]).toContain(0);
        expect(Math.abs(offset)).toBeLessThanOrEqual(60_000);
        expect(step.at + offset).toBeGreaterThanOrEqual(0);
      }
    }
  });

  test.each<[string, Patch[], string[], FaultKindName[]?]>([
    ['all kinds by default', [], ['duplicate', 'reorder', 'pause', 'clock']],
    ['only tolerated kinds', [declaring("tolerates: ['loss', 'pause']")], ['pause']],
    ['only named kinds', [], ['clock'], ['partition', 'clock']],
    ['no named kind that is not tolerated', [declaring("tolerates: ['loss']")], [], ['clock']],
    [
      'no duplicates on reliable links',
      [declaring('links: { reliable: true }')],
      ['reorder', 'pause', 'clock'],
    ],
    [
      'no pauses without a tolerance',
      [['pauseToleranceTicks: ({ failTicks }) => failTicks,', '']],
      ['duplicate', 'reorder', 'clock'],
    ],
  ])('has %s', (_, patches, kinds, ...[named]) => {
    expect(kindsOf(generateGentleRun(load(patches), '1', named))).toEqual(kinds);
  });

  test.each<[string, ...Parameters<typeof write>]>([
    ['`skipChecks`', [], 'expect: [noFalseRemovals]\nskipChecks: [noFalseRemovals]'],
    ['`expectFailure`', [], 'expectFailure: [noFalseRemovals]'],
    ['`underFaults: false`', [], 'expect: [{ noFalseRemovals: { underFaults: false } }]'],
    ['`ownsNode`', [declaring('ownsNode: true')]],
    ['more than `maxNodes` nodes', [declaring('maxNodes: 2')]],
  ])('is omitted with %s', (_, ...args) => {
    expect(generateGentleRun(load(...args), '1')).toBeUndefined();
  });

  test('is passed by the example protocols', () => {
    a.here.write('gossip.ts', GOSSIP);
    a.here.write('gossip.yaml', 'protocol: ./gossip.ts\nduration: 5s\ncluster: { nodes: 5 }');
    for (const written of [load([]), loadScenario(a.here.at('gossip.yaml'))])
      for (const seed of trialSeeds(24)) {
        const { expected } = runScenario(generateGentleRun(written, seed)!, { seed });
        expect(expected).toMatchObject([{ result: 'pass' }]);
      }
  });
});

describe('faults are not gentle with', () => {
  const pause = (at: number, ticks: number, ...nodes: number[]): FaultStep => {
    return { id: `${at}`, at, pause: { nodes }, for: ticks };
  };
  const step = (at: number, stepTicks: number, node = 1): FaultStep => {
    return { id: `${at}`, at, clock: { nodes: [node] }, stepTicks };
  };
  const gentle = [pause(20_000, 4000, 1), step(20_000, 60_000)];

  test.each<[string, FaultStep]>([
    ['a long pause', pause(40_000, 5000, 1)],
    ['a pause soon after another', pause(28_999, 1, 2)],
    ['a pause of two nodes', pause(40_000, 1, 1, 2)],
    ['a pause before the cluster has formed', pause(1000, 1, 1)],
    ['a clock step before the last is undone', step(30_000, -60_000, 2)],
    ['loss', { id: 'loss', at: 0, link: { loss: 0.01 } }],
    ['a crash', { id: 'crash', at: 30_000, crash: { nodes: [1] } }],
  ])('%s', (_, more) => {
    const scenario = load([]);
    expect(isGentle({ ...scenario, faults: gentle })).toBe(true);
    expect(isGentle({ ...scenario, faults: [...gentle, more] })).toBe(false);
  });
});

test.each<[string, Patch[]]>([
  ['a count that outlives a pause', KEEPS_COUNTING],
  ['a timeout on the wall clock, in an async protocol', [...WALL_CLOCK, declaring('async: true')]],
])('a search finds %s', (_, patches) => {
  const { scenario, result } = runSeedSync({ scenario: load(patches), seed: '2' }, [
    'pause',
    'clock',
  ]);
  expect(result.failure).toMatchObject({ check: 'noFalseRemovals' });
  expect(isGentle(scenario)).toBe(true);
});

test('a failure beneath a store is replayed, explained, and shrunk to a gentle run', async () => {
  // With the default timeouts, a single one of these pauses would remove the node.
  const timeouts = 'period: 3s, fail: 15s, remove: 30s';
  write(
    KEEPS_COUNTING,
    'skipChecks: [coordinatorsAnswer]',
    `nodes: 2, replication: { n: 1, r: 1, w: 1 }, membership: { ${timeouts} }`,
  );
  a.here.write('store.js', IDLE_STORE);
  const flags = ['s.yaml', '--store', 'store.js', '--fault-kinds', 'pause'];
  const search = await runCli(a.here, 'search', ...flags, '--seeds', '2..2', '--jobs', '1');
  expect(search.code).toBe(1);
  expect(search.stdout.replace(/\s+/g, ' ')).toContain('must tolerate pauses of up to 15 s');
  const [reproducer] = /shrunk\/\S+\.yaml/.exec(search.stdout)!;
  expect(isGentle(loadScenario(a.here.at(reproducer)))).toBe(true);

  const replay = await runCli(a.here, 'run', ...flags, '--seed', '2');
  expect(replay.code).toBe(1);
  expect(replay.stdout).toMatch(/^View: .* --store store\.js/m);
});
