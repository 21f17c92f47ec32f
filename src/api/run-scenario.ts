/** The library's `runScenario`, which can generate faults. */

import { requireKnownOptions } from '../common/options';
import type { Run } from '../application/run';
import { runAsWritten, simulation } from './simulation/create-simulation';
import { failedChecks, uncovered } from './simulation/failed-checks';
import { Failures } from './simulation/failures';
import { noteSeedOfRun } from './simulation/test-seed';
import type { SimulationOptions } from './simulation/simulation';
import { drive } from '../run/drive';
import { untestedAsWritten } from '../run/untested-as-written';
import type { Scenario } from '../scenario/model/scenario';
import { resolveSeed } from '../scenario/model/seeding';
import { isDecidedUnderFaults, withOmittedChecks } from '../search/generate/checks';
import { faultModeOf, type FaultOptions } from '../search/plan/options';
import { runSeed } from '../search/seeds/seed-run';
import { describeGenerated } from './describe-generated';
import { requireScenario } from './require-scenario';

/** Options for {@link runScenario}. */
export interface RunOptions extends SimulationOptions, FaultOptions {}

/**
 * Runs a scenario from its first tick to its last. With `faults: true`, the run is that of
 * `run --faults`, and its `scenario` includes the generated faults and checks. A listed check that
 * they would invalidate is evaluated without them, and appears in `expected` unless it passes.
 * @throws InputError if the scenario or an option is invalid
 */
export function runScenario(scenario: Scenario, options: RunOptions = {}): Run {
  requireKnownOptions('runScenario', options, ['seed', 'events', 'strict', 'faults', 'beyond']);
  const { faults: _faults, beyond: _beyond, ...others } = options;
  const mode = faultModeOf(options, requireScenario(scenario));
  if (mode === 'none') return simulation(scenario, others).finish();
  const { scenario: written, seed = '1' } = resolveSeed(scenario, options.seed);
  // The first run finds out when the cluster converges, which decides the length and the final reads.
  const generated = drive(runSeed({ scenario: written, seed }, mode)).scenario;
  const run = Object.assign(runAsWritten(generated, { ...others, seed }), {
    generated: describeGenerated(written, generated),
  });
  Failures.of(run)!.onUse = noteSeedOfRun(run, scenario, others);
  const expected = [...run.expected, ...unmetOmittedChecks(written, generated, seed)];
  const untested = drive(untestedAsWritten(run.untested, { scenario: written, seed }));
  Object.assign(run, { expected, untested });
  const gaps = uncovered(untested, expected, run.scenario);
  Failures.of(run)!.afterFinish(run, [...failedChecks(expected), ...gaps]);
  return run;
}

/** Evaluates, without the generated faults, the listed checks that those would invalidate. */
function unmetOmittedChecks(written: Scenario, generated: Scenario, seed: string) {
  const omitted = withOmittedChecks(written, generated);
  if (omitted === undefined) return [];
  return runAsWritten(omitted, { seed }).expected.flatMap((each) => {
    const { result, verdict, expectation, isToFail } = each;
    if (
      result === 'pass' ||
      (result === 'unknown' && !isToFail && isDecidedUnderFaults(expectation, written))
    )
      return [];
    // The evidence belongs to the other run.
    const reason = `without generated faults, ${verdict.reason}`;
    return { ...each, verdict: { ...verdict, reason, evidence: [] } };
  });
}
