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
    const { seeds } = this.comparison;
    const combination = Math.floor(index / seeds.length);
    const seed = seeds[index % seeds.length]!;
    try {
      return { run: await driveCommand(measureRun(this.scenarioFor(combination)(seed), seed)) };
    } catch (error) {
      if (error instanceof InputError) return { problem: error.message };
      throw error;
    }
  }

  private scenarioFor(combination: number): (seed: string) => Scenario {
    const known = this.readings.get(combination);
    if (known !== undefined) return known;
    const { file, bytes, variants } = this.comparison;
    const { scenarioFor } = parseYamlFile(
      file,
      bytes,
      variants[combination]!.overrides,
      this.plugins,
    );
    this.readings.set(combination, scenarioFor);
    return scenarioFor;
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
 * Executes all runs of a comparison. The results do not depend on the number of threads.
 * @throws InputErrors if a seed picks values from `low..high` ranges that make the scenario invalid
 */
export async function executeComparison(
  comparison: Comparison,
  threads: number,
): Promise<ComparedRun[]> {
  const { variants, seeds } = comparison;
  const count = variants.length * seeds.length;
  const progress = new Progress(count, 'runs', true);
  const runs: ComparedRun[] = [];
  try {
    for await (const [, answer] of runTasks(compareJob, comparison, count, threads)) {
      if ('problem' in answer) throw new InputErrors(answer.problem.split('\n'));
      runs.push(answer.run);
      await progress.update(runs.length);
    }
    return runs;
  } finally {
    progress.stop();
  }
}
