import * as fc from 'fast-check';
import { RunChecks } from '../../../src/analysis/checks/run-checks';
import { findCheckpointDivergence } from '../../../src/history/checkpoints';
import { canonicalJson, digestOf } from '../../../src/history/canonical-json';
import { OutcomeDiff } from '../../../src/explain/diff/outcome-diff';
import { differingVerdicts } from '../../../src/explain/diff/verdict-diff';
import { differingSteps } from '../../../src/history/saved-run';
import { wrapLine } from '../../../src/analysis/wrap-line';
import type { Scenario } from '../../../src/index';
import { savedRun, runWith } from '../../support/random-plans';
import { compared } from './compare-runs';
import { clusterInTicks } from '../../support/cluster-in-ticks';

const point = (events: number, fingerprint: string) => ({ events, time: events, fingerprint });

test('runs diverge after their last matching checkpoint', () => {
  const before = [point(1, 'a'), point(2, 'b'), point(4, 'c')];
  expect(findCheckpointDivergence(before, before)).toEqual({ same: before[2], differs: undefined });
  expect(findCheckpointDivergence(before, [point(1, 'a'), point(3, 'x'), point(4, 'd')])).toEqual({
    same: before[0],
    differs: before[2],
  });
  expect(findCheckpointDivergence(before, [point(2, 'x')])).toEqual({
    same: undefined,
    differs: before[1],
  });
});

test('the outcome diff lists the events unique to each run, ignoring event IDs', () => {
  const faults = [{ id: 'crash', at: 60, crash: { nodes: [2] } }];
  const scenario = clusterInTicks({ nodes: 4, durationTicks: 120, faults });
  const consequences = new OutcomeDiff();
  runWith(scenario, '1', [consequences.sinkFor('a', 1)]);
  runWith({ ...scenario, faults: [] }, '1', [consequences.sinkFor('b', 1)]);
  const only = consequences.only('a').map(({ kind, node }) => `${kind} ${node}`);
  expect(only[0]).toBe('crashed n2');
  expect(only.filter((what) => what.startsWith('removed')).sort()).toEqual([
    'removed n1',
    'removed n3',
    'removed n4',
  ]);
  expect(consequences.counts()).toContainEqual(['removed', 3, 0]);
  expect(consequences.only('b').filter(({ kind }) => kind === 'removed')).toEqual([]);
});

test('a diff names the fault step and counts the events that it omits', () => {
  const faults = [{ id: 'the crash', at: 60, crash: { nodes: [2] } }];
  const scenario = clusterInTicks({ nodes: 9, durationTicks: 120, faults });
  const text = compared(scenario, { ...scenario, faults: [] }, '1').join('\n');
  expect(text).toContain('A: n2 crashed at tick 60, step "the crash"');
  expect(text).toContain('Event counts from there on, A vs B: crashed 1 vs 0');
  expect(text).toMatch(
    /Only in A, or more often in A:\n {2}n2 crashed at tick 60 \(event \d+, step/,
  );
  const shown = text.split('\n').filter((line) => /^ {2}n\d (suspected|removed) n2 at/.test(line));
  const more = Number(/\.\.\. and (\d+) more/.exec(text.slice(text.indexOf('Only in A')))?.[1]);
  expect(shown.length + more).toBe(16);
});

describe('checks', () => {
  /** n3 crashes too late for the other nodes to remove it. */
  const late = [{ id: 'late', at: 100, crash: { nodes: [3] } }];
  const early = [{ id: 'late', at: 50, crash: { nodes: [3] } }];
  const of = (faults: Scenario['faults'], expect: Scenario['expect'] = []) =>
    clusterInTicks({ nodes: 4, durationTicks: 120, faults, expect });
  const finish = (scenario: Scenario) => {
    const checks = new RunChecks(scenario);
    return checks.finish(runWith(scenario, '1', checks.sinks));
  };
  const lines = (a: Scenario, b: Scenario) => differingVerdicts(finish(a), finish(b));

  test('with different verdicts are listed with the reason', () => {
    const [views, removed, ...others] = lines(of(early), of(late));
    expect(views).toMatch(/^viewsAgree passed in A, was undecided in B: .*n3/);
    expect(removed).toMatch(/^failedRemoved passed in A, was undecided in B: .*n3/);
    expect(others).toEqual([]);
    expect(lines(of(late), of(early))[0]).toMatch(
      /^viewsAgree was undecided in A, passed in B: .*n3/,
    );
    expect(lines(of(early), of(early))).toEqual([]);
  });

  test('with the same name are paired in order, and unpaired ones are reported', () => {
    const few = { check: 'messageLoad', atMost: 1 } as const;
    const many = { check: 'messageLoad', atMost: 1e6 } as const;
    expect(lines(of([], [many, few]), of([], [many]))).toEqual([
      expect.stringMatching(/^messageLoad failed in A, was not run in B: /),
    ]);
    expect(lines(of([], [many, few]), of([], [many, many]))).toEqual([
      expect.stringMatching(/^messageLoad failed in A, passed in B: /),
    ]);
  });

  test('are printed last, truncated to one line each', () => {
    const text = compared(of(early), of(late), '1');
    expect(text.slice(-4)).toEqual([
      'Checks with different results:',
      expect.stringMatching(/^ {2}viewsAgree passed in A, was undecided in B: /),
      expect.stringMatching(/^ {2}failedRemoved passed in A, was undecided in B: /),
      '',
    ]);
    expect(compared(of(early), of([{ ...early[0]!, at: 51 }]), '1').join()).not.toContain('Checks');
  });
});

test('a digest depends on field values but not on field order', async () => {
  await fc.assert(
    fc.property(fc.object(), (value) => {
      const json = JSON.parse(JSON.stringify(value)) as object;
      const turned = Object.fromEntries(Object.entries(json).reverse());
      expect(digestOf(turned)).toBe(digestOf(json));
      expect(JSON.parse(canonicalJson(json))).toEqual(json);
    }),
  );
  expect(digestOf({ a: 1, b: 2 })).not.toBe(digestOf({ a: 2, b: 1 }));
});

test('a plan diff names the removed, changed and added steps', () => {
  const faults = [1, 2, 3].map((i) => ({ id: `s${i}`, at: 10 * i, crash: { nodes: [i + 1] } }));
  const { plan } = savedRun(clusterInTicks({ nodes: 5, durationTicks: 50, faults }), '1');
  const [, second, third] = plan.faults;
  const added = { ...third!, id: 's4' };
  const after = { ...plan, faults: [{ ...second!, at: 21 }, third!, added] };
  expect(differingSteps(plan, after)).toEqual(['s1 removed', 's2 changed', 's4 added']);
  expect(differingSteps(plan, plan)).toEqual([]);
});

test('long lines wrap at word boundaries with a hanging indent', () => {
  expect(wrapLine('short')).toEqual(['short']);
  const lines = wrapLine(`  ${'word '.repeat(40)}end`);
  expect(lines.length).toBe(3);
  expect(lines.every((line) => line.length <= 80)).toBe(true);
  expect(lines[1]).toMatch(/^ {4}word/);
  const broken = wrapLine(`  ${'x'.repeat(200)}`);
  expect(broken.every((line) => line.length <= 80)).toBe(true);
  expect(broken.join('').replaceAll(' ', '')).toBe('x'.repeat(200));
});
