/** `compare`: runs one scenario with different settings over many seeds. */

import { resolve } from 'node:path';
import { groups } from 'd3-array';
import type { ArgumentsCamelCase, Argv } from 'yargs';
import { describeIdleReason, ineffectiveStepLines } from '../../../analysis/summary/run-summary';
import { InputError, InputErrors, escapeControlCharacters } from '../../../common/input-error';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { parsePath } from '../../../scenario/formats/yaml/parse-path';
import type { ParsedScenarioFile } from '../../../scenario/formats/yaml/read';
import { command, requirePositionals, collectPositionals } from '../../flags/command';
import type { ComparedRun } from './compared-run';
import { type ComparedRuns, compareRows, runRows, TRAFFIC_OF_KIND } from './compare-rows';
import { type Combination, executeComparison, loadComparedPlugins } from './comparison-runs';
import { csvCell, csvRows, toJsonDocument, formatComparisonTable } from './compare-output';
import { formatCsv } from '../../terminal/csv';
import { requireMemory } from '../../process/memory-check';
import { tuneForManyRuns } from '../../process/tune-engine';
import { workloadClientsOf } from '../../../scenario/model/machines';
import { formatJson } from '../../terminal/json';
import { exitCodeOf } from '../../../run/result-rules';
import { type RunEvaluation, describeFailedRuns } from '../../../run/run-evaluator';
import { readYamlBytes, parseYamlFile } from '../../../io/load-scenario';
import { SingleOutputFile } from '../../files/single-output-file';
import { readViewerAsset } from '../../../io/viewer-html';
import { renderComparisonPage, renderComparisonSvg } from './comparison-report';
import { parseMeasures, selectRows } from './selected-measures';
import { CLI_NAME } from '../../terminal/cli-name';
import { formatCommand, formatFlag, formatPluginFlags } from '../../files/scenario-file';
import { parseSeeds } from '../../flags/seeds';
import { loadColors, printLine, warn } from '../../terminal/terminal';
import { chooseThreadCount } from '../../runs/worker-pool';
import { pluginPathsIn, withPluginFlags } from '../../flags/plugin-flags';
import { pluginPathsOf } from '../../../scenario/builder/plugins';
import { textFlag } from '../../flags/flag-types';
import { pluralize } from '../../../common/pluralize';

export const compare = command({
  name: 'compare',
  words: '[files..]',
  describe: 'Run a scenario with different settings and compare the metrics',
  flags: compareFlags,
  run: compareCommand,
});

const SEEDS = '20';
const WORKERS_MAX = 256;
const RUNS_MAX = 1_000_000;
/** Maximum number of setting combinations in the charts. */
const SHOWN_MAX = 100;

function compareFlags(flags: Argv) {
  return withPluginFlags(flags)
    .positional('files', {
      type: 'string',
      array: true,
      describe: 'YAML scenario file',
    } as const)
    .options({
      vary: textFlag(
        'Setting to vary, in the form PATH=VALUE,VALUE; repeat the flag to run every combination of several settings',
        { array: true, nargs: 1 },
      ),
      seeds: textFlag(
        'Seeds to run for each combination: a count such as 50, or a range such as 1..50',
        { default: SEEDS },
      ),
      workers: textFlag('Number of worker threads (default: one per CPU)', { alias: 'jobs' }),
      measures: textFlag(
        'Measures to report, in the form NAME,NAME, such as "all removed,messages" (default: all)',
        { array: true, nargs: 1 },
      ),
      svg: textFlag('Also write charts of the results to this SVG file, as one figure'),
      page: textFlag('Also write charts of the results to this HTML file', { alias: 'html' }),
      'runs-csv': textFlag('Also write one row for each run to this CSV file'),
      csv: {
        type: 'boolean',
        conflicts: 'json',
        describe: 'Print the results as CSV',
      } as const,
      json: {
        type: 'boolean',
        describe: 'Print the results as one JSON document',
      } as const,
    })
    .example('$0 compare x.yaml --vary network.loss=1%,5%', 'Compare two message loss rates')
    .example(
      '$0 compare x.yaml --vary cluster.membership.fail=3s,5s --svg x.svg',
      'Draw the effect of the failure detection timeout',
    )
    .example(
      '$0 compare x.yaml --vary cluster.nodes=5,10 --seeds 50',
      'Compare two cluster sizes with 50 seeds each',
    );
}

type Flags = ReturnType<typeof compareFlags> extends Argv<infer F> ? F : never;

const FILE_FLAGS = ['page', 'svg', 'runs-csv'] as const;
type Outputs = Partial<Record<(typeof FILE_FLAGS)[number], SingleOutputFile>>;

async function compareCommand(flags: ArgumentsCamelCase<Flags>): Promise<number> {
  const file = requireOneFile(flags);
  const outputs: Outputs = {};
  try {
    for (const flag of FILE_FLAGS) {
      const path = flags[flag];
      if (path === undefined) continue;
      const same = Object.entries(outputs).find(([, each]) => resolve(each.path) === resolve(path));
      if (same !== undefined)
        throw new InputError(
          `--${flag}`,
          `this is also the file of --${same[0]}; choose a different path`,
        );
      outputs[flag] = new SingleOutputFile(`--${flag}`, path, [file]);
    }
    return await runComparison(file, flags, outputs);
  } finally {
    for (const output of Object.values(outputs)) output.discard();
  }
}

async function runComparison(
  file: string,
  flags: ArgumentsCamelCase<Flags>,
  outputs: Outputs,
): Promise<number> {
  const varied = (flags.vary ?? []).map(parseVaryFlag);
  const combinations = combineSettings(varied);
  const seeds = parseSeeds(flags.seeds);
  const count = combinations.length * seeds.length;
  if (count > RUNS_MAX) {
    throw new InputError(
      '--seeds',
      `the comparison would exceed the limit of ${RUNS_MAX} runs; use fewer seeds or --vary values`,
    );
  }
  const chartFlag = Object.keys(outputs).find((flag) => flag !== 'runs-csv');
  if (chartFlag !== undefined && combinations.length > SHOWN_MAX) {
    throw new InputError(
      `--${chartFlag}`,
      `the ${chartFlag === 'page' ? 'page' : 'figure'} can show at most ${SHOWN_MAX} combinations of settings, but there are ${combinations.length}; use fewer --vary values`,
    );
  }
  const threads = chooseThreadCount(count, parseWorkers(flags.workers));
  const bytes = readYamlBytes(file);
  const names = varied.map(({ name }) => name);
  const paths = pluginPathsIn(flags);
  const plugins = await loadComparedPlugins(paths, combinations);
  const read = (settings?: Combination) => parseYamlFile(file, bytes, settings, plugins);
  const readings = readAll(read, names, combinations);
  const scenarios = readings.map(({ scenarioFor }) => scenarioFor(seeds[0]!));
  for (const scenario of scenarios) requireMemory(scenario, { concurrentRuns: threads });
  const measures = parseMeasures(flags.measures ?? [], scenarios);
  tuneForManyRuns(scenarios[0]!);
  const runs = await executeComparison({ file, bytes, combinations, seeds, paths }, threads);
  for (const line of idleStepLines(runs)) warn(line);
  const compared = combinations.map((combination, i): ComparedRuns => ({
    values: combination.map(({ text }) => text),
    scenario: scenarios[i]!,
    runs: runs.slice(i * seeds.length, (i + 1) * seeds.length),
  }));
  const all = compareRows(compared);
  const rows = measures.length === 0 ? all : selectRows(all, measures);
  const shown = rows.filter(({ figure }) => measures.length > 0 || !TRAFFIC_OF_KIND.test(figure));
  const settings = varied.map(({ name, settings: each }, index) => {
    return { name, index, values: each.map(({ text }) => text) };
  });
  const span = `${pluralize(seeds.length, 'seed')}, ${seeds[0]} to ${seeds.at(-1)}`;
  const facts = `${combinations.length} settings, each with ${span}`;
  const title = scenarios[0]!.name;
  const verdict = summarizeRuns(runs, (index) => {
    const combination = Math.floor(index / seeds.length);
    const varied = combinations[combination]!.map(({ text }, i) =>
      formatFlag('vary', `${names[i]!}=${text}`),
    );
    const seed = seeds[index % seeds.length]!;
    const words = [
      formatCommand('compare', file),
      ...varied,
      formatFlag('seeds', `${seed}..${seed}`),
    ];
    return words.join(' ') + formatPluginFlags(pluginPathsOf(scenarios[combination]!));
  });
  const isOpen = scenarios.every((scenario) => workloadClientsOf(scenario)?.loop === 'open');
  const offered = all.filter(({ figure }) => isOpen && figure === 'offered load');
  const report = { title, facts, seeds: seeds.length, settings, rows: shown, offered };
  outputs.page?.write(
    renderComparisonPage(
      report,
      verdict.text + verdict.next,
      readViewerAsset('page.css'),
      measures.length > 0,
    ),
  );
  outputs['runs-csv']?.write(
    formatCsv(runRows(names, seeds, compared, rows).map((row) => row.map(csvCell))),
  );
  outputs.svg?.write(renderComparisonSvg(report));
  const notes = new Set(runs.flatMap((run) => run.notes ?? []).map((note) => `note: ${note}`));
  if (flags.json === true || flags.csv === true) for (const note of notes) warn(note);
  if (flags.json === true) printLine(formatJson(toJsonDocument(file, names, seeds, rows)));
  else if (flags.csv === true) process.stdout.write(formatCsv(csvRows(names, rows)));
  else {
    const color = await loadColors();
    printLine(escapeControlCharacters(`${title}: ${facts}`));
    printLine(formatComparisonTable(settings, shown));
    for (const note of notes) printLine(note);
    for (const [flag, { path }] of Object.entries(outputs))
      printLine(
        escapeControlCharacters(`Wrote the ${flag === 'runs-csv' ? 'runs' : 'charts'} to ${path}.`),
      );
    printLine((verdict.isGood ? color.green : color.red)(verdict.text) + verdict.next);
  }
  return exitCodeOf(runs.map(({ result }) => result ?? 'pass'));
}

function requireOneFile({ files, _: rest }: ArgumentsCamelCase<Flags>): string {
  const example = `${CLI_NAME} compare testcases/detectors.yaml --vary network.loss=1%,5%`;
  const [file, ...more] = requirePositionals(
    collectPositionals(files, rest, 'compare'),
    'scenario',
    example,
  );
  if (more.length === 0) return file!;
  throw new InputError(
    CLI_NAME,
    `unexpected argument ${more[0]!}: the compare command accepts only one scenario file`,
  );
}

/** One `--vary` flag: a setting and the values to try. */
interface VariedSetting {
  readonly name: string;
  readonly settings: Combination;
}

function parseVaryFlag(given: string): VariedSetting {
  const [, name, values] = /^([^=]*)=(.+)$/s.exec(given) ?? [];
  if (name === undefined || values === undefined) {
    const example = 'PATH=VALUE,VALUE, such as cluster.membership.fail=3s,5s';
    throw new InputError('--vary', `invalid value ${JSON.stringify(given)}: expected ${example}`);
  }
  const texts = values.split(',').map((text) => text.trim());
  const isEmptyOrDuplicate = (text: string, i: number) => text === '' || texts.indexOf(text) < i;
  const bad = texts.find(isEmptyOrDuplicate);
  if (bad !== undefined) {
    const what = bad === '' ? 'the list contains an empty value' : `${bad} is given twice`;
    throw new InputError(`--vary ${name}`, what);
  }
  const path = parsePath(name);
  return { name, settings: texts.map((text) => ({ path, text })) };
}

/** Returns the Cartesian product of the settings' values. */
function combineSettings(varied: readonly VariedSetting[]): Combination[] {
  if (varied.length === 0) {
    const example = '--vary cluster.membership.fail=3s,5s';
    throw new InputError(
      CLI_NAME,
      `the compare command requires at least one --vary flag, such as ${example}; see --help`,
    );
  }
  const names = varied.map(({ name }) => name);
  const duplicate = names.find((name, i) => names.indexOf(name) < i);
  if (duplicate !== undefined) throw new InputError(`--vary ${duplicate}`, 'given more than once');
  return varied.reduce<Combination[]>(
    (made, { settings }) => made.flatMap((some) => settings.map((setting) => [...some, setting])),
    [[]],
  );
}

function parseWorkers(text: string | undefined): number | undefined {
  return text === undefined ? undefined : parseIntegerFlag('--workers', text, 1, WORKERS_MAX);
}

/**
 * Parses the scenario file once for each combination of settings, so that errors are reported
 * before any run starts. Prints warnings to stderr.
 * @throws InputErrors if the file itself or any combination of settings is invalid
 */
function readAll(
  read: (settings?: Combination) => ParsedScenarioFile,
  names: readonly string[],
  combinations: readonly Combination[],
): ParsedScenarioFile[] {
  read();
  const readings: ParsedScenarioFile[] = [];
  const problems = new Set<string>();
  for (const settings of combinations) {
    try {
      readings.push(read(settings));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      const given = settings.map(({ text }, i) => `${names[i]!}=${text}`).join(', ');
      for (const line of error.message.split('\n')) {
        // The file is valid without the `--vary` values, so add those values to the error message.
        problems.add(line.startsWith('--vary') ? line : `${line} (with ${given})`);
      }
    }
  }
  if (problems.size > 0) throw new InputErrors([...problems]);
  const warnings = new Set(readings.flatMap((reading) => reading.warnings));
  for (const line of warnings) {
    // A key of the file is useful if any combination uses it.
    const { length } = readings.filter(({ ignored }) => ignored?.includes(line));
    const isUsed = length > 0 && length < readings.length && !line.startsWith('--vary');
    if (!isUsed) warn(`warning: ${line}`);
  }
  return readings;
}

function idleStepLines(runs: readonly ComparedRun[]): string[] {
  const idle = runs.flatMap(({ idleSteps }) => idleSteps);
  const steps = groups(idle, ({ id, why }) => `${id} ${why}`).map(([, same]) => ({
    ...same[0]!,
    why: `${describeIdleReason(same[0]!.why)}, in ${same.length} of ${runs.length} runs`,
  }));
  return ineffectiveStepLines(steps).map(escapeControlCharacters);
}

interface Verdict {
  readonly isGood: boolean;
  readonly text: string;
  /**
   * A hint on how to reproduce the first failed run, starting with a space. Empty if all runs
   * passed.
   */
  readonly next: string;
}

/**
 * Summarizes whether the runs met their expectations.
 * @param again returns the command that repeats only the run with the given index
 */
function summarizeRuns(runs: readonly ComparedRun[], again: (index: number) => string): Verdict {
  const results = runs.map(({ result }) => result);
  const countOf = (wanted: RunEvaluation['result']) => results.filter((r) => r === wanted).length;
  const failed = countOf('fail');
  const unknown = countOf('unknown');
  if (failed + unknown === 0) {
    const isExpected = runs.some(({ result }) => result !== undefined);
    const text = isExpected
      ? `All ${runs.length} runs met their expectations.`
      : `All ${runs.length} runs completed; the scenario has no expectations.`;
    return { isGood: true, text, next: '' };
  }
  const first = results.indexOf(failed > 0 ? 'fail' : 'unknown');
  const text = describeFailedRuns(failed, unknown, runs.length);
  return { isGood: false, text, next: ` Replay the first: ${again(first)}` };
}
