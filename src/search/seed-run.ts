/**
 * Runs one seed of a search, with or without generated faults. The run is a generator of steps,
 * because the library executes them synchronously, and the CLI asynchronously.
 */

import type { Application, ApplicationOptions } from '../experiment/application';
import { createApplication } from '../experiment/create-application';
import { RunEvaluator } from '../experiment/run-evaluator';
import type { EventSink } from '../node/base/events';
import { pluginsIn } from '../scenario/model/cluster-plugins';
import type { Scenario } from '../scenario/model/scenario';
import type { SeededScenario } from '../scenario/model/seeding';
import { stepId } from '../scenario/parts/schedule';
import { UnsupportedError } from '../simulation/execution-context';
import { caveatsOf } from './caveats';
import { crashOf, failureOf, NONDETERMINISM } from './failure-identity';
import { isDecidedUnderFaults, withOmittedChecks } from './generate/checks';
import { GeneratedRun, type SearchEvaluation } from './generated-run';
import { type OrderRun, orderRuns } from './order/order-run';
import { type SeedResult, seedResultOf } from './results';
import type { FaultMode } from './saved-search';

/** Starting and checking a run costs about as much as this many events. */
const SETUP_EVENTS = 1000;
/** A schedule shrinks much faster than a timed failure, which repays a longer search for one. */
const KNOWN_FAILURE_FACTOR = 4;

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
}

/** Creates a simulation, or processes its events before a tick. */
type SeedStep =
  | { readonly start: readonly [Scenario, string, readonly EventSink[], ApplicationOptions] }
  | { readonly application: Application; readonly tick: number };

/** The caller passes back the simulation of each step, or throws its error into the generator. */
type SeedSteps = Generator<SeedStep, SeedRun, Application>;
type IsHang = (error: unknown) => boolean;

export interface SeedOptions {
  /** Whether to add nothing but faults to the scenario. */
  readonly isFixed?: boolean;
  /** Whether a second run evaluates the listed checks that generated faults would invalidate. */
  readonly checksAll?: boolean;
}

/** Runs a seed with the library's time limit. */
export function runSeedSync(
  seeded: SeededScenario,
  mode: FaultMode,
  options?: SeedOptions,
): SeedRun {
  const steps = seedSteps(seeded, mode, () => false, options);
  let next = steps.next();
  while (next.done !== true) {
    const step = next.value;
    try {
      if ('tick' in step) step.application.advanceTo(step.tick);
      next = steps.next('tick' in step ? step.application : createApplication(...step.start));
    } catch (error) {
      next = steps.throw(error);
    }
  }
  return next.value;
}

export function* seedSteps(
  seeded: SeededScenario,
  mode: FaultMode,
  isHang: IsHang,
  { isFixed = false, checksAll = false }: SeedOptions = {},
): SeedSteps {
  const timed = yield* runConfirmed(seeded, mode, isHang, isFixed);
  const run = mode === 'none' || isFixed ? timed : yield* searchOrders(seeded, mode, isHang, timed);
  if (!checksAll || mode === 'none' || run.result.failure !== undefined) return run;
  const scenario = withOmittedChecks(seeded.scenario, run.scenario);
  if (scenario === undefined) return run;
  const plain = yield* runConfirmed({ ...seeded, scenario }, 'none', isHang, isFixed);
  const { expected = [], unmet = [] } = plain.evaluation ?? {};
  const open = unmet.find(({ index }) => !isDecidedUnderFaults(expected[index]!, seeded.scenario));
  const checks = (isDecided: boolean) =>
    expected.flatMap(({ result, verdict }) =>
      (result !== 'unknown') === isDecided ? verdict.check : [],
    );
  const caveats = [
    ...run.result.caveats!.filter(({ kind }) => kind !== 'noChecks' || checks(true).length === 0),
    ...caveatsOf('asWritten', checks(true)),
    ...caveatsOf('undecidedAsWritten', checks(false)),
  ];
  const { undecided = open && { ...failureOf(open), isAsWritten: true }, ...result } = run.result;
  const { failure } = plain.result;
  return failure === undefined
    ? { ...run, result: { ...result, caveats, undecided } }
    : { ...plain, result: { ...result, caveats, failure: { ...failure, isAsWritten: true } } };
}

/**
 * Spends as many events on order runs as the timed run took. If both fail the same check, returns
 * the order run, which shrinks to a short list of steps.
 */
function* searchOrders(
  seeded: SeededScenario,
  mode: FaultMode,
  isHang: IsHang,
  timed: SeedRun,
): SeedSteps {
  const known = timed.result.failure?.check;
  let budget = (timed.events ?? 0) * (known === undefined ? 1 : KNOWN_FAILURE_FACTOR);
  for (const order of orderRuns(seeded, mode)) {
    if (budget <= 0) return timed;
    const run = yield* runOnce(seeded, 'none', isHang, false, order);
    const { failure } = run.result;
    if (failure !== undefined && (known === undefined || failure.check === known))
      return { ...run, result: { ...timed.result, undecided: undefined, failure } };
    budget -= SETUP_EVENTS + (run.events ?? budget);
  }
  // The loop ends only if the scenario allows no order runs.
  const names = pluginsIn(seeded.scenario.cluster).map(({ name }) => name);
  const caveats = timed.result.caveats?.concat(caveatsOf('noOrderRuns', names));
  return { ...timed, result: { ...timed.result, ...(caveats && { caveats }) } };
}

/** A failure of apps is run twice, because their code may not be deterministic. */
function* runConfirmed(...args: Parameters<typeof runOnce>): SeedSteps {
  const first = yield* runOnce(...args);
  if (first.fingerprint === undefined || first.result.failure === undefined) return first;
  if ((yield* runOnce(...args)).fingerprint === first.fingerprint) return first;
  const reason =
    'two runs of this seed differ: a program probably keeps state on a built-in object';
  const failure = { check: NONDETERMINISM, code: 'fingerprintsDiffer', reason };
  return { ...first, result: { ...first.result, failure } };
}

/** An exception becomes the run's failure. */
function* runOnce(
  { scenario, seed }: SeededScenario,
  mode: FaultMode,
  isHang: IsHang,
  isFixed: boolean,
  order?: OrderRun,
): SeedSteps {
  const options = typeof mode === 'string' ? { beyond: mode === 'beyond' } : { kinds: mode };
  const generated =
    mode === 'none' ? undefined : new GeneratedRun(scenario, seed, { ...options, isFixed });
  const run = generated ?? order ?? plainRun(scenario);
  const hasFingerprint = scenario.apps !== undefined;
  let application: Application | undefined;
  try {
    application = yield { start: [run.scenario, seed, run.sinks, { hasFingerprint }] };
    application.trackHandlers();
    const ticks = run.direct(application);
    let next = ticks.next();
    for (; next.done !== true; next = ticks.next()) yield { application, tick: next.value };
    const result = seedResultOf(next.value);
    const steps = [
      ...scenario.faults.map(({ id }) => id),
      ...(scenario.schedule?.steps ?? []).map((_, i) => stepId(i)),
    ];
    const idle = application.idleSteps().flatMap(({ id }) => (steps.includes(id) ? id : []));
    const isIdle = mode === 'none' && idle.length > 0 && idle.length === steps.length;
    const caveats = [
      ...result.caveats!,
      ...caveatsOf('unevaluated', generated?.dropped ?? []),
      ...caveatsOf('idleStep', idle),
      ...(isIdle ? caveatsOf('noSteps') : []),
    ];
    return {
      scenario: run.scenario,
      evaluation: next.value,
      events: application.kernel.log.count,
      result: { ...result, caveats, coverage: generated?.coverage(application) },
      ...(hasFingerprint && { fingerprint: application.run().fingerprint }),
    };
  } catch (error) {
    if (error instanceof UnsupportedError) throw error;
    const crash = { event: application?.trackHandlers().event ?? 0, isHang: isHang(error) };
    const failure = { ...crashOf(error, crash.isHang), crash };
    return { scenario: run.scenario, result: { failure, goals: [] }, crashTick: application?.now };
  }
}

function plainRun(scenario: Scenario): Pick<GeneratedRun, 'scenario' | 'sinks' | 'direct'> {
  const evaluator = new RunEvaluator(scenario);
  return {
    scenario,
    sinks: evaluator.sinks,
    *direct(application) {
      yield scenario.durationTicks;
      return evaluator.finish(application.run());
    },
  };
}
