import { createApplication } from '../../src/application/create-application';
import type { Scenario } from '../../src/scenario/model/scenario';
import type { GenerateOptions } from '../../src/search/generate/generate-scenario';
import { GeneratedRun } from '../../src/search/generated-run';

/** Runs one seed of `search --faults`, without the time limit that the command applies. */
export function runGenerated(written: Scenario, seed: string, options?: GenerateOptions) {
  const run = new GeneratedRun(written, seed, options);
  const application = createApplication(run.scenario, seed, run.sinks, { hasFingerprint: false });
  const ticks = run.direct(application);
  let next = ticks.next();
  for (; next.done !== true; next = ticks.next()) application.advanceTo(next.value);
  return {
    ...next.value,
    scenario: run.scenario,
    coverage: run.coverage(application),
    application,
  };
}
