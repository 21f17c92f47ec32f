/** The runs that a search performs for one seed, and the checks of each. */

import { usesTcp } from '../../scenario/model/cluster-plugins';
import type { Expectation } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';
import type { SeededScenario } from '../../scenario/model/seeding';
import type { AssertionResult, MatchedCheck } from '../runs/assertion';
import { casesOfSeed } from '../plan/case-runs';
import { caveatsOf, untestedSyncs } from '../coverage/caveats';
import { CodeRecorder } from '../coverage/code-coverage';
import { detectorChecksOf, detectorKindsOf } from '../generate/detector-checks';
import {
  isDecidedUnderFaults,
  isExempt,
  isRequiredUnderFaults,
  withOmittedChecks,
} from '../generate/checks';
import { omitsWrittenFaults } from '../generate/cluster/overload';
import { faultOptionsOf, type GenerateOptions } from '../generate/generate-scenario';
import { generateGentleRun } from '../generate/plugins/gentle-run';
import { GeneratedRun } from '../runs/generated-run';
import { searchOrders } from '../order/search-orders';
import { PropertyCoverage } from '../runs/property-coverage';
import type { SeedResult } from '../results/outcomes';
import { combineResults, countDecided, seedResultOf } from '../results/results';
import type { FaultMode } from '../plan/options';
import {
  changingRingRun,
  clockBackRun,
  lateRepliesRun,
  repairRun,
  steadyRingRun,
} from './ring-runs';
import {
  plainDirector,
  runConfirmed,
  type Seed,
  type SeedRun,
  withOnlyChecks,
} from '../runs/single-run';
import { withChecks } from '../coverage/tested';
import { hasNothingToCheck, type Requirements } from '../../run/result-rules';
import type { Task } from '../../run/task';

export interface SeedOptions extends Pick<Seed, 'isHang' | 'observe'> {
  /** Runs a scenario, and evaluates the test's assertion on it. */
  readonly assert?: ((scenario: Scenario) => AssertionResult) | undefined;
  /** Whether to add what a replay omits: the run without generated faults, and property coverage. */
  readonly checksAll?: boolean;
  /** Whether to record every line and branch of the apps. It needs `checksAll`. */
  readonly measuresCode?: boolean | undefined;
}

type SearchSeed = Seed & SeedOptions;
/** Returns undefined if the seed does not need the run. */
type OptionalRun = Task<SeedRun | undefined>;

const RUNS: readonly ((seed: SearchSeed, earlier: readonly SeedRun[]) => OptionalRun)[] = [
  mainRun,
  changingRingRun,
  steadyRingRun,
  lateRepliesRun,
  clockBackRun,
  repairRun,
  gentleRun,
  asWrittenRun,
  exemptRun,
  detectorRun,
  assertedRun,
  longerRun,
];

/**
 * Returns the seed's result, with the run that explains it and the events of all its runs. Stops at
 * the first failure.
 */
export function* runSeed(
  seeded: SeededScenario,
  mode: FaultMode,
  options?: SeedOptions,
): Task<SeedRun> {
  const given = { ...seeded, mode, ...options };
  const properties = given.checksAll === true ? PropertyCoverage.of(given.scenario) : undefined;
  const hasCode = given.checksAll === true && given.scenario.apps !== undefined;
  const code = hasCode ? new CodeRecorder(given.measuresCode === true) : undefined;
  const seed = { ...given, properties, code, scenario: withNamedSplits(given) };
  const runs: SeedRun[] = [];
  const cases = casesOfSeed(given.scenario, given.seed, mode).map(caseRun);
  for (const perform of [...RUNS, ...cases]) {
    const run = yield* perform(seed, runs);
    if (run !== undefined) runs.push(run);
    if (run?.result.failure !== undefined) break;
  }
  const result = { ...combineResults(runs.map((run) => run.result)), ...code?.coverage() };
  const decisive = runs.find(
    (run) => run.result.failure === result.failure && run.result.undecided === result.undecided,
  );
  const events = runs.reduce((sum, run) => sum + (run.events ?? 0), 0);
  if (properties === undefined) return { ...decisive!, events, result };
  const goals = [...result.goals, ...properties.goals()];
  return { ...decisive!, events, result: { ...result, goals, reads: properties.propertyReads() } };
}

/** A plug-in's reads are split in every run, unless the user names kinds of fault and omits that one. */
function withNamedSplits({ scenario, mode }: Seed): Scenario {
  if (typeof mode === 'string' || mode.includes('split-read') || !usesTcp(scenario.cluster))
    return scenario;
  return { ...scenario, network: { ...scenario.network, splitReads: false } };
}

/** Varies the faults, settings, workload and order, with the checks that must hold despite them. */
function* mainRun(seed: SearchSeed): Task<SeedRun> {
  const { scenario, mode } = seed;
  if (mode === 'none') return yield* runConfirmed(seed, () => plainDirector(scenario));
  const run = yield* searchOrders(seed, yield* runWithFaults(seed, {}));
  const untested = mode === 'survivable' ? untestedSyncs(scenario) : [];
  return { ...run, result: { ...run.result, caveats: untested.concat(run.result.caveats ?? []) } };
}

/** Has only faults within what a custom protocol declares, under which it must remove no live node. */
function* gentleRun(seed: SearchSeed): OptionalRun {
  if (seed.mode === 'none') return undefined;
  const scenario = generateGentleRun(seed.scenario, seed.seed, faultOptionsOf(seed.mode).kinds);
  if (scenario === undefined) return undefined;
  // A protocol that never adds a member leaves the check nothing to examine.
  const requires: Requirements = () => 'noFailure';
  const create = () => plainDirector(scenario);
  const run = withOnlyChecks(yield* runConfirmed({ ...seed, scenario }, create, requires));
  // The report's bounds are those under which the other checks were tested.
  return { ...run, result: { ...run.result, untested: undefined, bounds: undefined } };
}

/** Has no generated faults, and the listed checks that the main run omitted or relaxed. */
function* asWrittenRun(seed: SearchSeed, [main]: readonly SeedRun[]): OptionalRun {
  if (seed.mode === 'none' || seed.checksAll !== true) return undefined;
  const generated = main!.scenario;
  // A check that passed without the written faults says nothing about them.
  const expect = omitsWrittenFaults(seed.scenario, generated) ? [] : generated.expect;
  const scenario = withOmittedChecks(seed.scenario, { ...generated, expect });
  if (scenario === undefined) return undefined;
  const named = typeof seed.mode === 'string' ? undefined : seed.mode;
  const requires: Requirements = ({ index }) => {
    const listed = scenario.expect[index];
    return listed && isDecidedUnderFaults(listed, seed.scenario, named) ? 'noFailure' : 'pass';
  };
  const run = yield* runConfirmed(seed, () => plainDirector(scenario), requires);
  const [failure, undecided] = [run.result.failure, run.result.undecided].map(
    (finding) => finding && { ...finding, isAsWritten: true },
  );
  const caveats = (run.evaluation?.expected ?? []).flatMap(({ result, verdict }) =>
    caveatsOf(result === 'unknown' ? 'undecidedAsWritten' : 'asWritten', [verdict.check]),
  );
  if (!caveats.some(({ kind }) => kind === 'asWritten')) caveats.push(...caveatsOf('noChecks'));
  return { ...run, result: { ...run.result, failure, undecided, caveats } };
}

/** Adds only faults, and has the listed checks that a correct cluster can fail under them. */
function* exemptRun(seed: SearchSeed): OptionalRun {
  const { scenario, mode } = seed;
  const { expect, expectFailure } = scenario;
  // Under all the faults that it tolerates, a correct cluster fails them as often as a broken one.
  const isWanted = (each: Expectation) =>
    mode !== 'survivable' || isRequiredUnderFaults(each) !== undefined;
  const checks = expect.filter((each) => isExempt(each, scenario) && isWanted(each));
  if (mode === 'none' || checks.length === 0) return undefined;
  // Faults that the user named, with no other listed check, can only be meant for these checks.
  const areTargeted = Array.isArray(mode) && checks.length === expect.length + expectFailure.length;
  const requires: Requirements = ({ index }) => {
    const isRequired = isRequiredUnderFaults(checks[index]!);
    if (isRequired === undefined && areTargeted) return 'noFailure';
    return isRequired ? 'pass' : 'nothing';
  };
  return yield* runForChecks(seed, checks, requires);
}

/** Adds only the faults that mislead no correct failure detector, and has the exempt checks of one. */
function* detectorRun(seed: SearchSeed): OptionalRun {
  const checks = detectorChecksOf(seed.scenario, seed.mode);
  const mode = checks.length === 0 ? [] : detectorKindsOf(seed.scenario);
  if (mode.length === 0) return undefined;
  const run = yield* runForChecks({ ...seed, mode }, checks, () => 'nothing');
  const broken = (run.result.broken ?? []).map((each) => ({
    ...each,
    reason: `${each.reason} (with --fault-kinds ${mode.join()})`,
  }));
  return { ...run, result: { ...run.result, broken } };
}

/** Adds only faults, because the assertion may depend on any setting, and on the workload. */
function* assertedRun(seed: SearchSeed, [main]: readonly SeedRun[]): OptionalRun {
  const { scenario: written, mode, assert } = seed;
  if (assert === undefined) return undefined;
  // The main run decides the listed checks that have nothing to examine here.
  const requires: Requirements = () => 'passUnlessEmpty';
  const run = mode === 'none' ? main! : yield* runWithFaults(seed, { isFixed: true }, requires);
  if (run.result.failure !== undefined) return run;
  // If all listed checks are exempt, `toMeetExpectations` can only mean those.
  const { expect } = run.scenario.expect.length === 0 ? written : run.scenario;
  const scenario = { ...run.scenario, expect };
  const asserted = assert(scenario);
  const checks = asserted.checks.filter((each) => !needsLongerRun(each, seed));
  const { tested } = run.result;
  const own: SeedResult = {
    ...seedResultOf({ unmet: checks.flatMap(({ unmet }) => unmet ?? []) }),
    failure: asserted.failure,
    decided: checks.flatMap(({ expectation, unmet }) => countDecided(expectation, +!unmet)),
    caveats: [],
    tested:
      tested &&
      withChecks(
        tested.faults,
        checks.flatMap(({ expectation, unmet }) => (unmet ? [] : expectation.check)),
      ),
  };
  return { ...run, scenario, asserted, result: combineResults([run.result, own]) };
}

/** Continues the assertion's run for its matchers that a late fault left undecided. */
function* longerRun(seed: SearchSeed, earlier: readonly SeedRun[]): OptionalRun {
  const checks = (earlier.at(-1)!.asserted?.checks ?? [])
    .filter((each) => needsLongerRun(each, seed))
    .map(({ expectation }) => expectation);
  return checks.length === 0 ? undefined : yield* runForChecks(seed, checks);
}

/** Runs a conformance case, whose faults and checks are its own. */
function caseRun(scenario: Scenario): (seed: SearchSeed) => OptionalRun {
  return function* (seed) {
    // A node that restarts quickly need not be removed, which leaves `failedRemoved` nothing to judge.
    const requires: Requirements = () => 'passUnlessEmpty';
    const create = () => plainDirector(scenario);
    const run = withOnlyChecks(yield* runConfirmed({ ...seed, scenario }, create, requires));
    // Only one case counts suspicions, so the report would list every other kind of fault as untested.
    const decided = run.result.decided?.filter(({ kind }) => kind !== 'falseSuspicions') ?? [];
    return { ...run, result: { ...run.result, decided, untested: undefined, bounds: undefined } };
  };
}

function needsLongerRun({ unmet }: MatchedCheck, { mode }: Seed): boolean {
  return mode !== 'none' && unmet !== undefined && !hasNothingToCheck(unmet);
}

function* runForChecks(
  seed: Seed,
  checks: Scenario['expect'],
  requires?: Requirements,
): Task<SeedRun> {
  return withOnlyChecks(yield* runWithFaults(seed, { isFixed: true, checks }, requires));
}

function runWithFaults(
  seed: Seed,
  options: GenerateOptions,
  requires?: Requirements,
): Task<SeedRun> {
  const { scenario, mode } = seed;
  const faults = faultOptionsOf(mode);
  const create = () => new GeneratedRun(scenario, seed.seed, { ...faults, ...options }, requires);
  return runConfirmed(seed, create, requires);
}
