import { estimatedLogBytes } from '../../src/course/log-size';
import type { ResolvedFault } from '../../src/scenario/model/fault-plan';
import { exceedsTolerance, faultToleranceOf } from '../../src/search/plan/fault-tolerance';
import { checksOf, skippedChecks } from '../../src/search/generate/checks';
import { faultTargetsOf } from '../../src/search/generate/cluster/fault-targets';
import { lastingFaultsOf } from '../../src/search/plan/lasting-faults';
import { guaranteesLess, trivialCauses } from '../../src/search/shrink/trivial-causes';
import { RandomRoot } from '../../src/simulation/random';
import { scenarioOf, SHIPPED_YAML } from '../support/yaml-files';

function production(settings: string, ...actions: string[]) {
  return scenarioOf(`duration: 10s
cluster: { nodes: 5, preset: production, ${settings} }
faults: [${actions.map((action, i) => `{ at: ${3 + i}s, ${action} }`).join(', ')}]
expect: [linearizable, ringChangesFinish]`);
}

const SLOPPY = 'replication: { r: 1, w: 1, quorum: sloppy }';
const UNSYNCED = 'storage: { kind: log, fsync: never }';

test.each([
  ['crash: { nodes: n2, restartAfter: 2s }', SLOPPY],
  ['stop: { nodes: n2, restartAfter: 2s }', SLOPPY],
  ['changeAddress: n2', SLOPPY],
  ['restore: n2', SLOPPY],
  ['lose: { from: n1, to: n2 }', SLOPPY],
  ['disk: { nodes: n2, fails: [sync], restartAfter: 1s }', SLOPPY],
  ['disk: { nodes: n2, fails: [sync], restartAfter: 1s }', UNSYNCED],
  ['crash: { nodes: n2, unsynced: lost, restartAfter: 1s }', UNSYNCED],
  ['clock: { nodes: n2, step: 1s }', 'replication: { clock: wall }'],
  ['removeOwner: n2', 'ring: { pending: none }'],
])('`%s` exceeds what `%s` tolerates', (action, settings) => {
  expect(exceedsTolerance(production(settings, action))).toBe(true);
  expect(exceedsTolerance(production(settings, 'disk: { nodes: n2, fails: [] }'))).toBe(false);
  expect(exceedsTolerance(production('', action))).toBe(false);
});

test.each(['crash: { nodes: n2', 'stop: { nodes: n2', 'disk: { nodes: n2, fails: [sync]'])(
  'after `%s }`, no other node may be lost unless the node restarts',
  (action) => {
    expect(faultToleranceOf(production('', `${action} }`)).lostNodes).toBe(0);
    expect(faultToleranceOf(production('', `${action}, restartAfter: 1s }`)).lostNodes).toBe(1);
  },
);

test('clock steps do not restrict the search if one server assigns all timestamps', () => {
  const [, text] = SHIPPED_YAML.find(([file]) => file === 'server-coordinator.yaml')!;
  expect(exceedsTolerance(scenarioOf(text))).toBe(false);
});

test('enough disks stay intact for a production node to rebuild without a salvage', () => {
  const lostDisks = (quorums: string) =>
    faultToleranceOf(production(`replication: ${quorums}`)).lostDisks;
  expect([lostDisks('{ r: 2, w: 3 }'), lostDisks('{ r: 3, w: 3 }')]).toEqual([1, 2]);
});

test('no disk may be lost after a forced removal', () => {
  expect(faultToleranceOf(production('', 'forceRemove: n2')).lostDisks).toBe(0);
});

test.each(['crash: { nodes: n2, wipe: true }', 'restore: n2', 'disk: { nodes: n2, rot: log }'])(
  'shrinking keeps the write quorum that `%s` needs',
  (action) => {
    const quorum = (w: number) => production(`replication: { w: ${w} }`, action);
    expect(guaranteesLess(quorum(2), quorum(3))).toBe(true);
  },
);

test('a heal ends each repetition of its partition, as a saved run lists them', () => {
  const cut = { partition: [{ nodes: [1] }, { nodes: [2] }] };
  const heal = { heal: 'cut' };
  const steps: ResolvedFault[] = [
    { id: 'cut #1', at: 1, ...cut, rule: cut },
    { id: 'end', at: 2, ...heal, rule: heal },
  ];
  const lasting = (faults: ResolvedFault[]) => [
    lastingFaultsOf({ ...production(''), faults }).separatesNodes,
    trivialCauses('viewsAgree', { faults, operations: [], announcements: [] }),
  ];
  expect(lasting(steps)).toEqual([false, 0]);
  expect(lasting(steps.slice(0, 1))).toEqual([true, 1]);
});

test('a listed ringChangesFinish is skipped unless removed nodes are readmitted', () => {
  const final = production('membership: { protocol: swim, heal: false }');
  expect(skippedChecks(final)).toEqual(['ringChangesFinish']);
  expect(skippedChecks(production(''))).toEqual([]);
});

test.each([
  ['slow: { nodes: n2, by: 300 }', false],
  ['slow: { nodes: n2, by: 300, for: 2s }', true],
])('after `%s`, a search requires every node to catch up: %s', (action, isRequired) => {
  const scenario = { ...production('cpu: { perMessage: 8ms }', action), expect: [] };
  const added = checksOf(scenario).map(({ check }) => check);
  expect(added.includes('viewsAgree')).toBe(isRequired);
  expect(added.includes('ringChangesFinish')).toBe(isRequired);
});

test('a stop adds as much to the estimated log as a crash', () => {
  const bytes = (action: string) => estimatedLogBytes(production('', action));
  expect(bytes('stop: n2')).toBe(bytes('crash: n2'));
});

test.each([
  ['stopsNodes', 'crash: n2', 'start: n2'],
  ['separatesNodes', 'pause: n2', 'resume: n2'],
] as const)('%s holds unless a later step undoes `%s`', (trait, fault, undo) => {
  const lasts = (...actions: string[]) => lastingFaultsOf(production('', ...actions))[trait];
  expect(lasts(fault, undo)).toBe(false);
  expect(lasts(fault, undo, fault)).toBe(true);
  expect(lasts(fault, fault.replace('n2', 'n3'), undo)).toBe(true);
});

test('the owners that lose their disks stay a minority of the smallest ring of a run', () => {
  const scenario = production('replication: { r: 3, w: 3 }');
  const limits = Array.from({ length: 20 }, (_, seed) => {
    const random = new RandomRoot(String(seed));
    const window = { firstTick: 0, lastTick: 1 };
    const targets = faultTargetsOf(scenario, random, faultToleranceOf(scenario), window);
    return `${targets.wipeable.length} of ${5 - targets.spareOwners}`;
  });
  expect(new Set(limits)).toEqual(new Set(['1 of 3', '2 of 5']));
  expect(
    faultToleranceOf(production('replication: { r: 3, w: 3 }', 'removeOwner: n2')).lostVotes,
  ).toBe(1);
  expect(faultToleranceOf(production('')).lostVotes).toBeUndefined();
});

test.each([
  ['w: 3, timeout: 10ms', true],
  ['w: 3', false],
  ['timeout: 10ms', false],
  ['tombstoneGrace: 4ms', true],
  ['tombstoneGrace: 5ms', false],
])('with `%s`, it is %s that rounds may be too slow to go quiet', (settings, isSkipped) => {
  const scenario = production(`replication: { ${settings} }`);
  expect(skippedChecks({ ...scenario, expect: [{ check: 'goesQuiet' }] })).toEqual(
    isSkipped ? ['goesQuiet'] : [],
  );
});
