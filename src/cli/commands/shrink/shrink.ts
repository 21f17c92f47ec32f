/** `shrink`: reduces a failing run to a minimal scenario that fails in the same way. */

import { join } from 'node:path';
import type { Argv } from 'yargs';
import { formatTitle } from '../../../analysis/summary/run-summary';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import type { Scenario } from '../../../scenario/model/scenario';
import type { FailureIdentity } from '../../../run/failure-identity';
import { command, requirePositionals, collectPositionals } from '../../flags/command';
import { isHang } from '../../../run/async/guarded-advance';
import { driveCommand, driveRun } from '../../runs/drive-command';
import { interceptNextSignal } from '../../../os/exit-hooks';
import { isCourseFile } from '../../../inputs/load-scenario';
import { CLI_NAME } from '../../terminal/cli-name';
import { isSavedRunPath, readSavedRunFile } from '../../files/saved-run-file';
import { EVENTS_FILE } from '../../../history/saved-run';
import { DEFAULT_SEED } from '../../../inputs/default-seed';
import { ShrinkDirectory } from './shrink-directory';
import { print, printLine, printProse } from '../../terminal/terminal';
import { withPluginFlags } from '../../flags/plugin-flags';
import { loadPlugins } from '../../files/plugin-modules';
import type { Plugins } from '../../../scenario/builder/plugins';
import { parseFaultMode, withFaultFlags } from '../../flags/fault-flags';
import {
  adviseOn,
  failedRunOf,
  searchOfFile,
  searchOfSaved,
  type UserSearch,
} from '../../runs/user-search';
import { formatExplanation } from '../../../explain/render/format-explanation';
import type { FaultMode } from '../../../search/plan/options';
import { JOBS_FLAG, parseJobs } from '../../flags/jobs-flag';
import { hasStory } from '../../../explain/story/story';
import { neededFaults, type ShrunkFailure } from '../../../search/shrink/needed-faults';
import { pluralize } from '../../../common/pluralize';
import { describeNeeded, SHOWN_MAX } from '../../../outputs/reproducer-text';
import { muted, wait } from '../../../run/task';
import type { SeededScenario } from '../../../scenario/model/seeding';
import { hasUserCode } from '../../../scenario/model/under-test';
import { countsOf } from '../../../search/shrink/size';
import { textFlag } from '../../flags/flag-types';
import { INCLUDE_SECRETS_FLAG } from '../../flags/secrets-flag';

const DEFAULT_OUT = 'shrunk';

export const shrink = command({
  name: 'shrink',
  words: '[run]',
  describe: 'Reduce a failing run to a minimal scenario',
  flags: (flags: Argv) =>
    withFaultFlags(withPluginFlags(flags))
      .positional('run', {
        type: 'string',
        describe: 'Directory written by "run --save", or a YAML scenario file',
      } as const)
      .options({
        seed: textFlag(
          `Random seed to use when running a scenario file (default: the scenario's seed, or ${DEFAULT_SEED})`,
        ),
        jobs: JOBS_FLAG,
        'include-secrets': INCLUDE_SECRETS_FLAG,
        out: textFlag(
          'Output directory for the minimal scenario, its explanation and a regression test',
          { default: DEFAULT_OUT },
        ),
      })
      .example('$0 shrink saved', 'Shrink a saved run')
      .example(
        '$0 shrink testcases/twins/minority.yaml --seed 7',
        'Shrink a scenario that fails with seed 7',
      ),
  modes: {
    names: { scenario: 'a scenario file', saved: 'a saved run' },
    select: ({ run, _: rest }) => (runsIn(run, rest).some(isSavedRunPath) ? 'saved' : 'scenario'),
    accepting: {
      run: 'all',
      protocol: 'all',
      store: 'all',
      out: 'all',
      jobs: 'all',
      'include-secrets': 'all',
      seed: ['scenario'],
      faults: ['scenario'],
      'fault-kinds': ['scenario'],
      beyond: ['scenario'],
    },
  },
  run: async ({ run: word, _: rest, seed, out, jobs, ...paths }, mode) => {
    const words = runsIn(word, rest);
    const [file, ...more] = requirePositionals(words, 'run', `${CLI_NAME} shrink saved`);
    if (more.length > 0) throw new InputError(CLI_NAME, 'the shrink command accepts only one run');
    const threads = parseJobs(jobs);
    const plugins = await loadPlugins(paths);
    const faults = parseFaultMode(paths, [file!]);
    const { search, inputs } =
      mode === 'saved'
        ? loadSavedInput(file!, plugins)
        : loadScenarioInput(file!, seed, plugins, faults);
    const directory = new ShrinkDirectory(out, inputs, paths.includeSecrets);
    const generated = await failedRunOf(search);
    const work = () => shrinkAndReport(generated, search, { file: file!, directory, threads });
    // The user sees none of the runs, including those that write the files.
    return driveCommand(muted(wait(work)));
  },
});

function runsIn(word: string | undefined, rest: readonly (string | number)[]): readonly string[] {
  return collectPositionals(word === undefined ? [] : [word], rest, 'shrink');
}

interface ShrinkInput {
  readonly search: UserSearch;
  readonly inputs: readonly string[];
}

function loadScenarioInput(
  file: string,
  seed: string | undefined,
  plugins: Plugins,
  mode: FaultMode,
): ShrinkInput {
  // Read the file first, so that a missing file is not reported as having the wrong extension.
  const search = searchOfFile(file, seed, mode, plugins);
  if (isCourseFile(file)) {
    throw new InputError(file, 'the shrink command requires a .yaml scenario, not a .conf file');
  }
  return { search, inputs: [file] };
}

function loadSavedInput(given: string, plugins: Plugins): ShrinkInput {
  const { file, directory, saved } = readSavedRunFile(given, plugins);
  return { search: searchOfSaved(saved), inputs: [file, join(directory, EVENTS_FILE)] };
}

interface ShrinkOptions {
  readonly file: string;
  readonly directory: ShrinkDirectory;
  readonly threads: number;
}

async function shrinkAndReport(
  seeded: SeededScenario,
  search: UserSearch,
  { file, directory, threads }: ShrinkOptions,
): Promise<number> {
  const { scenario, seed } = seeded;
  printLine(escapeControlCharacters(`Shrinking ${formatTitle(scenario)}, seed ${seed}`));
  const failure = await findFailure(seeded);
  if (failure === undefined) {
    throw new InputError(
      file,
      `the scenario does not fail with seed ${seed}: use the search command to find a failing seed`,
    );
  }
  const signal = interceptNextSignal();
  const { describeTimeouts, reproducerYaml } = await import('../../../outputs/reproducer.js');
  const unshrunk: ShrunkFailure = { ...seeded, isMinimal: false, neededSteps: [] };
  const shrinker = await import('../../../search/shrink/shrink.js');
  const shrunk =
    (await driveCommand(shrinker.shrink(seeded, failure, { signal }), { threads })) ?? unshrunk;
  const text = reproducerYaml(shrunk, directory.path);
  const check = [...scenario.expect, ...scenario.expectFailure].find(
    (each) => each.check === failure.check,
  );
  const found = check && !signal.aborted ? await adviseOn(search, check, signal) : [];
  const advice = formatExplanation(found, scenario);
  // A run that is quick to explain gets its explanation even after a signal.
  const later = signal.aborted ? undefined : signal;
  const { again } = await directory.write({ ...shrunk, advice }, failure, text, later);
  const isOfPlugin = hasStory(scenario, failure.check);
  if (isOfPlugin && shrunk.isUrgent !== true) {
    const { findCause } = await import('../../../search/report/cause.js');
    const cause = await driveCommand(findCause(shrunk, { check: failure.check, signal: later }));
    print(`\n${cause.join('\n')}\n\n`);
  } else if (text.split('\n').length <= SHOWN_MAX) print(`\n${text}\n`);
  if (advice.length > 0) print(`${advice.join('\n')}\n\n`);
  for (const note of describeTimeouts(shrunk)) printProse(note);
  const end = signal.aborted ? 'Interrupted' : 'Done';
  const before = describeSize(scenario);
  const after = describeSize(shrunk.scenario);
  const became = `${end}: ${before === after ? 'the scenario still has' : `reduced ${before} to`} ${after}.`;
  const needed = isOfPlugin ? ` ${describeNeeded(neededFaults(shrunk))}` : '';
  printProse(escapeControlCharacters(became + needed), `Rerun: ${again}`);
  return signal.aborted ? (signal.reason as number) : 0;
}

/**
 * Executes a run and returns its failure, or undefined if it does not fail.
 * @throws InputError if a plug-in or an app hangs
 */
export async function findFailure(seeded: SeededScenario): Promise<FailureIdentity | undefined> {
  const { scenario, seed } = seeded;
  if (hasUserCode(scenario)) {
    await driveRun(seeded, [], undefined, (error) => {
      if (isHang(error)) throw error;
    });
  }
  const { findFailureIn } = await import('../../../search/shrink/trials.js');
  return driveCommand(findFailureIn(scenario, seed));
}

/** Formats a size such as `3 steps, about 8250 operations and 5 nodes`. */
function describeSize(scenario: Scenario): string {
  const { steps, operations, nodes } = countsOf(scenario);
  if (nodes === 0) return pluralize(steps, 'step');
  const { workload } = scenario;
  const hasClients = !('course' in workload) && workload.clients !== undefined;
  const about = hasClients ? 'about ' : '';
  return `${pluralize(steps, 'step')}, ${about}${pluralize(operations, 'operation')} and ${pluralize(nodes, 'node')}`;
}
