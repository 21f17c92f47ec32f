/** `run --seeds`: runs many seeds, then prints the failures grouped by check and the totals. */

import type { Part } from '../../../scenario/formats/conf/read';
import { formatJson } from '../../terminal/json';
import { exitCodeOf } from '../../../run/result-rules';
import { type RunEvaluation, describeFailedRuns } from '../../../run/run-evaluator';
import { interceptNextSignal, stopIntercepting } from '../../../os/exit-hooks';
import { reportInterruption } from '../../runs/interruption';
import { runAndCheckAll } from '../../runs/checked-runs';
import {
  formatSeedRangeCommand,
  type ScenarioFile,
  formatPluginFlags,
} from '../../files/scenario-file';
import { SeedTally } from './seed-tally';
import { loadColors, printLine } from '../../terminal/terminal';
import type { PluginPaths } from '../../../scenario/builder/plugins';
import { pluralize } from '../../../common/pluralize';

/** Maximum number of individual failures to list in a report. Further failures are only counted. */
export const REPORTED_MAX = 10_000;

interface SweepFlags {
  readonly part: Part | undefined;
  readonly paths: PluginPaths;
  readonly quiet: boolean;
  readonly json: boolean;
}

/** Runs every scenario with every seed, prints a summary and returns the exit code. */
export async function sweep(
  scenarios: readonly ScenarioFile[],
  seeds: readonly string[],
  flags: SweepFlags,
): Promise<number> {
  const color = await loadColors();
  const span = `${pluralize(seeds.length, 'seed')}, ${seeds[0]} to ${seeds.at(-1)}`;
  const names = scenarios.map(({ name }) => name).join(', ');
  if (!flags.quiet && !flags.json) printLine(`${names}: ${span}; no logs are written`);
  const failing: object[] = [];
  const results: RunEvaluation['result'][] = [];
  const firstReplay = { fail: '', unknown: '' };
  let firstView: string | undefined;
  let isGraded = true;
  let unchecked = 0;
  const tally = new SeedTally();
  const signal = interceptNextSignal();
  for await (const judged of runAndCheckAll(scenarios, seeds, flags.part, signal)) {
    tally.add(judged);
    const { evaluation, explain: _, idleSteps: __, view, ...run } = judged;
    const { grade, expected, result } = evaluation;
    results.push(result);
    isGraded &&= grade !== undefined;
    if (grade === undefined && expected!.length === 0) unchecked++;
    if (result === 'pass') continue;
    if (result === 'fail' && firstReplay.fail === '') firstView = view;
    firstReplay[result] ||= run.replay;
    if (failing.length < REPORTED_MAX)
      failing.push({ ...run, ...(grade ? { grade } : { expected }) });
  }
  stopIntercepting();
  const runs = results.length;
  const signalCode = reportInterruption(signal, runs, scenarios.length * seeds.length);
  if (runs === 0) return signalCode!;
  const countOf = (wanted: RunEvaluation['result']) => results.filter((r) => r === wanted).length;
  const passed = countOf('pass');
  const failed = countOf('fail');
  const unknown = countOf('unknown');
  const met = isGraded ? 'earned full points' : 'met the expectations';
  const others =
    unchecked === runs ? ' with' : `; ${runs - unchecked} ${met}, and ${unchecked} had`;
  const all = unchecked === 0 ? met : `completed${others} no expectations to check`;
  if (!flags.json) for (const line of tally.lines(flags.quiet)) printLine(line);
  if (flags.json) {
    printLine(formatJson({ runs, passed, unknown, failing, idleSteps: tally.idleSteps() }));
  } else if (passed === runs) {
    printLine(
      `${color.green(`${formatAllRuns(runs)} ${all}.`)} Rerun: ${rerunCommand(scenarios, seeds, flags)}`,
    );
  } else {
    if (firstView !== undefined && !flags.quiet) printLine(`View the first failure: ${firstView}`);
    const verdict = color.red(describeFailedRuns(failed, unknown, runs));
    printLine(`${verdict} Replay the first: ${firstReplay.fail || firstReplay.unknown}`);
  }
  return signalCode ?? exitCodeOf(results);
}

/** Formats a run count for the start of a sentence: `The run` for one run, or `All 5 runs`. */
export function formatAllRuns(runs: number): string {
  return runs === 1 ? 'The run' : `All ${runs} runs`;
}

function rerunCommand(
  scenarios: readonly ScenarioFile[],
  seeds: readonly string[],
  { part, paths }: SweepFlags,
): string {
  const files = scenarios.map(({ file }) => file);
  return `${formatSeedRangeCommand('run', files, seeds, part)}${formatPluginFlags(paths)}`;
}
