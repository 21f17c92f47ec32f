/** Runs and checks scenarios over many seeds in memory, without writing logs. */

import type { IdleStep } from '../../application/faults/idle-steps';
import { type Untested, untestedInAll, untestedOf } from '../../application/untested';
import type { Part } from '../../scenario/formats/conf/read';
import type { Scenario } from '../../scenario/model/scenario';
import { unlessAborted } from '../../run/async/turns';
import { UserCodeError } from '../../run/async/user-code-error';
import { type RunEvaluation, type UnmetExpectation, withUntested } from '../../run/run-evaluator';
import { yieldToEventLoop } from '../../os/event-loop';
import { runAndCheck } from '../../run/run-and-check';
import { simulated } from '../../run/sources/simulated';
import { formatOutputFlag } from '../files/run-directory';
import {
  explainCommand,
  formatPartFlag,
  replayCommand,
  type ScenarioFile,
  viewCommand,
  formatPluginFlags,
} from '../files/scenario-file';
import { Progress } from '../terminal/terminal';
import { pluginPathsOf } from '../../scenario/builder/plugins';
import { driveCommand } from './drive-command';

export interface CheckedRun {
  readonly file: string;
  readonly name: string;
  readonly seed: string;
  readonly fingerprint: string;
  readonly evaluation: RunEvaluation;
  readonly idleSteps: readonly IdleStep[];
  readonly untested: readonly Untested[];
  /** The plug-in's exception that ended the run early, if `survivesCrashes` is set. */
  readonly crash?: UserCodeError;
  readonly replay: string;
  /** The command that opens the run in the viewer, if the viewer supports it. */
  readonly view: string | undefined;
  /** Returns the command that explains a failed or undecided check, if `explain` supports it. */
  readonly explain: (unmet: UnmetExpectation) => string | undefined;
}

/** Runs each scenario with each seed, and yields every run with its check results, until a signal. */
export async function* runAndCheckAll(
  scenarios: readonly Pick<ScenarioFile, 'file' | 'scenarioFor'>[],
  seeds: readonly string[],
  part: Part | undefined,
  signal: AbortSignal,
  { survivesCrashes = false } = {},
): AsyncGenerator<CheckedRun> {
  const progress = new Progress(scenarios.length * seeds.length, 'runs', true);
  let done = 0;
  try {
    for (const { file, scenarioFor } of scenarios) {
      // The result of a run is open until some seed has tested each step and property.
      const open: CheckedRun[] = [];
      let untested: readonly Untested[] | undefined;
      for (const seed of seeds) {
        const scenario = scenarioFor(seed);
        const flags = formatPluginFlags(pluginPathsOf(scenario));
        // This run writes no logs, so its replay must not either.
        const replay =
          replayCommand(file, seed, part) + flags + formatOutputFlag(undefined, scenario);
        const explain = ({ name, isExplainable }: UnmetExpectation) =>
          isExplainable
            ? explainCommand(file, seed, name, formatPartFlag(part) + flags)
            : undefined;
        const checked = await unlessAborted([signal], () =>
          runAndCheckSeed(scenario, seed, survivesCrashes),
        );
        if (checked === undefined) break;
        open.push({
          file,
          name: scenario.name,
          seed,
          replay,
          view: viewCommand(file, scenario, seed, part),
          explain,
          ...checked,
        });
        untested = untestedInAll([untested ?? checked.untested, checked.untested]);
        if (untested.length === 0) yield* open.splice(0);
        // After an infinite loop, every other seed would probably wait for the time limit too.
        if (checked.crash?.isTimeout === true || signal.aborted) break;
        await progress.update(++done);
        await yieldToEventLoop();
      }
      for (const run of open) yield { ...run, evaluation: withUntested(run.evaluation, untested!) };
      if (signal.aborted) return;
    }
  } finally {
    progress.stop();
  }
}

async function runAndCheckSeed(
  scenario: Scenario,
  seed: string,
  survivesCrashes: boolean,
): Promise<Pick<CheckedRun, 'fingerprint' | 'evaluation' | 'idleSteps' | 'untested' | 'crash'>> {
  const survives = (error: unknown) => survivesCrashes && error instanceof UserCodeError;
  const source = simulated({ scenario, seed }, { survives });
  const { run, application, error, evaluate } = await driveCommand(runAndCheck(scenario, source));
  return {
    fingerprint: run.fingerprint,
    evaluation: evaluate(),
    idleSteps: application.idleSteps(),
    untested: untestedOf(application),
    ...(error instanceof UserCodeError && { crash: error }),
  };
}
