/** Executes the runs of `compare`: one run for each combination of settings and each seed. */

import { InputError, InputErrors } from '../../../common/input-error';
import type { Scenario } from '../../../scenario/model/scenario';
import type { Override } from '../../../scenario/formats/yaml/overrides';
import { type ComparedRun, measureRun } from './compared-run';
import { parseYamlFile } from '../../../io/load-scenario';
import { Progress } from '../../terminal/terminal';
import { runTasks, type WorkerJob } from '../../runs/worker-pool';
import { loadPlugins } from '../../files/plugin-modules';
import { type PluginPaths, type Plugins } from '../../../scenario/builder/plugins';

/** A combination of settings: one value for each `--vary` flag. */
export type Combination = readonly Override[];

/** Describes a comparison as plain data, so that it can be sent to worker threads. */
export interface Comparison {
  readonly file: string;
  /**
   * The contents of the scenario file, read once so that later edits do not affect the comparison.
   */
  readonly bytes: Uint8Array;
  readonly combinations: readonly Combination[];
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
      return { run: await measureRun(this.scenarioFor(combination)(seed), seed) };
    } catch (error) {
      if (error instanceof InputError) return { problem: error.message };
      throw error;
    }
  }

  private scenarioFor(combination: number): (seed: string) => Scenario {
    const known = this.readings.get(combination);
    if (known !== undefined) return known;
    const { file, bytes, combinations } = this.comparison;
    const { scenarioFor } = parseYamlFile(file, bytes, combinations[combination], this.plugins);
    this.readings.set(combination, scenarioFor);
    return scenarioFor;
  }
}

/**
 * Loads the plug-ins of a comparison. If `--vary` lists the custom protocol as one of several, the
 * other combinations are allowed to select a different protocol.
 */
export async function loadComparedPlugins(
  paths: PluginPaths,
  combinations: readonly Combination[],
): Promise<Plugins> {
  const plugins = await loadPlugins(paths);
  const isVaried = combinations
    .flat()
    .some(({ path, text }) => path[1] === 'membership' && text === plugins.protocol);
  return isVaried ? { ...plugins, protocol: undefined } : plugins;
}

export const compareJob: WorkerJob<Comparison, RunResult> = {
  name: 'compare',
  begin: async (comparison) => {
    const runner = new Runner(
      comparison,
      await loadComparedPlugins(comparison.paths, comparison.combinations),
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
  const { combinations, seeds } = comparison;
  const count = combinations.length * seeds.length;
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
