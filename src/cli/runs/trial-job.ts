/** Runs trials on a worker thread. */

import { runLimits } from '../../application/run-limits';
import type { RunRecord } from '../../history/run';
import type { TrialRequest } from '../../run/task';
import { type Trial, withLimitsOf } from '../../run/trial';
import { workMeter } from '../../runtime/work-meter';
import { attachPlugins, type PluginPaths } from '../../scenario/builder/plugins';
import { attachPrograms, type programsOf } from '../../scenario/builder/programs';
import { UnsupportedError } from '../../simulation/execution-context';
import { timeLimit } from '../../simulation/time-limit';
import { loadPlugins, reimportPlugins } from '../files/plugin-modules';
import type { WorkerJob } from './worker-pool';

/** JSON omits the code of a scenario, which the worker attaches again. */
export interface SentTrial {
  readonly json: string;
  readonly programs: ReturnType<typeof programsOf>;
}

/** Undefined if the main thread must run the trial, because the result may depend on the thread. */
export type TrialAnswer =
  | {
      readonly trial: Omit<Trial, 'run'>;
      readonly run: Omit<RunRecord, 'scenario'> | undefined;
      readonly work: typeof workMeter;
    }
  | undefined;

/** The first task is undefined, and only shows that the thread has started. */
export const trialJob: WorkerJob<PluginPaths, TrialAnswer, SentTrial | undefined> = {
  name: 'trial',
  begin: async (paths) => {
    const plugins = await loadPlugins(paths);
    return async (sent) => {
      if (sent === undefined) return undefined;
      const request = JSON.parse(sent.json) as TrialRequest;
      const withCode = attachPlugins(attachPrograms(request.scenario, sent.programs), plugins);
      return answer({ ...request, scenario: await reimportPlugins(withCode) });
    };
  },
};

function answer(request: TrialRequest): TrialAnswer {
  const limitsHit = () => runLimits.exceeded + timeLimit.timeouts;
  const [hitBefore, before] = [limitsHit(), { ...workMeter }];
  try {
    const { run, ...trial } = withLimitsOf(request);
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
