/** `compare`: runs one scenario with different settings over many seeds. */

import { resolve } from 'node:path';
import { groups } from 'd3-array';
import type { ArgumentsCamelCase, Argv } from 'yargs';
import { describeIdleReason, ineffectiveStepLines } from '../../../analysis/summary/run-summary';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { JOBS_FLAG, parseJobs } from '../../flags/jobs-flag';
import { command, requirePositionals, collectPositionals } from '../../flags/command';
import type { ComparedRun } from '../../../comparison/compared-run';
import { runRows } from '../../../comparison/compare-rows';
import {
  comparedPlugins,
  type ComparisonPlan,
  completedPart,
  countRuns,
  planComparison,
  summarizeComparison,
} from '../../../comparison/comparison';
import { remarksOf, renderComparisonSvg } from '../../../comparison/comparison-charts';
import { jsonRows } from '../../../comparison/json-rows';
import { expandVariants, type VariedSetting } from '../../../comparison/variants';
import { interceptNextSignal, stopIntercepting } from '../../../os/exit-hooks';
import { reportInterruption } from '../../runs/interruption';
import { executeComparison } from './comparison-runs';
import { csvCell, csvRows, formatComparisonTable } from './compare-output';
import { renderComparisonPage } from './comparison-page';
import { formatCsv } from '../../terminal/csv';
import { requireMemory, requireResultMemory } from '../../process/memory-check';
import { formatJson } from '../../terminal/json';
import { untestedInAll } from '../../../application/untested';
import { exitCodeOf } from '../../../run/result-rules';
import { type RunEvaluation, describeFailedRuns } from '../../../run/run-evaluator';
import { readYamlBytes, parseYamlFile } from '../../../inputs/load-scenario';
import { loadPlugins } from '../../files/plugin-modules';
import { SingleOutputFile } from '../../files/single-output-file';
import { readViewerAsset } from '../../../outputs/viewer-html';
import { CLI_NAME } from '../../terminal/cli-name';
import { formatCommand, formatFlag, formatPluginFlags } from '../../files/scenario-file';
import { parseSeeds } from '../../flags/seeds';
import { loadColors, printLine, stdoutColumns, warn } from '../../terminal/terminal';
import { chooseThreadCount } from '../../runs/worker-pool';
import { pluginPathsIn, withPluginFlags } from '../../flags/plugin-flags';
import { pluginPathsOf } from '../../../scenario/builder/plugins';
import { textFlag } from '../../flags/flag-types';
import { pluralize } from '../../../common/pluralize';
import { PAGE_FORMAT, RUNS_FORMAT, SVG_FORMAT } from '../../../outputs/output-formats';

export const compare = command({
  name: 'compare',
  words: '[files..]',
  describe: 'Run a scenario with different settings and compare the metrics',
  flags: compareFlags,
  run: compareCommand,
});

const SEEDS = '20';
/** Maximum number of setting combinations in the charts. */
const SHOWN_MAX = 100;
const REMARK_COLUMNS = 80;

function compareFlags(flags: Argv) {
  return withPluginFlags(flags)
    .positional('files', {
      type: 'string',
      array: true,
      describe: 'YAML scenario file',
    } as const)
    .options({
      vary: textFlag(
        'Setting to vary, in the form PATH=VALUE,VALUE; repeat the flag to run every combination of several settings. A prefix, as in phi:PATH=VALUE, limits it to the combinations with that value',
        { array: true, nargs: 1 },
      ),
      seeds: textFlag(
        'Seeds to run for each combination: a count such as 50, or a range such as 1..50',
        { default: SEEDS },
      ),
      jobs: JOBS_FLAG,
      measures: textFlag(
        'Measures to report, in the form NAME,NAME, such as "all removed,messages" (default: all)',
        { array: true, nargs: 1 },
      ),
      against: textFlag('Measure to put on the x axis of the charts, which then show trade-offs'),
      svg: textFlag('Also write charts of the results to this SVG file, as one figure'),
      page: textFlag('Also write charts of the results to this HTML file'),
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
const FORMATS = { page: PAGE_FORMAT, svg: SVG_FORMAT, 'runs-csv': RUNS_FORMAT };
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
      outputs[flag] = new SingleOutputFile(`--${flag}`, path, FORMATS[flag], [file]);
    }
    return await runComparison(file, flags, outputs);
  } finally {
    for (const output of Object.values(outputs)) output.discard();
  }
}

async function runComparison(
  file: string,
  flags: ArgumentsCamelCase<Flags>,
  wanted: Outputs,
): Promise<number> {
  const { whole, bySeed, signalCode } = await planAndRun(file, flags, wanted);
  if (bySeed.length === 0) return signalCode!;
  const { plan, runs } = completedPart(whole, bySeed);
  // A chart needs every combination.
  const outputs = plan.variants.length === whole.variants.length ? wanted : {};
  const { variants, settings, seeds } = plan;
  for (const line of idleStepLines(runs)) warn(line);
  const results = summarizeComparison(plan, runs, printWarning);
  const { title, compared, rows } = results;
  const names = settings.map(({ name }) => name);
  const span = `${pluralize(seeds.length, 'seed')}, ${seeds[0]} to ${seeds.at(-1)}`;
  const facts = `${variants.length} settings, each with ${span}`;
  const verdict = summarizeRuns(runs, (index) => replayCommand(file, plan, index));
  outputs.page?.write(
    renderComparisonPage(
      results,
      facts,
      verdict.text + verdict.next,
      readViewerAsset('page.css'),
      plan.measures.length > 0,
    ),
  );
  outputs['runs-csv']?.write(
    formatCsv(runRows(names, seeds, compared, rows).map((row) => row.map(csvCell))),
  );
  outputs.svg?.write(renderComparisonSvg(results));
  const remarks = remarksOf(results, Math.min(REMARK_COLUMNS, stdoutColumns())).map(
    escapeControlCharacters,
  );
  const notes = results.notes.map((note) => `note: ${note}`);
  if (flags.json === true) {
    for (const note of notes) warn(note);
    const range = { first: seeds[0], last: seeds.at(-1), count: seeds.length };
    printLine(formatJson({ file, seeds: range, rows: jsonRows(results) }));
  } else if (flags.csv === true) {
    for (const line of [...remarks, ...notes]) warn(line);
    process.stdout.write(formatCsv(csvRows(names, rows)));
  } else {
    const color = await loadColors();
    printLine(escapeControlCharacters(`${title}: ${facts}`));
    printLine(formatComparisonTable(settings, results.shown));
    for (const line of [...remarks, ...notes]) printLine(line);
    for (const [flag, { path }] of Object.entries(outputs))
      printLine(
        escapeControlCharacters(`Wrote the ${flag === 'runs-csv' ? 'runs' : 'charts'} to ${path}.`),
      );
    printLine((verdict.result === 'pass' ? color.green : color.red)(verdict.text) + verdict.next);
  }
  return signalCode ?? exitCodeOf([verdict.result]);
}

async function planAndRun(file: string, flags: ArgumentsCamelCase<Flags>, outputs: Outputs) {
  const expanded = expandVariants(parseVaryFlags(flags.vary ?? []));
  const { variants } = expanded;
  const seeds = parseSeeds(flags.seeds);
  const count = countRuns(variants, seeds);
  requireResultMemory(variants.length, count);
  const chartFlag = Object.keys(outputs).find((flag) => flag !== 'runs-csv');
  if (chartFlag !== undefined && variants.length > SHOWN_MAX) {
    throw new InputError(
      `--${chartFlag}`,
      `the ${chartFlag === 'page' ? 'page' : 'figure'} can show at most ${SHOWN_MAX} combinations of settings, but there are ${variants.length}; use fewer --vary values`,
    );
  }
  const { against } = flags;
  if (against !== undefined && chartFlag === undefined)
    throw new InputError('--against', 'this flag affects only charts; add --svg or --page');
  const threads = chooseThreadCount(count, parseJobs(flags.jobs));
  const bytes = readYamlBytes(file);
  const paths = pluginPathsIn(flags);
  const plugins = comparedPlugins(await loadPlugins(paths), variants);
  const measures = (flags.measures ?? []).flatMap((flag) => flag.split(','));
  const plan = planComparison(
    { ...expanded, seeds, measures, against },
    (overrides) => parseYamlFile(file, bytes, overrides, plugins),
    printWarning,
  );
  for (const scenario of plan.scenarios) requireMemory(scenario, { concurrentRuns: threads });
  const signal = interceptNextSignal();
  const bySeed = await executeComparison({ file, bytes, variants, seeds, paths }, threads, signal);
  stopIntercepting();
  return { whole: plan, bySeed, signalCode: reportInterruption(signal, bySeed.length, count) };
}

function printWarning(warning: string): void {
  warn(escapeControlCharacters(`warning: ${warning}`));
}

/** Returns the command that repeats one run of a comparison. */
function replayCommand(
  file: string,
  { variants, scenarios, seeds }: ComparisonPlan,
  index: number,
) {
  const variant = Math.floor(index / seeds.length);
  const seed = seeds[index % seeds.length]!;
  const words = [
    formatCommand('compare', file),
    ...variants[variant]!.overrides.map(({ name, text }) => formatFlag('vary', `${name}=${text}`)),
    formatFlag('seeds', `${seed}..${seed}`),
  ];
  return words.join(' ') + formatPluginFlags(pluginPathsOf(scenarios[variant]!));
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

function parseVaryFlags(flags: readonly string[]): VariedSetting[] {
  if (flags.length === 0) {
    const example = '--vary cluster.membership.fail=3s,5s';
    throw new InputError(
      CLI_NAME,
      `the compare command requires at least one --vary flag, such as ${example}; see --help`,
    );
  }
  return flags.map((given) => {
    const [, name, values] = /^([^=]*)=(.+)$/s.exec(given) ?? [];
    if (name !== undefined) return { name, texts: values!.split(',').map((text) => text.trim()) };
    const example = 'PATH=VALUE,VALUE, such as cluster.membership.fail=3s,5s';
    throw new InputError('--vary', `invalid value ${JSON.stringify(given)}: expected ${example}`);
  });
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
  readonly result: RunEvaluation['result'];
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
    const [untested] = isExpected ? untestedInAll(runs.map((run) => run.untested)) : [];
    if (untested !== undefined) {
      const text = escapeControlCharacters(
        `The comparison is undecided, because ${untested.reason}.`,
      );
      return { result: 'unknown', text, next: '' };
    }
    const text = isExpected
      ? `All ${runs.length} runs met their expectations.`
      : `All ${runs.length} runs completed; the scenario has no expectations.`;
    return { result: 'pass', text, next: '' };
  }
  const result = failed > 0 ? 'fail' : 'unknown';
  const first = results.indexOf(result);
  const text = describeFailedRuns(failed, unknown, runs.length);
  return { result, text, next: ` Replay the first: ${again(first)}` };
}
