/** `view`: writes the HTML viewer for a run and opens it in a browser. */

import { basename, dirname, join, resolve } from 'node:path';
import type { Argv } from 'yargs';
import { formatTitle } from '../../analysis/summary/run-summary';
import { writtenSettings } from '../../comparison/effective-settings';
import type { Part } from '../../scenario/formats/conf/read';
import { seededReplay } from '../../history/replay-scenario';
import { EVENTS_FILE, detectEdits } from '../../history/saved-run';
import type { ViewerRun } from '../../viewer/worker/protocol';
import { InputError, escapeControlCharacters } from '../../common/input-error';
import { command, collectPositionals, NO_LOGS_FLAG, PART_FLAG } from '../flags/command';
import { SingleOutputFile } from '../files/single-output-file';
import { openInBrowser } from '../process/open-in-browser';
import { renderViewer, renderPlaygroundHtml, whyNotShown } from '../../outputs/viewer-html';
import { CLI_NAME } from '../terminal/cli-name';
import {
  explainDivergence,
  isSavedRunPath,
  readSavedRunFile,
  type SavedRunFile,
} from '../files/saved-run-file';
import {
  formatCommand,
  formatFlag,
  formatPluginFlags,
  readScenarios,
  type ScenarioFile,
} from '../files/scenario-file';
import { DEFAULT_SEED } from '../../inputs/default-seed';
import { parseSeed } from '../flags/seeds';
import { printLine, printProse } from '../terminal/terminal';
import { withPluginFlags } from '../flags/plugin-flags';
import { loadPlugins } from '../files/plugin-modules';
import { pluginPathsOf, type Plugins } from '../../scenario/builder/plugins';
import { hasPlugins } from '../../scenario/model/under-test';
import { formatFaultFlag, parseFaultMode, withFaultFlags } from '../flags/fault-flags';
import { withGeneratedFaults } from '../runs/with-generated-faults';
import type { FaultMode } from '../../search/plan/options';
import { ONLY_STEPS_FLAG, withOnlySteps } from '../runs/only-steps';
import { withException } from '../runs/viewer-exception';
import { areRecordings, rejectOtherDirectories } from './recordings/arguments';
import { MOMENT_FORMS } from './recordings/moments';
import { loadRecordedWindow } from './recordings/view-recordings';
import { switchFlag, textFlag } from '../flags/flag-types';
import { INCLUDE_SECRETS_FLAG } from '../flags/secrets-flag';
import { outputMode } from '../../outputs/secrets/run-secrets';
import { PAGE_FORMAT } from '../../outputs/output-formats';
import { requireWritable } from '../files/output-files';

export const view = command({
  name: 'view',
  words: '[runs..]',
  describe: 'Open a run or the scenario editor in a browser',
  flags: viewFlags,
  modes: {
    names: {
      scenario: 'a scenario file',
      saved: 'a saved run',
      recordings: 'recordings',
      editor: 'the scenario editor',
    },
    select: ({ runs, _: rest, from, to }) => {
      const given = collectPositionals(runs, rest, 'view');
      if (areRecordings(given, { from, to })) return 'recordings';
      if (given.length === 0) return 'editor';
      return given.every(isSavedRunPath) ? 'saved' : 'scenario';
    },
    accepting: {
      runs: 'all',
      out: 'all',
      'no-open': 'all',
      seed: ['scenario'],
      part: ['scenario'],
      'no-logs': ['scenario'],
      faults: ['scenario'],
      'fault-kinds': ['scenario'],
      beyond: ['scenario'],
      protocol: ['scenario', 'saved'],
      store: ['scenario', 'saved'],
      'only-steps': ['scenario', 'saved'],
      'include-secrets': ['scenario', 'saved'],
      from: ['recordings'],
      to: ['recordings'],
    },
  },
  run: async ({ runs, _: rest, seed, part, out, noOpen, from, to, onlySteps, ...paths }, mode) => {
    if (mode === 'editor') return viewPlayground(out, !noOpen);
    const given = collectPositionals(runs, rest, 'view');
    if (mode === 'recordings') {
      const path = out ?? `${basename(resolve(given[0]!))}.run.html`;
      requirePage(path, given);
      const { run, notes, files } = await loadRecordedWindow(given, { from, to });
      const text = renderViewer([run]).html;
      const title = notes.join(' ');
      return writePage({ path, inputs: files, title, text, shouldOpen: !noOpen, isRecorded: true });
    }
    rejectOtherDirectories(given);
    if (given.length > 2)
      throw new InputError(CLI_NAME, 'the view command accepts at most two runs');
    const faults = parseFaultMode(paths, given);
    if (onlySteps !== undefined && given.length !== 1)
      throw new InputError('--only-steps', 'this flag needs exactly one run');
    const { includeSecrets } = paths;
    const options = {
      seed,
      part,
      faults,
      onlySteps,
      includeSecrets,
      plugins: await loadPlugins(paths),
    };
    return viewCommand(given, options, out, !noOpen);
  },
});

function viewFlags(flags: Argv) {
  return withFaultFlags(withPluginFlags(flags))
    .positional('runs', {
      type: 'string',
      array: true,
      describe:
        'One or two scenario files or directories written by "run --save", or recordings; omit to open the scenario editor',
    } as const)
    .options({
      seed: textFlag(
        `Random seed to use when running a scenario file (default: the scenario's seed, or ${DEFAULT_SEED})`,
      ),
      part: PART_FLAG,
      'no-logs': NO_LOGS_FLAG,
      'only-steps': ONLY_STEPS_FLAG,
      from: textFlag(`For recordings, the start of the window to show: ${MOMENT_FORMS}`),
      to: textFlag('For recordings, the end of the window to show'),
      out: textFlag(
        'HTML file to write (default: NAME.run.html, or playground.html for the editor)',
      ),
      'include-secrets': INCLUDE_SECRETS_FLAG,
      'no-open': switchFlag('Write the HTML file without opening a browser'),
    })
    .example('$0 view testcases/minority.yaml', 'Open a run of a scenario in the viewer')
    .example('$0 view testcases/read.conf --seed 7', 'View a run with a different seed')
    .example('$0 view saved', 'View a saved run')
    .example(
      '$0 view saved other',
      'View two runs side by side, starting at their first difference',
    )
    .example('$0 view recordings --from 14:03:20 --to 14:03:30', 'View a real cluster')
    .example('$0 view', 'Open the scenario editor');
}

interface GivenRun {
  /** Base name of the HTML file. */
  readonly name: string;
  /** The run's input files, which must not be overwritten. */
  readonly files: readonly string[];
  /** May simulate the whole run. */
  readonly load: () => ViewerRun | Promise<ViewerRun>;
}

interface RunOptions {
  readonly seed: string | undefined;
  readonly part: Part | undefined;
  readonly faults: FaultMode;
  readonly onlySteps: string | undefined;
  readonly includeSecrets: boolean;
  readonly plugins: Plugins;
}

async function viewCommand(
  given: readonly string[],
  options: RunOptions,
  out: string | undefined,
  shouldOpen: boolean,
): Promise<number> {
  const found = given.map((each) =>
    isSavedRunPath(each) ? readSavedRun(each, options.plugins) : readScenarioRun(each, options),
  );
  const path = out ?? `${found.map(({ name }) => name).join('-')}.run.html`;
  const inputs = found.flatMap(({ files }) => files);
  requirePage(path, inputs);
  const runs: ViewerRun[] = [];
  for (const [i, { load }] of found.entries()) {
    const run = await load();
    runs.push(found.length === 1 ? run : { ...run, given: given[i]! });
  }
  if (runs.length === 2) runs.splice(0, 2, ...withDifferences(runs));
  if (options.onlySteps !== undefined) {
    const { seeded } = await withOnlySteps(runs[0]!, options.onlySteps);
    runs[0] = await withException(seeded);
  }
  const title = runs.map((run) => `${formatTitle(run.scenario)}, seed ${run.seed}`).join(' vs. ');
  const { includeSecrets } = options;
  const { html, dataFiles } = renderViewer(runs, includeSecrets);
  return writePage({ path, inputs, title, text: html, shouldOpen, dataFiles, includeSecrets });
}

/** Gives each of two runs the settings in which it differs from the other. */
function withDifferences(runs: readonly ViewerRun[]): ViewerRun[] {
  const all = runs.map(({ scenario }) => writtenSettings(scenario));
  return runs.map((run, i) => {
    const own = [...all[i]!].filter(([path, value]) => all[1 - i]!.get(path) !== value);
    return { ...run, settings: Object.fromEntries(own) };
  });
}

/** Reports a bad path before the work on the page starts. */
function requirePage(path: string, inputs: readonly string[]): void {
  requireWritable(dirname(path), { [basename(path)]: PAGE_FORMAT }, `--out ${path}`, inputs);
}

function rejectUnshown(given: string, scenario: ViewerRun['scenario']): void {
  const why = whyNotShown(scenario);
  if (why !== undefined) throw new InputError(given, why);
}

/** Writes the playground, an HTML scenario editor that is preloaded with the bundled scenarios. */
function viewPlayground(out: string | undefined, shouldOpen: boolean): number {
  const title = 'Playground: edit scenarios and watch them run';
  const path = out ?? 'playground.html';
  return writePage({ path, inputs: [], title, text: renderPlaygroundHtml(), shouldOpen });
}

interface Page {
  readonly path: string;
  /** Input files, which must not be overwritten. */
  readonly inputs: readonly string[];
  /** A heading to print to the terminal before the HTML file is written. */
  readonly title: string;
  readonly text: string;
  readonly shouldOpen: boolean;
  /** Whether the page holds a real cluster's data, which only its owner may read. */
  readonly isRecorded?: boolean;
  readonly includeSecrets?: boolean;
  readonly dataFiles?: readonly string[];
}

function writePage({ path, inputs, title, text, shouldOpen, ...contents }: Page): number {
  const { isRecorded = false, includeSecrets = false, dataFiles = [] } = contents;
  const mode = outputMode(isRecorded || includeSecrets, inputs);
  const page = new SingleOutputFile('--out', path, PAGE_FORMAT, inputs, mode);
  printProse(escapeControlCharacters(title));
  page.write(text);
  if (dataFiles.length > 0)
    printProse(escapeControlCharacters(`Data files in the page: ${dataFiles.join(', ')}`));
  const isOpened = shouldOpen && openInBrowser(path);
  const next = isOpened
    ? 'Opening the file in your browser.'
    : `Open the file in a browser${isRecorded ? '' : ' to run the scenario'}.`;
  printLine(escapeControlCharacters(`Wrote ${path}. ${next}`));
  return 0;
}

function readScenarioRun(file: string, options: RunOptions): GivenRun {
  const [named] = readScenarios([file], options.part, options.plugins);
  return { name: named!.name, files: [file], load: () => runScenario(named!, options) };
}

async function runScenario(
  { file, seed: written, scenarioFor }: ScenarioFile,
  { seed: given, faults }: RunOptions,
): Promise<ViewerRun> {
  const seed = given === undefined ? written : parseSeed(given);
  const seeded = { scenario: scenarioFor(seed), seed };
  const { scenario } = await withGeneratedFaults(seeded, faults);
  rejectUnshown(file, scenario);
  const run = await withException({ scenario, seed }).catch((error: unknown) => {
    // A run that the simulator refuses has no fingerprint, and its page shows the same refusal.
    if (error instanceof InputError && !hasPlugins(scenario.cluster)) return { scenario, seed };
    throw error;
  });
  const paths = pluginPathsOf(seeded.scenario);
  const flags = formatFlag('seed', seed) + formatFaultFlag(faults) + formatPluginFlags(paths);
  const shrinkCommand = faults === 'none' ? undefined : `${formatCommand('shrink', file)} ${flags}`;
  return { ...run, shrinkCommand };
}

function readSavedRun(given: string, plugins: Plugins): GivenRun {
  const kept = readSavedRunFile(given, plugins);
  const { file, directory, saved } = kept;
  const before = { fingerprint: saved.fingerprint, ifOther: describeDivergence(kept) };
  const run = { ...seededReplay(saved), before };
  rejectUnshown(given, run.scenario);
  return {
    name: basename(resolve(directory)),
    files: [file, join(directory, EVENTS_FILE)],
    load: () => run,
  };
}

/**
 * Returns the warning that the viewer shows if replaying a saved run in the browser gives a
 * different result.
 */
function describeDivergence(kept: SavedRunFile): string {
  const { world, plan } = detectEdits(kept.saved);
  if (world || plan)
    return 'This run was edited after it was saved, so it differs from the original.';
  return explainDivergence(kept);
}
