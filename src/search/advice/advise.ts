/**
 * Finds settings with which a search of the user's scenario passes. A rerun of one seed cannot show
 * that, because any change shifts the timing, and least of all a rerun of a reduced scenario.
 */

import { joinWithAnd } from '../../common/join-with-and';
import type { Explanation } from '../../explain/model/types';
import { muted, showProgress, type Task } from '../../run/task';
import { needsStore, traitsOfCheck } from '../../scenario/model/check-traits';
import type { Expectation } from '../../scenario/model/expectation';
import { workloadClientsOf } from '../../scenario/model/machines';
import { remediesFor, type Remedy, type Settings } from './remedies';
import { type FailedSearch, SeedTrials } from './seed-trials';

export interface Advice {
  readonly settings: Settings;
  readonly costs: readonly string[];
  /** How many seeds ran with the user's settings, and how many of them failed. */
  readonly before: { readonly seeds: number; readonly failed: number };
  /** How many seeds passed with the advice. None failed. */
  readonly passed: number;
}

/**
 * How many failing seeds to collect, and how many fresh ones to try. That is more if the advice has a
 * remedy that no guarantee backs. The more a seed decides, the rarer a failure can be.
 */
const SEEDS = {
  ofFaults: { failing: 8, fresh: 100, freshIfEmpirical: 300 },
  ofRandomWork: { failing: 8, fresh: 40, freshIfEmpirical: 150 },
  ofScript: { failing: 4, fresh: 16, freshIfEmpirical: 16 },
};
/** How many failing seeds a plan must pass before it gets the others. */
const PROBES = 3;
/** The part of the budget within which to collect failing seeds. */
const COLLECTING_SHARE = 0.3;
/** With fewer failing seeds, a useless change could pass by luck. */
const FAILING_MIN = 3;
/** If the budget ends before this many fresh seeds have passed, there is no advice. */
const FRESH_MIN = 10;

type Check = Expectation['check'];
type Plan = readonly Remedy[];
type Seeds = readonly string[];

/** Returns undefined unless a search has confirmed the advice. */
export function* advise(search: FailedSearch): Task<Advice | undefined> {
  const scenario = search.scenarioFor(search.seed);
  if (scenario.rubric !== undefined || 'course' in scenario.workload) return undefined;
  const remediesOf = (checks: Iterable<string>) =>
    [...checks]
      .filter((check): check is Check => traitsOfCheck(check) !== undefined)
      .flatMap((check) => remediesFor(scenario, search.mode, check));
  if (remediesOf([search.check]).length === 0) return undefined;
  // Like workload clients, a membership protocol makes random choices.
  const isScripted = needsStore(search.check as Check) && !workloadClientsOf(scenario);
  const asWritten = isScripted ? SEEDS.ofScript : SEEDS.ofRandomWork;
  const wanted = search.mode === 'none' ? asWritten : SEEDS.ofFaults;
  const isVaried = wanted !== SEEDS.ofScript;
  const bar = yield* showProgress(100, 'percent of the search for safer settings');
  try {
    const trials = new SeedTrials(search, bar);
    const seeds = seedsFrom(search.seed);
    const { tried, failing } = yield* muted(collect(trials, seeds, wanted.failing));
    const failed = new Set(failing.values());
    if (!failed.has(search.check)) return undefined;
    // One failure can hide another, so the remedies of the other listed checks may be needed too.
    const all = distinct(remediesOf([...failed, ...scenario.expect.map(({ check }) => check)]));
    const isRare = failing.size < FAILING_MIN;
    // A few seeds would not show the rare failures that return without an essential remedy.
    const essential = remediesOf(failed).filter((each) => each.isEssential && (isVaried || isRare));
    const kept = all.filter((remedy) => essential.some((each) => isSame(each, remedy)));
    const options = { ...wanted, kept, all: isRare ? kept : all };
    const found = yield* muted(confirm(trials, seeds, [...failing.keys()], options));
    if (found === undefined || search.signal?.aborted === true) return undefined;
    const costs = [...new Set(found.plan.flatMap(({ cost }) => cost ?? []))];
    const before = { seeds: tried, failed: failing.size };
    return { settings: settingsOf(found.plan), costs, before, passed: found.passed };
  } finally {
    bar.stop();
  }
}

export function describeAdvice(advice: Advice | undefined): Explanation {
  if (advice === undefined) return [];
  const { settings, costs, before, passed } = advice;
  const changes = Object.entries(settings).map(
    ([key, value]) => `\`${key}: ${typeof value === 'object' ? `[${value.join(', ')}]` : value}\``,
  );
  const sentences = [
    `To avoid this failure, set ${joinWithAnd(changes)}.`,
    `Your scenario failed with ${before.failed} of ${before.seeds} seeds, and after this change with none of ${passed}.`,
    ...(costs.length === 0 ? [] : [`The cost: ${costs.join('; ')}.`]),
  ];
  return [{ role: 'cure', lines: [sentences.join(' ')] }];
}

/** Returns a function that gives the reported seed, and then each of the others in turn. */
function seedsFrom(reported: string): () => string {
  let count = 0;
  return () => {
    if (count++ === 0) return reported;
    if (String(count - 1) === reported) count++;
    return String(count - 1);
  };
}

/** Returns how many seeds ran with the user's settings, and the check that each failing one failed. */
function* collect(trials: SeedTrials, nextSeed: () => string, wanted: number) {
  const failing = new Map<string, string>();
  let tried = 0;
  for (; failing.size < wanted && trials.spent < COLLECTING_SHARE; tried++) {
    const seed = nextSeed();
    const outcome = yield* trials.outcomeOf(seed, {});
    if (typeof outcome === 'object') failing.set(seed, outcome.failed);
  }
  return { tried, failing };
}

interface Options {
  readonly all: Plan;
  /** The remedies that every plan has. */
  readonly kept: Plan;
  readonly fresh: number;
  readonly freshIfEmpirical: number;
}

/** Chooses plans by a few seeds. A seed that refutes one joins them, so no later plan has its flaw. */
function* confirm(trials: SeedTrials, nextSeed: () => string, failing: Seeds, options: Options) {
  let probes = failing.slice(0, PROBES);
  let freshMin = FRESH_MIN;
  for (let plan; (plan = yield* choose(trials, probes, options));) {
    const known = yield* search(trials, plan, new Set([...probes, ...failing]));
    const isEssential = plan.length === options.kept.length;
    const count = isEssential ? options.fresh : options.freshIfEmpirical;
    const fresh = known.refutedBy
      ? known
      : yield* search(trials, plan, take(count, nextSeed, trials));
    if (fresh.refutedBy === undefined)
      return fresh.passed >= freshMin ? { plan, passed: known.passed + fresh.passed } : undefined;
    probes = [fresh.refutedBy, ...probes];
    // Failures can be that rare, so the next plan must last at least as long.
    freshMin = Math.max(freshMin, fresh.passed);
  }
  return undefined;
}

function* take(count: number, nextSeed: () => string, trials: SeedTrials): Iterable<string> {
  for (let i = 0; i < count && trials.spent < 1; i++) yield nextSeed();
}

/**
 * Returns a small plan with which the failing seeds pass. Single remedies come before all of them,
 * because one can undo another, as retries do under overload.
 */
function* choose(trials: SeedTrials, failing: Seeds, { all, kept }: Options) {
  function* helps(plan: Plan): Task<boolean> {
    if (plan.length === 0) return false;
    const { passed, refutedBy } = yield* search(trials, plan, failing);
    return refutedBy === undefined && 2 * passed > failing.length && trials.spent < 1;
  }
  const optional = all.filter((remedy) => !kept.includes(remedy));
  const keptAnd = (some: Plan) => all.filter((each) => kept.includes(each) || some.includes(each));
  for (const some of [[], ...optional.map((remedy) => [remedy])])
    if (yield* helps(keptAnd(some))) return keptAnd(some);
  if (!(yield* helps(all))) return undefined;
  let plan = all;
  for (const remedy of optional.toReversed()) {
    const rest = plan.filter((each) => each !== remedy);
    if (yield* helps(rest)) plan = rest;
  }
  return plan;
}

/** Stops at the first seed that fails any check. */
function* search(trials: SeedTrials, plan: Plan, seeds: Iterable<string>) {
  let passed = 0;
  for (const seed of seeds) {
    const outcome = yield* trials.outcomeOf(seed, settingsOf(plan));
    if (typeof outcome === 'object') return { passed, refutedBy: seed };
    if (outcome === 'passed') passed++;
  }
  return { passed };
}

function settingsOf(plan: Plan): Settings {
  return Object.fromEntries(plan.flatMap(({ settings }) => Object.entries(settings)));
}

function distinct(remedies: Plan): Plan {
  return remedies.filter((remedy, i) => remedies.findIndex((each) => isSame(each, remedy)) === i);
}

function isSame(a: Remedy, b: Remedy): boolean {
  return JSON.stringify(a.settings) === JSON.stringify(b.settings);
}
