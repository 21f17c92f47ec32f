/** Executes the runs of `compare`: one run for each combination of settings and each seed. */

import { InputError, InputErrors } from '../../../common/input-error';
import type { Scenario } from '../../../scenario/model/scenario';
import { comparedPlugins } from '../../../comparison/comparison';
import type { Variant } from '../../../comparison/variants';
import { driveCommand } from '../../runs/drive-command';
import { type ComparedRun, measureRun } from '../../../comparison/compared-run';
import { parseYamlFile } from '../../../inputs/load-scenario';
import { Progress } from '../../terminal/terminal';
import { runTasks, type WorkerJob } from '../../runs/worker-pool';
import { loadPlugins } from '../../files/plugin-modules';
import { type PluginPaths, type Plugins } from '../../../scenario/builder/plugins';

/** Describes a comparison as plain data, so that it can be sent to worker threads. */
export interface Comparison {
  readonly file: string;
  /**
   * The contents of the scenario file, read once so that later edits do not affect the comparison.
   */
  readonly bytes: Uint8Array;
  readonly variants: readonly Variant[];
  readonly seeds: readonly string[];
  readonly paths: PluginPaths;
}

/** A worker's result: the run's metrics, or the input error that prevented the run. */
type RunResult = { readonly run: ComparedRun } | { readonly problem: string };

/**
 * Executes individual runs of a comparison. It parses the scenario only once for each combination
 * of settings.
 */
class Runner {
  private readonly readings = new Map<number, (seed: string) => Scenario>();

  constructor(
    private readonly comparison: Comparison,
    private readonly plugins: Plugins,
  ) {}

  async execute(index: number): Promise<RunResult> {
    const { variants, seeds } = this.comparison;
    const combination = index % variants.length;
    const seed = seeds[Math.floor(index / variants.length)]!;
    try {
      return { run: await driveCommand(measureRun(this.scenarioFor(combination)(seed), seed)) };
    } catch (error) {
      if (error instanceof InputError) return { problem: error.message };
      throw error;
    }
  }

  private scenarioFor(combination: number): (seed: string) => Scenario {
    const { file, bytes, variants } = this.comparison;
    return this.readings.getOrInsertComputed(
      combination,
      () => parseYamlFile(file, bytes, variants[combination]!.overrides, this.plugins).scenarioFor,
    );
  }
}

export const compareJob: WorkerJob<Comparison, RunResult> = {
  name: 'compare',
  begin: async (comparison) => {
    const runner = new Runner(
      comparison,
      comparedPlugins(await loadPlugins(comparison.paths), comparison.variants),
    );
    return (index) => runner.execute(index);
  },
};

/**
 * Executes the runs of a comparison seed by seed, so that a signal leaves all combinations with the
 * same seeds. The results have that order, and do not depend on the number of threads.
 * @throws InputErrors if a seed picks values from `low..high` ranges that make the scenario invalid
 */
export async function executeComparison(
  comparison: Comparison,
  threads: number,
  signal: AbortSignal,
): Promise<ComparedRun[]> {
  const { variants, seeds } = comparison;
  const count = variants.length * seeds.length;
  const progress = new Progress(count, 'runs', true);
  const runs: ComparedRun[] = [];
  try {
    for await (const [task, answer] of runTasks(compareJob, comparison, count, threads, [signal])) {
      // After a signal, results can follow a gap.
      if (task > runs.length) break;
      if ('problem' in answer) throw new InputErrors(answer.problem.split('\n'));
      runs.push(answer.run);
      await progress.update(runs.length);
    }
    return runs;
  } finally {
    progress.stop();
  }
}
