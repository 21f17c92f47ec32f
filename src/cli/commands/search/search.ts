/** `search`: runs many seeds of a scenario in parallel and groups the failures. */

import { availableParallelism } from 'node:os';
import type { ArgumentsCamelCase, Argv } from 'yargs';
import {
  InputError,
  InputErrors,
  escapeControlCharacters,
  quoteInput,
} from '../../../common/input-error';
import type { SearchResults, SeedResult } from '../../../search/outcomes';
import { ResultAccumulator, NO_RESULTS } from '../../../search/results';
import {
  countOf,
  hasOtherGenerator,
  type Search,
  mergeShards,
  type SavedSearch,
  searchFile,
  type SeedRange,
} from '../../../search/saved-search';
import { formatLcov, validateCoverage } from '../../../search/lcov';
import { parseMaxTime } from '../../../search/options';
import { describeSubject } from '../../../search/subject';
import { pluginsIn } from '../../../scenario/model/cluster-plugins';
import { hasPlugins, makesSystemCalls } from '../../../scenario/model/under-test';
import type { Scenario } from '../../../scenario/model/scenario';
import { GENERATOR_VERSION, generatorVersionOf } from '../../../search/generate/generator-version';
import { FAULT_KINDS_FLAG, parseFaultMode } from '../../flags/fault-flags';
import { command, requirePositionals, collectPositionals } from '../../flags/command';
import { interceptNextSignal } from '../../../os/exit-hooks';
import { maxConcurrentRuns } from '../../process/memory-check';
import { formatJson } from '../../terminal/json';
import { readLimited, isYaml, readYamlBytes } from '../../../io/load-scenario';
import { SingleOutputFile } from '../../files/single-output-file';
import { CLI_NAME, VERSION } from '../../terminal/cli-name';
import { formatCommand, formatFlag, printWarnings } from '../../files/scenario-file';
import {
  digestOfFile,
  readSearchFile,
  readUnchangedScenario,
  resolveSearchFile,
  withCodeDigest,
} from './search-file';
import {
  type PrintableSearch,
  printSearch,
  formatSeedRange,
  formatSearchCommand,
} from './search-report';
import { parseSearchedFile, type SearchJobData, searchJob } from './search-runs';
import { parseSeeds } from '../../flags/seeds';
import { printLine, Progress } from '../../terminal/terminal';
import { runTasks, chooseThreadCount } from '../../runs/worker-pool';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { pluginPathsIn, withPluginFlags } from '../../flags/plugin-flags';
import { PLUGIN_KINDS } from '../../../scenario/builder/plugins';
import { switchFlag, textFlag } from '../../flags/flag-types';
import { FAULT_KINDS } from '../../../common/fault-kinds';

export const search = command({
  name: 'search',
  words: '[files..]',
  describe: 'Run a scenario with many seeds to find failures',
  flags: searchFlags,
  run: searchCommand,
});

/** Flags whose values are stored in a search's result file. */
const STORED_FLAGS = ['seeds', 'faults', 'fault-kinds', 'beyond', ...PLUGIN_KINDS];
const SEEDS = '1000';
/** The releases in which a seed means the same as in this one, if the fault generator is the same. */
const RESUMABLE_VERSIONS = [VERSION, '0.9.0', '0.8.0', '0.7.0', '0.6.0', '0.2.0'];
const JOBS_MAX = 256;
/** A timer of Node.js cannot wait longer. */
const TIMER_MS_MAX = 2 ** 31 - 1;

function searchFlags(flags: Argv) {
  return withPluginFlags(flags)
    .positional('files', {
      type: 'string',
      array: true,
      describe: 'YAML scenario file to run, or result files to combine if --merge is given',
    } as const)
    .options({
      seeds: textFlag(
        `Seeds to run: a count such as 10000, or a range such as 1..10000 (default: ${SEEDS})`,
      ),
      jobs: textFlag('Number of runs to execute in parallel (default: one per CPU)'),
      faults: {
        type: 'boolean',
        describe: 'Inject random faults that the cluster is configured to tolerate',
      } as const,
      'fault-kinds': FAULT_KINDS_FLAG,
      beyond: {
        type: 'boolean',
        describe: "Like --faults, but also inject faults that exceed the cluster's fault tolerance",
      } as const,
      'fail-fast': {
        type: 'boolean',
        describe: 'Stop at the first seed that fails',
      } as const,
      'max-time': textFlag('Stop running seeds after this much real time, such as 30s or 5min'),
      'no-shrink': {
        type: 'boolean',
        describe: 'Do not shrink and explain the first failure',
      } as const,
      shard: textFlag(
        'Run only one shard of the seed range; for example, 3/10 selects the third of ten shards',
      ),
      out: textFlag(
        'Output .json file or directory for the results; a directory also receives a minimal scenario for each failure',
      ),
      resume: textFlag('Resume an interrupted search from the file or directory written by --out', {
        conflicts: [...STORED_FLAGS, 'shard', 'out', 'merge'],
      }),
      merge: {
        type: 'boolean',
        conflicts: [...STORED_FLAGS, 'shard', 'out', 'jobs', 'fail-fast', 'max-time'],
        describe: 'Combine the result files of several shards into one report',
      } as const,
      coverage: textFlag(
        'Write the lines and branches of the apps that the search ran to this file, in LCOV format',
      ),
      json: switchFlag('Print the results as one JSON document'),
    })
    .example('$0 search testcases/loss.yaml --seeds 10000', 'Search 10,000 seeds for failures')
    .example('$0 search x.yaml --shard 3/10 --out 3.json', 'Run shard 3 of 10 and save its results')
    .example('$0 search --merge *.json', 'Report the combined results of all shards');
}

type Flags = ReturnType<typeof searchFlags> extends Argv<infer F> ? F : never;

async function searchCommand(flags: ArgumentsCamelCase<Flags>): Promise<number> {
  const words = collectPositionals(flags.files, flags._, 'search');
  const inputs = [
    ...words,
    ...[flags.out, flags.resume].flatMap((path) => (path ? resolveSearchFile(path) : [])),
  ];
  const lcov =
    flags.coverage === undefined
      ? undefined
      : new SingleOutputFile('--coverage', flags.coverage, inputs);
  try {
    return await searchOrMerge(words, flags, lcov);
  } finally {
    lcov?.discard();
  }
}

async function searchOrMerge(
  words: readonly string[],
  flags: ArgumentsCamelCase<Flags>,
  lcov: SingleOutputFile | undefined,
): Promise<number> {
  const { resume, out, json, failFast = false } = flags;
  const shrinks = flags.noShrink !== true;
  const maxMs = parseMaxTime('--max-time', flags.maxTime);
  if (flags.merge === true) return mergeCommand(words, json, shrinks, lcov);
  const begun = resume === undefined ? createSearch(words, flags) : resumeSearch(words, resume);
  const { file } = begun.search;
  const path = resume ?? out;
  // Every failure is shrunk if the output is a directory.
  const directory = path?.endsWith('.json') === false ? path : undefined;
  const kept =
    path === undefined
      ? undefined
      : new SingleOutputFile(resume === undefined ? '--out' : '--resume', resolveSearchFile(path), [
          file,
        ]);
  try {
    return await searchSeeds(begun, {
      jobs: parseJobs(flags.jobs),
      isJson: json,
      kept,
      lcov,
      directory,
      shrinks,
      failFast,
      maxMs,
    });
  } finally {
    kept?.discard();
  }
}

/** Creates a search with no completed runs. */
function createSearch(words: readonly string[], flags: ArgumentsCamelCase<Flags>): SavedSearch {
  const file = requireYamlScenario(words);
  const all = parseSeeds(flags.seeds ?? SEEDS);
  const seeds = { first: Number(all[0]), last: Number(all.at(-1)) };
  const part = flags.shard === undefined ? seeds : selectShard(seeds, flags.shard);
  const digest = digestOfFile(file, readYamlBytes(file));
  const faults = parseFaultMode(flags, [file]);
  const search = {
    ringsim: VERSION,
    file,
    digest,
    ...pluginPathsIn(flags),
    faults,
    generator: faults === 'none' ? undefined : GENERATOR_VERSION,
    seeds,
  } as const;
  return { search, part, found: NO_RESULTS };
}

function requireYamlScenario(words: readonly string[]): string {
  const example = `${CLI_NAME} search testcases/minority.yaml`;
  const [file = '', ...more] = requirePositionals(words, 'scenario', example);
  if (FAULT_KINDS.some((kind) => more[0]?.split(',').includes(kind)))
    throw new InputError(more[0]!, 'to select kinds of fault, use --fault-kinds');
  if (more.length > 0)
    throw new InputError(more[0]!, 'the search command accepts only one scenario file');
  if (isYaml(file)) return file;
  // Try to read the file first, so that a missing file is not reported as having the wrong
  // extension.
  readLimited(file, 0);
  throw new InputError(
    file,
    'the search command requires a .yaml scenario; to run a .conf file with many seeds, use "grade --seeds"',
  );
}

/**
 * Returns the seeds that belong to one shard of a search.
 * @param shard for example `3/10`, the third of ten shards
 */
function selectShard({ first, last }: SeedRange, shard: string): SeedRange {
  const [, number, of] = /^([0-9]{1,6})\/([0-9]{1,6})$/.exec(shard) ?? [];
  const [k, n] = [Number(number), Number(of)];
  const count = last - first + 1;
  if (!(k >= 1 && k <= n && n <= count)) {
    throw new InputError(
      '--shard',
      `invalid value ${quoteInput(shard)}: expected INDEX/TOTAL, such as 3/10; TOTAL must not exceed the number of seeds (${count})`,
    );
  }
  const startOf = (part: number) => first + Math.floor((count * part) / n);
  return { first: startOf(k - 1), last: startOf(k) - 1 };
}

function parseJobs(text: string | undefined): number {
  return text === undefined
    ? availableParallelism()
    : parseIntegerFlag('--jobs', text, 1, JOBS_MAX);
}

function resumeSearch(words: readonly string[], path: string): SavedSearch {
  if (words.length > 0)
    throw new InputError(
      words[0]!,
      'this argument cannot be combined with --resume, which uses the scenario of the saved search',
    );
  const saved = readSearchFile(path);
  if (hasOtherGenerator(saved.search)) {
    throw new InputError(
      path,
      `cannot resume this search, because its seeds came from a different fault generator; start a new search, or print its results with ${formatCommand('search')} --merge`,
    );
  }
  if (RESUMABLE_VERSIONS.includes(saved.search.ringsim)) return saved;
  const { ringsim } = saved.search;
  throw new InputError(
    path,
    `cannot resume a search started by a different version of ringsim (${ringsim}); start a new search`,
  );
}

/** @throws InputError if seeds have already run with other faults, or another budget for the explorer */
function withGenerator({ found }: SavedSearch, search: Search, scenario: Scenario): Search {
  const generator = generatorVersionOf(scenario);
  if (search.faults === 'none' || generator === GENERATOR_VERSION) return search;
  if (found.runs === 0 || search.generator === generator) return { ...search, generator };
  throw new InputError(
    '--resume',
    `cannot resume this search, because the seeds of programs, and of a plug-in with libraries, sockets or files, have changed their meaning; start a new search, or print its results with ${formatCommand('search')} --merge`,
  );
}

async function mergeCommand(
  files: readonly string[],
  isJson: boolean,
  shrinks: boolean,
  lcov: SingleOutputFile | undefined,
): Promise<number> {
  const example = `${CLI_NAME} search --merge 1.json 2.json`;
  const given = requirePositionals(files, 'search result file', example);
  const whole = mergeShards(new Map(given.map((file) => [file, readSearchFile(file)])));
  const { seeds } = whole.search;
  const bytes = readUnchangedScenario(whole.search);
  const { scenarioFor } = await parseSearchedFile({ ...whole.search, bytes });
  const scenario = scenarioFor(String(seeds.first));
  if (lcov !== undefined) requireMeasured(lcov, scenario, whole.found);
  lcov?.write(formatLcov(whole.found.code?.counts ?? []));
  if (!isJson) printTitle(scenario, formatSeedRange(seeds));
  // A generator that still serves other scenarios may have been replaced for this one.
  const isReplaced =
    makesSystemCalls(scenario) && whole.search.generator !== generatorVersionOf(scenario);
  const search = isReplaced ? { ...whole.search, generator: undefined } : whole.search;
  const signal = interceptNextSignal();
  const shrinking = shrinks ? { signal } : undefined;
  const seedsLeft = countOf(seeds) - whole.found.runs;
  const code = await printSearch({ ...whole, search, scenarioFor, shrinking, seedsLeft }, isJson);
  return signal.aborted ? (signal.reason as number) : code;
}

/** @throws InputError unless coverage can include all the seeds that have run */
function requireMeasured(
  { path }: SingleOutputFile,
  scenario: Scenario,
  { runs, code }: SearchResults,
): void {
  validateCoverage('--coverage', path, scenario);
  if ((code?.runs ?? 0) === runs) return;
  throw new InputError(
    '--coverage',
    'some of the saved seeds ran without it; start the search, or each shard, with --coverage',
  );
}

function printTitle(scenario: Scenario, seeds: string): void {
  printLine(escapeControlCharacters(`${scenario.name}: ${seeds}; ${describeSubject(scenario)}`));
}

interface SearchRunOptions {
  readonly jobs: number;
  readonly isJson: boolean;
  readonly shrinks: boolean;
  readonly failFast: boolean;
  readonly maxMs: number;
  /** The result file. */
  readonly kept: SingleOutputFile | undefined;
  /** The file of `--coverage`. */
  readonly lcov: SingleOutputFile | undefined;
  /** The directory in which each failure gets a subdirectory with its shrunk scenario. */
  readonly directory: string | undefined;
}

async function searchSeeds(
  begun: SavedSearch,
  { jobs, isJson, kept, lcov, directory, shrinks, failFast, maxMs }: SearchRunOptions,
): Promise<number> {
  const { search, part } = begun;
  const firstSeed = part.first + begun.found.runs;
  const measuresCode = lcov !== undefined || begun.found.code !== undefined;
  const searched = { ...search, bytes: readUnchangedScenario(search), firstSeed, measuresCode };
  const { scenarioFor, warnings } = await parseSearchedFile(searched);
  printWarnings(warnings);
  const scenario = scenarioFor(String(firstSeed));
  if (lcov !== undefined) requireMeasured(lcov, scenario, begun.found);
  const saved =
    kept === undefined ? search : withGenerator(begun, withCodeDigest(search, scenario), scenario);
  const shard = countOf(part) === countOf(search.seeds) ? '' : ` of ${countOf(search.seeds)}`;
  if (!isJson) printTitle(scenario, formatSeedRange(part) + shard);
  const left = countOf(part) - begun.found.runs;
  const threads = chooseThreadCount(left, Math.min(jobs, maxConcurrentRuns(scenario)));
  const signal = interceptNextSignal();
  const timeout = maxMs <= TIMER_MS_MAX ? AbortSignal.timeout(Math.ceil(maxMs)) : undefined;
  const stopAfter = ({ failure }: SeedResult) => {
    // Every further seed that hangs would take the full time limit.
    if (failure?.crash?.isHang === true) return 'Stopped after an infinite loop,';
    return failFast && failure !== undefined ? 'Stopped at the first failure,' : undefined;
  };
  // The first seed of a server with libraries would be abandoned, and then run again in a worker.
  const isSlow =
    threads > 1 &&
    pluginsIn(scenario.cluster).some(
      ({ makesSystemCalls, libraryBytes }) => makesSystemCalls && libraryBytes > 0,
    );
  const triesFirst = failFast && left > 0 && hasPlugins(scenario.cluster) && !isSlow && !timeout;
  const signals = timeout ? [signal, timeout] : [signal];
  const batch = { left, threads, signals, triesFirst, stopAfter };
  const findings = await collectFindings(searched, begun.found, batch);
  const found = findings.resumable ?? findings.found;
  kept?.write(`${formatJson(searchFile({ search: saved, part, found }))}\n`);
  lcov?.write(formatLcov(found.code?.counts ?? []));
  const seedsLeft = countOf(part) - found.runs;
  const isOutOfTime = seedsLeft > 0 && findings.cause === undefined && !signal.aborted;
  const unfinishedSeed = isOutOfTime ? part.first + found.runs : undefined;
  const cause = isOutOfTime
    ? `Seed ${unfinishedSeed!} did not finish. Stopped at the time limit,`
    : (findings.cause ?? 'Interrupted');
  const next = seedsLeft > 0 ? `${cause} ${formatResumeHint(begun, found, kept)}` : undefined;
  const shrinking = shrinks ? { directory, signal } : undefined;
  const report = { ...findings, search, missing: [], scenarioFor, shrinking, unfinishedSeed };
  const code = await printSearch({ ...report, seedsLeft }, isJson, next);
  return signal.aborted ? (signal.reason as number) : code;
}

interface Batch {
  readonly left: number;
  readonly threads: number;
  readonly signals: readonly AbortSignal[];
  readonly triesFirst: boolean;
  /** Returns the reason to stop after a seed, if there is one. */
  readonly stopAfter: (result: SeedResult) => string | undefined;
}

interface Findings extends Pick<PrintableSearch, 'found' | 'firstFailed'> {
  /** The reason that `stopAfter` gave. */
  readonly cause?: string;
  /** The results before the first unfinished seed, if `found` has a later one too. */
  readonly resumable?: SearchResults;
}

async function collectFindings(
  searched: Search & SearchJobData,
  before: SearchResults,
  { left, threads, signals, triesFirst, stopAfter }: Batch,
): Promise<Findings> {
  const finding = new ResultAccumulator(before);
  const progress = new Progress(left, 'runs', true);
  let done = 0;
  let firstFailed: PrintableSearch['firstFailed'];
  try {
    for await (const [task, answer] of runTasks(
      searchJob,
      searched,
      left,
      threads,
      signals,
      triesFirst,
    )) {
      const seed = searched.firstSeed + task;
      if ('problem' in answer) {
        const where = answer.faults ? describeStop(searched, seed, answer.faults) : [];
        throw new InputErrors([...answer.problem.split('\n'), ...where]);
      }
      if (task > done) {
        if (answer.failure === undefined) continue;
        // A seed that never ends must not hide this failure, although a saved search has no gaps.
        const resumable = structuredClone(finding.results());
        finding.add(seed, answer);
        return { found: finding.results(), resumable, firstFailed };
      }
      finding.add(seed, answer);
      firstFailed ??= answer.failedRun && { seed, scenario: answer.failedRun };
      const cause = stopAfter(answer);
      if (cause !== undefined) return { found: finding.results(), cause, firstFailed };
      await progress.update(++done);
    }
  } finally {
    progress.stop();
  }
  return { found: finding.results(), firstFailed };
}

function describeStop(search: Search, seed: number, faults: readonly string[]): string[] {
  const when = faults.length > 0 ? 'after these faults:' : 'before any fault step.';
  const replay = formatSearchCommand(search, { first: seed, last: seed });
  return [`The search stopped at seed ${seed}, ${when}`, ...faults, `Replay: ${replay}`];
}

function formatResumeHint(
  { search, part }: SavedSearch,
  found: SearchResults,
  kept: SingleOutputFile | undefined,
): string {
  const first = part.first + found.runs;
  const next =
    kept === undefined
      ? formatSearchCommand(search, { first, last: part.last })
      : `${formatCommand('search')} ${formatFlag('resume', kept.path)}`;
  return `with ${countOf(part) - found.runs} seeds left. To resume: ${next}`;
}
