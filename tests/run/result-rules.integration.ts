/** One property for each rule under "Verdicts" in docs/internals/architecture.md. */

import seedrandom from 'seedrandom';
import type { UnmetExpectation } from '../../src/run/run-evaluator';
import type { ExpectationResult } from '../../src/history/verdict';
import { combineResults, ResultAccumulator, seedResultOf } from '../../src/search/results/results';
import { readSearch, searchFile } from '../../src/search/results/saved-search';
import { summarizeSearch } from '../../src/search/report/summary';
import {
  type Extent,
  judgeSearch,
  type Requirement,
  worstResult,
} from '../../src/run/result-rules';
import { trialSeeds } from '../support/trials';

const CHECKS = ['appsPass', 'lemmasHold'] as const;
const EXCUSABLE = ['halfOpen', 'unreached', 'nothingToCheck'];
const CODES = ['fail', 'outOfBudget', ...EXCUSABLE];
const EXTENTS: Extent[] = ['all', 'outOfTime', 'missingShards', 'part'];

/** For each run of a seed and each of `CHECKS`: `pass`, `fail`, or why it is undecided. */
type Seed = string[][];

function resultOf(codes: string[], reason: string, requirement: Requirement = 'pass') {
  const expected = codes.map((code, i): ExpectationResult => {
    const check = CHECKS[i]!;
    const result = code === 'pass' || code === 'fail' ? code : 'unknown';
    const verdict = { check, verdict: result, reason, evidence: [] } as const;
    return { expectation: { check }, isToFail: false, verdict, result };
  });
  const unmet = codes.map((code, index): UnmetExpectation => ({
    name: CHECKS[index]!,
    verb: reason,
    reason,
    line: reason,
    problems: [{ code }],
    isUndecided: code !== 'fail',
    isExplainable: false,
    index,
  }));
  return seedResultOf(
    { expected, unmet: unmet.filter((_, i) => codes[i] !== 'pass') },
    () => requirement,
  );
}

function resultsOf(seeds: Seed[], reason = '', first = 1) {
  const results = new ResultAccumulator();
  for (const [i, runs] of seeds.entries())
    results.add(first + i, combineResults(runs.map((codes) => resultOf(codes, reason))));
  return results.results();
}

const SEARCHES = trialSeeds(3200).map((seed) => {
  const random = seedrandom(seed);
  const below = (count: number) => Math.floor(random() * count);
  const some = <T>(most: number, make: () => T) => Array.from({ length: 1 + below(most) }, make);
  const codes = ['pass', 'pass', 'pass', ...some(3, () => CODES[below(CODES.length)]!)];
  const seeds = some(5, (): Seed => some(2, () => CHECKS.map(() => codes[below(codes.length)]!)));
  const extent = EXTENTS[below(EXTENTS.length)]!;
  return { seeds, extent, verdict: judgeSearch(resultsOf(seeds), extent) };
});

/** Returns the searches to which a rule applies. */
function where(applies: (seeds: Seed[], extent: Extent) => boolean) {
  const searches = SEARCHES.filter(({ seeds, extent }) => applies(seeds, extent));
  expect(searches.length).toBeGreaterThan(5);
  return searches;
}

const has = (code: string) => (seed: Seed) => seed.flat().includes(code);
const isClean = (seed: Seed) => seed.flat().every((code) => code === 'pass');

test('each seed is counted once, and as passed only if all its checks passed', () => {
  for (const { seeds, verdict } of SEARCHES) {
    const { passed, failed, unknown, excused } = verdict;
    expect(passed).toBe(seeds.filter(isClean).length);
    expect(passed + failed + unknown + excused).toBe(seeds.length);
  }
});

test('a failure fails its seed and the search, whatever is excused', () => {
  for (const { seeds, verdict } of SEARCHES) {
    expect(verdict.failed).toBe(seeds.filter(has('fail')).length);
    expect(verdict.result === 'fail').toBe(seeds.some(has('fail')));
  }
});

test('an excuse hides no check that is undecided for another reason', () => {
  const isOpen = (seed: Seed) => has('outOfBudget')(seed) && !has('fail')(seed);
  for (const { seeds, verdict } of where((all) => all.some(isOpen))) {
    expect(verdict.unknown).toBeGreaterThanOrEqual(seeds.filter(isOpen).length);
    expect(verdict.result).not.toBe('pass');
  }
});

test('a check that examined nothing in any seed is not excused', () => {
  const isEmpty = (seed: Seed) => seed[0]![1] === 'nothingToCheck';
  for (const { verdict } of where((all) => all.every(isEmpty))) expect(verdict.excused).toBe(0);
});

test('a search without a passed run does not pass, and says why', () => {
  for (const { seeds, extent, verdict } of where((all) => !all.some(isClean))) {
    expect(verdict.result).not.toBe('pass');
    expect(summarizeSearch(resultsOf(seeds), extent).problems).not.toEqual([]);
  }
  expect(judgeSearch(resultsOf([]), 'outOfTime').result).toBe('unknown');
});

test('passed and excused runs make a pass, unless shards are missing', () => {
  const isHarmless = (code: string) => code === 'pass' || EXCUSABLE.includes(code);
  const searches = where((all) => all.some(isClean) && all.flat(2).every(isHarmless));
  for (const { extent, verdict } of searches)
    expect(verdict.result).toBe(extent === 'missingShards' ? 'unknown' : 'pass');
});

test('a further check never improves the result', () => {
  const rank = (result: string) => ['pass', 'unknown', 'fail'].indexOf(result);
  for (const { seeds, extent, verdict } of SEARCHES) {
    const fewer = resultsOf(seeds.map((runs) => runs.map((codes) => codes.slice(0, 1))));
    expect(rank(verdict.result)).toBeGreaterThanOrEqual(rank(judgeSearch(fewer, extent).result));
  }
});

test('neither messages nor the order of runs affect the verdict', () => {
  for (const { seeds, extent, verdict } of SEARCHES) {
    const { result, passed, failed, unknown, excused } = verdict;
    const other = resultsOf(seeds.map((runs) => runs.toReversed()).reverse(), CODES.join(' '));
    expect(judgeSearch(other, extent)).toMatchObject({ result, passed, failed, unknown, excused });
  }
});

test('outside a search, a run has the result that a search of only that run would have', () => {
  for (const codes of SEARCHES.flatMap(({ seeds }) => seeds.flat())) {
    const results = codes.map((code) => (code === 'pass' || code === 'fail' ? code : 'unknown'));
    expect(worstResult(results)).toBe(judgeSearch(resultsOf([[codes]]), 'all').result);
  }
});

test.each([
  ['passUnlessEmpty', ['nothingToCheck']],
  ['noFailure', ['outOfBudget', ...EXCUSABLE]],
  ['nothing', CODES],
] as const)(
  'a run that requires %s ignores only %j, and reports every failure',
  (requirement, ignored: readonly string[]) => {
    for (const codes of SEARCHES.flatMap(({ seeds }) => seeds.flat())) {
      const { failure, undecided, broken } = resultOf(codes, '', requirement);
      const strict = resultOf(
        codes.map((code) => (ignored.includes(code) ? 'pass' : code)),
        '',
      );
      expect([failure, undecided]).toEqual([strict.failure, strict.undecided]);
      expect((failure ?? broken![0]) !== undefined).toBe(codes.includes('fail'));
    }
  },
);

test('an assertion that checked nothing keeps all but a part of a search from passing', () => {
  for (const { seeds, extent } of where((all) => all.every(isClean))) {
    const { result } = judgeSearch({ ...resultsOf(seeds), emptyAssertion: 'noMatcher' }, extent);
    expect(result).toBe(extent === 'part' ? 'pass' : 'unknown');
  }
});

function reopened(found: ReturnType<typeof resultsOf>, changes: object = {}) {
  const seeds = { first: 1, last: 5 };
  const search = { ringsim: '', file: '', digest: '', faults: 'none', seeds } as const;
  const file = { ...searchFile({ search, part: seeds, found }), ...changes };
  return readSearch('x.json', JSON.stringify(file)).found;
}

test('saved shards give the verdict of the whole search', () => {
  for (const { seeds, extent, verdict } of SEARCHES) {
    const merged = new ResultAccumulator(reopened(resultsOf(seeds.slice(0, 2))));
    merged.addAll(reopened(resultsOf(seeds.slice(2), '', 3)));
    expect(judgeSearch(merged.results(), extent)).toEqual(verdict);
  }
});

test('the half-open runs of format version 7 are excused, and not passed', () => {
  const found = resultsOf([[['pass']], [['halfOpen']], [['halfOpen']], [['fail']]]);
  const old = { version: 7, found: { ...found, passed: undefined, unknown: 0, undecided: [] } };
  const counts = { passed: 1, failed: 1, unknown: 0, excused: 2 };
  expect(judgeSearch(reopened(found, old), 'all')).toMatchObject(counts);
});
