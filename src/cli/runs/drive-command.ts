/** Connects the asynchronous driver to the terminal and to the plug-ins of a command. */

import type { RunRecord } from '../../history/run';
import type { EventSink } from '../../host/base/events';
import { driveAsync, type CommandServices } from '../../run/async/drive-async';
import { isHang } from '../../run/async/guarded-advance';
import { UserCodeError } from '../../run/async/user-code-error';
import { type Simulated, simulated, type SimulatedOptions } from '../../run/sources/simulated';
import { analyze, type Source } from '../../run/sources/source';
import type { ProgressBar, Task } from '../../run/task';
import type { SeededScenario } from '../../scenario/model/seeding';
import { hasPlugins } from '../../scenario/model/under-test';
import { ReactorError } from '../../simulation/execution-context';
import { printWarnings } from '../terminal/plugin-warnings';
import { Progress, SLICE_EVENTS } from '../terminal/terminal';
import type { TrialPool } from './trial-pool';

const TERMINAL: Omit<CommandServices, 'offer'> = {
  reload: async (scenario) => {
    if (!hasPlugins(scenario.cluster)) return scenario;
    const { reimportPlugins } = await import('../files/plugin-modules.js');
    return reimportPlugins(scenario);
  },
  showProgress: (total, unit) => new Progress(total, unit, true),
  warn: printWarnings,
};

interface DriveOptions {
  /** Shows the progress of every run of the task, instead of one bar for each. */
  readonly bar?: ProgressBar;
  /** The number of threads for trials. Default: one per CPU. */
  readonly threads?: number | undefined;
}

export async function driveCommand<T>(
  task: Task<T>,
  { bar, threads }: DriveOptions = {},
): Promise<T> {
  let pool = undefined as TrialPool | undefined;
  const offer: CommandServices['offer'] = async ({ request, upcoming }) => {
    pool ??= new (await import('./trial-pool.js')).TrialPool(threads);
    return pool.offer(request, upcoming);
  };
  try {
    return await driveAsync(task, { ...TERMINAL, offer, ...(bar && { showProgress: () => bar }) });
  } finally {
    await pool?.stop();
  }
}

/** Receives the error of a handler that threw or hung, which then only ends the run. */
export type OnCrash = (error: Error) => void;

/** Simulates a scenario with a progress bar. */
export function withProgress(
  seeded: SeededScenario,
  onCrash?: OnCrash,
  onStart?: SimulatedOptions['onStart'],
): Source<Simulated> {
  const survives = (error: unknown) => {
    const isCrash =
      error instanceof ReactorError || error instanceof UserCodeError || isHang(error);
    if (isCrash) onCrash?.(error as Error);
    return isCrash && onCrash !== undefined;
  };
  return simulated(seeded, { sliceEvents: SLICE_EVENTS, survives, onStart });
}

/** Runs a scenario to its end, or until `isEnough` returns true after a slice of events. */
export async function driveRun(
  seeded: SeededScenario,
  sinks: readonly EventSink[],
  isEnough = () => false,
  onCrash?: OnCrash,
): Promise<RunRecord> {
  return (await driveCommand(withProgress(seeded, onCrash)({ sinks, isEnough }))).run;
}

/** Simulates a scenario once for each pass of an analysis. */
export function analyzeRun<T>(seeded: SeededScenario, passes: Task<T>): Task<T> {
  return analyze(withProgress(seeded), passes);
}
