import { CauseFinder } from '../../../src/explain/cause/cause-finder';
import { failureOfCheck } from '../../../src/explain/cause/check-failure';
import { causeSection, stepSections } from '../../../src/explain/cause/describe-cause';
import { describeStep } from '../../../src/explain/cause/describe-step';
import { judgeCheck } from '../../../src/explain/trace/judge-check';
import { replayScenario } from '../../../src/history/replay-scenario';
import { runPasses } from '../../../src/explain/explain-run';
import { runToEnd } from '../../../src/run/run-to-end';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { scenarioOf } from '../../support/yaml-files';
import { drive, driveInTurns } from '../../../src/run/drive';

/** A put through n1 at 3 s needs n2 or n3, and a read through n1 at 6 s looks for its value. */
function store(faults: readonly string[], check = 'availability: { atLeast: 100% }'): Scenario {
  return scenarioOf(`duration: 8s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2 }, ring: operator, storage: { kind: log } }
workload:
  operations:
    - { id: write, at: 3s, operation: put, key: k, value: v, coordinator: n1 }
    - { at: 6s, operation: read, key: k, coordinator: n1 }
faults: [${faults.map((step) => `{ ${step} }`).join(', ')}]
expect: [${check}]`);
}

const crash = (id: string, nodes: string) =>
  `id: ${id}, at: 2900ms, crash: { nodes: ${nodes}, restartAfter: 1s }`;
const cut = (id: string, to: string) =>
  `id: ${id}, at: 2900ms, link: { from: n1, to: ${to}, cut: true, for: 1s }`;
const CLOCK = 'id: clock, at: 1s, clock: { nodes: n3, step: 10ms }';

/** @param events replaces the run's number of events, on which the budget depends */
function find(scenario: Scenario, events?: number) {
  const seeded = { scenario, seed: '1' };
  const judged = runPasses(seeded, judgeCheck(scenario, scenario.expect[0]!.check))[0]!;
  const counts = { ...judged.run.counts, ...(events !== undefined && { events }) };
  const finder = new CauseFinder(failureOfCheck({ ...judged, run: { ...judged.run, counts } })!);
  drive(finder.rerun());
  return { finder, cause: finder.cause, ...causeSection(finder) };
}

test('one step, with what each step costs', () => {
  const { lines, title, finder } = find(store([cut('cut', 'n2'), crash('both', '[n2, n3]')]));
  expect(title).toBe('Cause, confirmed by reruns of this seed');
  expect(lines).toEqual([
    'step "both" (from 2.9 s to 3.9 s: n2 and n3 crashed). Without it, the check passes.',
    'Not needed: step "cut".',
  ]);
  expect(finder.innocent).toEqual(new Set(['cut', 'cut heal']));
  expect(stepSections(finder).at(-1)!.lines).toEqual([
    'Without step "both": 2 of 2 operations were answered.',
    'Without step "cut": 1 of 2 operations were answered.',
  ]);
});

test('several steps that are all needed', () => {
  const { lines } = find(store([crash('crash', 'n2'), CLOCK, cut('cut', 'n3')]));
  expect(lines).toEqual([
    'step "crash" (from 2.9 s to 3.9 s: n2 crashed).',
    'step "cut" (from 2.9 s to 3.9 s: link cut from n1 to n3). Without any one of them, the check passes.',
    'Not needed: step "clock".',
  ]);
});

test('several steps that each suffice', () => {
  const { cause, lines } = find(store([crash('a', '[n2, n3]'), cut('b', '[n2, n3]'), CLOCK]));
  expect(cause).toMatchObject({ steps: ['a'], others: [['b']], notNeeded: ['clock'] });
  expect(lines[0]).toMatch(/It is enough, but there is another cause\.$/);
  expect(lines[1]).toMatch(/^Also enough: step "b" /);
});

test('reruns that stop before they have found the second cause do not deny it', () => {
  const scenario = store([crash('a', '[n2, n3]'), cut('b', '[n2, n3]'), CLOCK]);
  const seeded = { scenario, seed: '1' };
  const judged = runPasses(seeded, judgeCheck(scenario, 'availability'))[0]!;
  const finder = new CauseFinder(failureOfCheck(judged)!);
  const turns = driveInTurns(finder.rerun());
  while (finder.cause.without.length === 0) turns.next();
  const [first, last] = causeSection(finder).lines;
  expect(first).toMatch(/^step "a" .* It is enough, but there is another cause\.$/);
  expect(last).toBe('Not tested: steps "b" and "clock".');
});

test('a step that another can replace is not called needed', () => {
  const { cause, lines } = find(store([crash('a', 'n2'), crash('b', 'n3'), cut('c', 'n3')]));
  expect(cause).toMatchObject({ steps: ['a', 'b'], others: [['a', 'c']], notNeeded: [] });
  expect(lines).not.toContainEqual(expect.stringContaining('Without'));
});

test('a step that acts only once another is gone is not a cause', () => {
  const short = 'id: short, at: 1s, crash: { nodes: [n2, n3], restartAfter: 1s }';
  const latent = 'id: latent, at: 1500ms, crash: [n2, n3]';
  const { cause } = find(store([short, latent, cut('cut', '[n2, n3]')]));
  expect(cause).toMatchObject({ steps: ['cut'], others: [], notNeeded: ['short', 'latent'] });
});

test('a step that draws its nodes acts on the same ones in a rerun', () => {
  const draw = (id: string, at: string) => `id: ${id}, at: ${at}, crash: { random: 1 }`;
  const { finder } = find(store([draw('a', '1s'), draw('b', '1500ms'), draw('c', '2s')]));
  for (const id of ['b', 'c']) {
    const others = finder.steps.ids.filter((other) => other !== id);
    const rerun = runToEnd(finder.steps.without(others), '1', []);
    const { rule: _rule, ...executed } = finder.steps.executed([id])[0]!;
    expect(rerun.plan.faults).toMatchObject([executed]);
  }
});

test('steps that do not fit the first screen are described below it', () => {
  const long = 'with a name that makes the step take two lines';
  const wipes = ['n1', 'n2', 'n3'].flatMap((node) => [
    `id: stop ${node} ${long}, at: 4s, crash: ${node}`,
    `id: wipe ${node} ${long}, at: 4s, start: { nodes: ${node}, wipe: true }`,
  ]);
  const scenario = store([...wipes, CLOCK], 'acknowledgedWritesSurvive');
  const { finder, lines } = find(scenario);
  expect(lines[0]).toMatch(
    /^steps "stop n1 .*", "wipe n1 .*", .*, "stop n3 .*" and "wipe n3 .*"\./,
  );
  expect(stepSections(finder)[0]!.lines.slice(4)).toEqual([
    `step "stop n3 ${long}" (at 4 s: n3 crashed).`,
    `step "wipe n3 ${long}" (at 4 s: n3 lost its disk).`,
  ]);
});

test('a step whose failure the cause hides is not called harmless', () => {
  const full = 'id: full, at: 2s, disk: { nodes: [n1, n2, n3], full: true }';
  const check = 'outcome: { operation: write, is: ok }';
  const { cause, lines } = find(store([cut('cut', '[n2, n3]'), full, CLOCK], check));
  expect(cause).toMatchObject({ steps: ['cut'], next: { steps: ['full'] } });
  expect(lines.slice(-2)).toEqual([
    'Not needed: step "clock".',
    'The run also fails with only step "full" (at 2 s: disk on n1, n2 and n3 is full), later or in another way.',
  ]);
});

test('a later failure of the same kind is not a cause of this one', () => {
  const scenario = scenarioOf(`duration: 9s
cluster: { nodes: 3, replication: { r: 1, w: 1 } }
workload:
  operations:
    - { at: 3s, operation: put, key: j, value: v, coordinator: n1 }
    - { at: 3500ms, operation: read, key: j, coordinator: n3 }
    - { at: 6s, operation: put, key: k, value: v, coordinator: n1 }
    - { at: 6500ms, operation: read, key: k, coordinator: n2 }
faults:
  - { id: other, at: 2s, partition: { groups: [n2, [n1, n3]] } }
  - { id: first, at: 2500ms, partition: { groups: [n3, [n1, n2]], for: 2s } }
  - { id: late, at: 5s, partition: { groups: [n2, [n1, n3]] } }
expect: [acknowledgedWritesSurvive]`);
  const { cause, lines } = find(scenario);
  expect(cause).toMatchObject({ steps: ['first'], others: [], notNeeded: ['other', 'late'] });
  expect(lines[0]).toMatch(/Without it, the run fails only later or in another way\.$/);
});

test('the jump of a clock and the jump that ends it are one step', () => {
  const jump = (id: string, at: string, step: string) =>
    `id: ${id}, at: ${at}, clock: { nodes: n1, step: ${step} }`;
  const steps = [jump('jump', '1s', '5s'), jump('jump ends', '2s', '-5s'), cut('cut', '[n2, n3]')];
  const { cause, finder } = find(store(steps));
  expect(cause.notNeeded).toEqual(['jump']);
  expect(finder.steps.only(['cut']).faults).toMatchObject([{ id: 'cut' }]);
});

test('among many steps, the cause is that of the first problem, and had taken effect', () => {
  const naps = Array.from(
    { length: 9 },
    (_, i) => `id: nap ${i}, at: 1s, pause: { nodes: n2, for: 1ms }`,
  );
  const steps = [
    'id: early, at: 2s, partition: { groups: [n3, [n1, n2]], for: 2s }',
    'id: just before, at: 2900ms, partition: { groups: [n2, [n1, n3]], for: 1s }',
    'id: never, when: removed, partition: { groups: [n1, [n2, n3]] }',
  ];
  const { cause } = find(
    scenarioOf(`duration: 5s
cluster: { nodes: 3, replication: { r: 1, w: 1 } }
workload:
  operations:
    - { at: 3s, operation: put, key: k, value: v, coordinator: n1 }
    - { at: 3500ms, operation: read, key: k, coordinator: n3 }
    - { at: 3600ms, operation: read, key: k, coordinator: n2 }
faults: [${[...naps, ...steps].map((step) => `{ ${step} }`).join(', ')}]
expect: [acknowledgedWritesSurvive]`),
  );
  expect(cause).toMatchObject({ steps: ['early'], reduced: { isOriginal: true } });
});

test('a step that never finishes has no end', () => {
  const roll =
    'id: roll, at: 1s, rollingRestart: { nodes: [n3, n2], crash: true, downFor: 4s, gap: 0s }';
  const { finder } = find(store([roll, crash('n2', 'n2')]));
  expect(describeStep(finder.executed('roll'), finder.failure.run.scenario)).toContain(
    'from 1 s on:',
  );
});

describe('a step that the check relies on is in every rerun', () => {
  const plant = (id: string, at: string, nodes: string, value: string) =>
    `{ id: ${id}, at: ${at}, plant: { nodes: ${nodes}, key: k, value: ${value} } }`;
  const causeWith = (...steps: string[]) =>
    find(
      scenarioOf(`duration: 8s
cluster: { nodes: 3, replication: {} }
workload: { operations: [{ id: look, at: 6s, operation: read, key: k, coordinator: n1 }] }
faults: [${steps.join(', ')}]
expect: [outcome: { operation: look, is: ok, value: ripe }]`),
    ).cause;

  test('so a fault is the cause', () => {
    const slow = '{ id: slow, at: 3s, link: { from: [n2, n3], to: n1, cut: true } }';
    const cause = causeWith(plant('setup', '4s', '[n1, n2, n3]', 'ripe'), slow);
    expect(cause).toMatchObject({ steps: ['slow'], notNeeded: [] });
  });

  test('so a later step of its kind is the cause', () => {
    const all = '[n1, n2, n3]';
    const cause = causeWith(plant('setup', '4s', all, 'ripe'), plant('spoil', '5s', all, 'rotten'));
    expect(cause).toMatchObject({ steps: ['spoil'], notNeeded: [] });
  });
});

test('no step', () => {
  const check = 'messageLoad: { atMost: 1/s }';
  const { cause, lines } = find(store([CLOCK], check));
  expect(cause).toMatchObject({ steps: [], notNeeded: ['clock'], untested: [] });
  expect(lines).toEqual([
    'No fault step: the run has the same kind of problem without step "clock".',
  ]);
  expect(find(store([], check)).lines).toEqual([expect.stringContaining('has no fault steps')]);
});

test.each([
  ['start', 'crash: n2', 'start: n2'],
  ['heal', 'link: { from: n1, to: n2, cut: true }', 'heal: early'],
  ['link', 'link: { from: n1, to: n2, cut: true }', 'link: { from: n1, to: n2, cut: false }'],
  ['resume', 'pause: n2', 'resume: n2'],
  ['disk', 'disk: { nodes: n2, slow: 2s }', 'disk: { nodes: n2, slow: 0s }'],
])('a %s step that ends a fault is in every rerun', (_, fault, end) => {
  // If the early fault went on, it would fail the put together with the crash of n3.
  const steps = [`id: early, at: 1s, ${fault}`, `id: end, at: 1100ms, ${end}`];
  const { cause } = find(store([...steps, crash('n3', 'n3'), cut('real', '[n2, n3]')]));
  expect(cause).toMatchObject({ steps: ['real'], others: [], notNeeded: ['early', 'n3'] });
});

test('a start that wipes a disk is a fault, and its node still starts without it', () => {
  const steps = [
    'id: down, at: 4s, crash: [n1, n2, n3]',
    'id: wipe, at: 4100ms, start: { nodes: [n1, n2, n3], wipe: true }',
  ];
  const { cause } = find(store(steps, 'acknowledgedWritesSurvive'));
  expect(cause.steps).toEqual(['down', 'wipe']);
  expect(cause.without[1]).toMatchObject({ step: 'wipe', verdict: 'pass' });
});

test('a repeating step is one step, and the end of a fault belongs to it in a replay', () => {
  const wipe = 'id: wipe, at: 4s, crash: { nodes: [n1, n2, n3], restartAfter: 100ms, wipe: true }';
  const pauses = 'id: nap, every: 1s, from: 500ms, to: 2500ms, pause: { nodes: n2, for: 10ms }';
  const scenario = store([pauses, wipe], 'acknowledgedWritesSurvive');
  const written = find(scenario);
  expect(written.cause).toMatchObject({ steps: ['wipe'], notNeeded: ['nap'] });
  expect(written.finder.innocent).toContain('nap #3 resume');
  const replayed = find(replayScenario(runToEnd(scenario, '1')));
  expect(replayed.cause.notNeeded).toEqual(['nap #1', 'nap #2', 'nap #3']);
  expect(replayed.lines[0]).toBe(written.lines[0]);
  expect(written.lines[0]).toContain('n1, n2 and n3 crashed and lost their disks');
});

test('a long run gets few reruns, and gives the smallest failing set so far', () => {
  const blips = Array.from(
    { length: 24 },
    (_, i) => `id: c${i}, at: ${1000 + 50 * i}ms, crash: { nodes: n3, restartAfter: 1ms }`,
  );
  const long = 'id: c98, at: 1320ms, crash: { nodes: n2, restartAfter: 3s }';
  const scenario = store([...blips, long, crash('c99', 'n3')]);
  const { cause, title, lines, finder } = find(scenario, 1e9);
  expect(title).toContain('stopped early');
  expect(lines[0]).toMatch(/^Enough: steps .*, but some of them may not be needed\.$/);
  expect(finder.kept).toEqual(expect.arrayContaining(['c98', 'c99']));
  expect([...cause.steps, ...cause.untested].toSorted()).toEqual(finder.kept.toSorted());
  expect(finder.kept.length + cause.notNeeded.length).toBe(26);
  expect(finder.innocent).toBeUndefined();
  expect(find(scenario).cause).toMatchObject({ steps: ['c98', 'c99'], untested: [] });
});
