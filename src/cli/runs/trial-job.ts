/** Runs trials on a worker thread. */

import { runLimits } from '../../application/run-limits';
import type { RunRecord } from '../../history/run';
import { programLoader } from '../../inputs/app-programs';
import type { TrialRequest } from '../../run/task';
import { drive } from '../../run/drive';
import { runTrial, type Trial, withLimitsOf } from '../../run/trial';
import { workMeter } from '../../runtime/work-meter';
import { attachPlugins, type PluginPaths } from '../../scenario/builder/plugins';
import { mapApps, withPrograms } from '../../scenario/builder/programs';
import { UnsupportedError } from '../../simulation/execution-context';
import { timeLimit } from '../../simulation/time-limit';
import { loadPlugins, reimportPlugins } from '../files/plugin-modules';
import type { WorkerJob } from './worker-pool';

/** Undefined if the main thread must run the trial, because the result may depend on the thread. */
export type TrialAnswer =
  | {
      readonly trial: Omit<Trial, 'run'>;
      readonly run: Omit<RunRecord, 'scenario'> | undefined;
      readonly work: typeof workMeter;
    }
  | undefined;

/** A task is the JSON of a `TrialRequest`. That omits the user's code, which the worker loads itself. */
export const trialJob: WorkerJob<PluginPaths, TrialAnswer, string> = {
  name: 'trial',
  begin: async (paths) => {
    const plugins = await loadPlugins(paths);
    const load = programLoader('.');
    return async (json) => {
      const request = JSON.parse(json) as TrialRequest;
      const compiled = mapApps(request.scenario, (app) => withPrograms(app, load));
      const isEdited = compiled.apps?.some(
        ({ digest }, i) => digest !== request.scenario.apps![i]!.digest,
      );
      if (isEdited === true) return undefined;
      return answer({
        ...request,
        scenario: await reimportPlugins(attachPlugins(compiled, plugins)),
      });
    };
  },
};

function answer(request: TrialRequest): TrialAnswer {
  const limitsHit = () => runLimits.exceeded + timeLimit.timeouts;
  const hitBefore = limitsHit();
  const before = { ...workMeter };
  try {
    const { run, ...trial } = withLimitsOf(request, () => drive(runTrial(request)));
    if (limitsHit() > hitBefore) return undefined;
    const work = {
      steps: workMeter.steps - before.steps,
      bootBytes: workMeter.bootBytes - before.bootBytes,
    };
    return { trial, run: run && withoutScenario(run), work };
  } catch (error) {
    if (error instanceof UnsupportedError) return undefined;
    throw error;
  }
}

function withoutScenario({ scenario: _scenario, ...run }: RunRecord) {
  return run;
}
