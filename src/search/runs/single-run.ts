/** Executes one run of a search. */

import type { Application } from '../../application/application';
import { untestedOf } from '../../application/untested';
import { RunEvaluator } from '../../run/run-evaluator';
import type { EventSink } from '../../host/base/events';
import { appMachines } from '../../scenario/model/machines';
import { hasClient } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import type { SeededScenario } from '../../scenario/model/seeding';
import { UnsupportedError } from '../../simulation/execution-context';
import type { AssertionResult } from './assertion';
import { NO_BOUNDS } from '../coverage/bounds';
import { caveatsOf, networkCaveats } from '../coverage/caveats';
import type { CodeRecorder } from '../coverage/code-coverage';
import { injectedKinds } from '../results/coverage-report';
import { crashOf, NONDETERMINISM } from '../../run/failure-identity';
import type { Requirements } from '../../run/result-rules';
import { advanceTo, start, type Task } from '../../run/task';
import type { GeneratedRun, SearchEvaluation } from './generated-run';
import type { PropertyCoverage } from './property-coverage';
import type { SeedResult } from '../results/outcomes';
import { seedResultOf } from '../results/results';
import type { FaultMode } from '../plan/options';
import { stoppedRuns } from '../plan/stopped-run';
import { testedIn } from '../coverage/tested';
import { describeUnfiredLines } from '../../scenario/builder/step-lines';

/** One seed of a search, with the scenario as the user wrote it. */
export interface Seed extends SeededScenario {
  readonly mode: FaultMode;
  /** Shared by all runs of the seed. Undefined outside a search. */
  readonly properties?: PropertyCoverage | undefined;
  readonly code?: CodeRecorder | undefined;
  /** Recognizes the error of the caller's own time limit. */
  readonly isHang?: ((error: unknown) => boolean) | undefined;
  /** Returns a further sink for each run. */
  readonly observe?: (scenario: Scenario) => EventSink;
}

export interface SeedRun {
  /** A scenario that reproduces the run with the same seed. */
  readonly scenario: Scenario;
  readonly result: SeedResult;
  /** Undefined if the run crashed. */
  readonly evaluation?: SearchEvaluation;
  /** The number of events; undefined if the run crashed. */
  readonly events?: number;
  /** The tick at which a handler threw or hung, if one did. */
  readonly crashTick?: number | undefined;
  /** Computed only for a finished run with apps. */
  readonly fingerprint?: string;
  /** What the test's assertion found, if it saw this run. */
  readonly asserted?: AssertionResult;
}

/** Has a run's scenario and checks, and decides when it ends. */
export type Director = Pick<GeneratedRun, 'scenario' | 'sinks' | 'direct'> &
  Partial<Pick<GeneratedRun, 'dropped' | 'coverage'>>;

/** Runs a scenario to its end, and adds nothing to it. */
export function plainDirector(scenario: Scenario): Director {
  const evaluator = new RunEvaluator(scenario);
  return {
    scenario,
    sinks: evaluator.sinks,
    *direct(application) {
      yield* advanceTo(application, scenario.durationTicks);
      return evaluator.finish(application.run());
    },
  };
}

/** A failure of apps is run twice, because their code may not be deterministic. */
export function* runConfirmed(
  seed: Seed,
  create: () => Director,
  requires?: Requirements,
): Task<SeedRun> {
  const first = yield* runTraced(seed, create, requires);
  if (first.fingerprint === undefined || first.result.failure === undefined) return first;
  if ((yield* runOnce(seed, create(), requires)).fingerprint === first.fingerprint) return first;
  const reason =
    'two runs of this seed differ: a program probably keeps state on a built-in object';
  const failure = { check: NONDETERMINISM, code: 'fingerprintsDiffer', reason };
  return { ...first, result: { ...first.result, failure } };
}

/** Keeps only the results of a run's checks, because the report's coverage is of another run. */
export function withOnlyChecks(run: SeedRun): SeedRun {
  return { ...run, result: { ...run.result, caveats: [], coverage: undefined } };
}

/** Tracing disturbs a property that keeps state in its module, so a failure must recur without it. */
function* runTraced(seed: Seed, create: () => Director, requires?: Requirements): Task<SeedRun> {
  const before = seed.properties?.traces;
  const run = yield* runOnce(seed, create(), requires, true);
  const { check = '', crash } = run.result.failure ?? {};
  const isSuspect = ['invariants', 'eventually'].includes(check) || crash?.isHang === false;
  const wasTraced = seed.properties?.traces !== before;
  return isSuspect && wasTraced ? yield* runOnce(seed, create(), requires) : run;
}

/** An exception becomes the run's failure. */
export function* runOnce(
  { scenario, seed, mode, isHang, observe, properties, code }: Seed,
  run: Director,
  requires?: Requirements,
  tracesReads = false,
): Task<SeedRun> {
  const hasFingerprint = scenario.apps !== undefined;
  // The report of a search with apps has its own account of the faults.
  const tracksFaults = mode !== 'none' && scenario.apps === undefined;
  let application: Application | undefined;
  try {
    application = yield* start({ scenario: run.scenario, seed }, run.sinks, { hasFingerprint });
    if (observe) application.subscribe(observe(application.scenario));
    application.trackHandlers();
    if (code !== undefined) application.apps?.recordHits(code.hitsOf);
    for (const monitor of application.monitors?.all ?? []) {
      properties?.countReached(monitor);
      if (tracesReads) properties?.trace(monitor);
    }
    const evaluation = yield* run.direct(application);
    const result = seedResultOf(evaluation, requires);
    const idleSteps = application.idleSteps();
    const allIdle = idleSteps.flatMap(({ id, isUnfinished }) => (isUnfinished ? [] : id));
    const unfinished = idleSteps.flatMap(({ id, isUnfinished }) => (isUnfinished ? id : []));
    const allowsNoFaults =
      mode !== 'none' && hasClient(scenario) && !application.apps!.window.hasOpened;
    const record = application.run();
    const injected = application.apps?.injected.ids ?? [];
    const hasFired = (id: string): boolean => !allIdle.includes(id);
    const old = appMachines(scenario).filter(({ address }) =>
      application!.apps!.canUpgrade(address),
    );
    // A user who names kinds of fault expects the search to generate them.
    const isOnlyInjected = injected.length > 0 && typeof mode === 'string';
    const caveats = [
      ...result.caveats!,
      // Only a store with its own `replicasOf` has placements to compare.
      ...caveatsOf(
        'unevaluated',
        run.dropped?.filter((check) => check !== 'placementsAgree') ?? [],
      ),
      ...caveatsOf('unfinishedStep', unfinished),
      ...caveatsOf('unfiredLine', describeUnfiredLines(record, hasFired)),
      ...caveatsOf(
        'notUpgraded',
        old.map(({ name }) => name),
      ),
      ...networkCaveats(application.lans),
      ...(allowsNoFaults ? caveatsOf(isOnlyInjected ? 'onlyInjected' : 'noWithFaults') : []),
    ];
    const untested = untestedOf(application, scenario, true);
    const { kernel } = application;
    const oversized = [...kernel.net.oversized.values()];
    const bounds = { ...NO_BOUNDS, ...kernel.largestFaults(), oversized };
    const coverage = run.coverage?.(application);
    const hasLoad = coverage && injectedKinds(coverage)?.includes('load');
    const tested = tracksFaults
      ? testedIn(run.scenario, idleSteps, passedChecks(evaluation, requires), hasLoad)
      : undefined;
    return {
      scenario: run.scenario,
      evaluation,
      events: kernel.log.count,
      result: { ...result, caveats, untested, bounds, coverage, tested },
      ...(hasFingerprint && { fingerprint: record.fingerprint }),
    };
  } catch (error) {
    if (error instanceof UnsupportedError) {
      if (application) stoppedRuns.set(error, application.run());
      throw error;
    }
    const event = application?.trackHandlers().event ?? 0;
    const crash = { event, isHang: isHang?.(error) === true };
    const failure = { ...crashOf(error, crash.isHang), crash };
    const tested =
      tracksFaults && application ? testedIn(run.scenario, application.idleSteps(), []) : undefined;
    const result = { failure, goals: [], tested };
    return { scenario: run.scenario, result, crashTick: application?.now };
  }
}

/** Omits a check whose failure would not have failed the search. */
function passedChecks({ expected = [] }: SearchEvaluation, requires?: Requirements): string[] {
  return expected.flatMap(({ result, expectation: { check } }, index) =>
    result === 'pass' && requires?.({ name: check, index }) !== 'nothing' ? check : [],
  );
}
