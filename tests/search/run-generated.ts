import { createApplication } from '../../src/application/create-application';
import { drive } from '../../src/run/drive';
import type { Scenario } from '../../src/scenario/model/scenario';
import type { GenerateOptions } from '../../src/search/generate/generate-scenario';
import { GeneratedRun } from '../../src/search/runs/generated-run';

/** Runs one seed of `search --faults`, without the time limit that the command applies. */
export function runGenerated(written: Scenario, seed: string, options?: GenerateOptions) {
  const run = new GeneratedRun(written, seed, options);
  const application = createApplication(run.scenario, seed, run.sinks, { hasFingerprint: false });
  const evaluation = drive(run.direct(application));
  return {
    ...evaluation,
    scenario: run.scenario,
    coverage: run.coverage(application),
    application,
  };
}
