/** Runs the seeds of `search` on worker threads, or merges its shards, and saves the results. */

import { pluralize } from '../../../common/pluralize';
import { InputError, InputErrors, escapeControlCharacters } from '../../../common/input-error';
import type { SearchResults } from '../../../search/results/outcomes';
import { defaultFaultMode } from '../../../search/plan/options';
import {
  countOf,
  faultFieldsOf,
  type Search,
  mergeShards,
  type SavedSearch,
  type SeedRange,
} from '../../../search/results/saved-search';
import { formatLcov, validateCoverage } from '../../../search/coverage/lcov';
import { describeSubject } from '../../../search/report/subject';
import { pluginsIn } from '../../../scenario/model/cluster-plugins';
import { hasPlugins } from '../../../scenario/model/under-test';
import type { Scenario } from '../../../scenario/model/scenario';
import { requirePositionals } from '../../flags/command';
import { interceptNextSignal } from '../../../os/exit-hooks';
import { maxConcurrentRuns } from '../../process/memory-check';
import type { SingleOutputFile } from '../../files/single-output-file';
import { CLI_NAME } from '../../terminal/cli-name';
import { formatCommand, formatFlag, printWarnings } from '../../files/scenario-file';
import { readSearchFile, readUnchangedScenario, withCodeDigest } from './search-file';
import { announceFailure, formatSeedRange, PRINTED_MAX } from './print-search';
import { type ResultFile, SearchSaver } from './search-saver';
import {
  parseSearchedFile,
  searchJob,
  type SearchJobData,
  type SeedResponse,
  type SentScenario,
} from './search-job';
import { printLine } from '../../terminal/terminal';
import { runTasks, chooseThreadCount } from '../../runs/worker-pool';
import { wait } from '../../../run/task';
import { type FinishedSeed, runSeeds, type SearchProgress } from '../../../search/seeds/seed-loop';
import { driveCommand } from '../../runs/drive-command';
import { formatSearchCommand, type Searched } from './search-commands';
import { shrinkAndPrint } from './shrink-and-print';

/** A timer of Node.js cannot wait longer. */
const TIMER_MS_MAX = 2 ** 31 - 1;

const STOPS = {
  hang: 'Stopped after an infinite loop,',
  failure: 'Stopped at the first failure,',
  nondeterminism: 'Stopped because the runs do not repeat,',
  signal: 'Interrupted',
};

interface SearchRunOptions {
  readonly jobs: number;
  readonly isJson: boolean;
  readonly shrinks: boolean;
  readonly failFast: boolean;
  readonly maxMs: number;
  /** Whether the scenario decides the search's faults, because no flag has. */
  readonly choosesFaults: boolean;
  readonly kept: ResultFile | undefined;
  /** The file of `--coverage`. */
  readonly lcov: SingleOutputFile | undefined;
  /** The directory in which each failure gets a subdirectory with its shrunk scenario. */
  readonly directory: string | undefined;
}

export async function searchSeeds(
  given: SavedSearch,
  {
    jobs,
    isJson,
    kept,
    lcov,
    directory,
    shrinks,
    failFast,
    maxMs,
    choosesFaults,
  }: SearchRunOptions,
): Promise<number> {
  const { part } = given;
  const firstSeed = part.first + given.found.runs;
  const bytes = readUnchangedScenario(given.search);
  const { scenarioFor, warnings } = await parseSearchedFile({ ...given.search, bytes });
  printWarnings(warnings);
  const scenario = scenarioFor(String(firstSeed));
  const search = {
    ...given.search,
    ...(choosesFaults && faultFieldsOf(defaultFaultMode(scenario))),
  };
  const begun = { ...given, search };
  const measuresCode = lcov !== undefined || begun.found.code !== undefined;
  const searched = { ...search, bytes, firstSeed, measuresCode };
  if (lcov !== undefined) requireMeasured(lcov, scenario, begun.found);
  const saver = kept && startSaving(kept, begun, scenario);
  const shard = countOf(part) === countOf(search.seeds) ? '' : ` of ${countOf(search.seeds)}`;
  if (!isJson) printTitle(scenario, formatSeedRange(part) + shard);
  const left = countOf(part) - begun.found.runs;
  const threads = chooseThreadCount(left, Math.min(jobs, maxConcurrentRuns(scenario)));
  const signal = interceptNextSignal();
  const timeout = maxMs <= TIMER_MS_MAX ? AbortSignal.timeout(Math.ceil(maxMs)) : undefined;
  // The first seed of a server with libraries would be abandoned, and then run again in a worker.
  const isSlow =
    threads > 1 &&
    pluginsIn(scenario.cluster).some(
      ({ makesSystemCalls, libraryBytes }) => makesSystemCalls && libraryBytes > 0,
    );
  const triesFirst = failFast && left > 0 && hasPlugins(scenario.cluster) && !isSlow && !timeout;
  const signals = timeout ? [signal, timeout] : [signal];
  const job = { ...searched, findsSecrets: saver !== undefined };
  const answers = runTasks(searchJob, job, left, threads, signals, triesFirst);
  const resultOf = () => wait(() => nextResult(answers, searched, scenarioFor, saver));
  const plan = { firstSeed, count: left, before: begun.found, failsFast: failFast, resultOf };
  const seeds = runSeeds({
    ...plan,
    onProgress: keepUp.bind(undefined, { search, scenarioFor }, saver),
  });
  const findings = await driveCommand(seeds).finally(() => answers.return(undefined));
  const found = findings.resumable ?? findings.found;
  saver?.save(found);
  lcov?.write(formatLcov(found.code?.counts ?? []));
  const seedsLeft = countOf(part) - found.runs;
  const isOutOfTime = seedsLeft > 0 && findings.stoppedBy === undefined && !signal.aborted;
  const unfinishedSeed = isOutOfTime ? part.first + found.runs : undefined;
  const cause = isOutOfTime
    ? `Seed ${unfinishedSeed!} did not finish. Stopped at the time limit,`
    : STOPS[findings.stoppedBy ?? 'signal'];
  const next =
    seedsLeft > 0
      ? `${cause} ${formatResumeHint({ search, scenarioFor }, part, found, kept)}`
      : undefined;
  const context = {
    search,
    missing: [],
    scenarioFor,
    directory: shrinks ? directory : undefined,
    unfinishedSeed,
    seedsLeft,
  };
  const includeSecrets = kept?.includeSecrets;
  return shrinkAndPrint(context, findings, { isJson, shrinks, signal, jobs, next, includeSecrets });
}

/** Saves at once, so that a bad path is reported before any seed runs. */
function startSaving(file: ResultFile, begun: SavedSearch, scenario: Scenario): SearchSaver {
  const search = withCodeDigest(begun.search, scenario);
  const saver = new SearchSaver(file, { search, part: begun.part });
  saver.save(begun.found);
  return saver;
}

/** Saves and prints what would be lost if the search were killed. */
function keepUp(
  searched: Searched,
  saver: SearchSaver | undefined,
  { results, newFailure }: SearchProgress,
): void {
  // Every seed could fail in a new way, so this has the same limit as the report.
  const isAnnounced = newFailure !== undefined && results().failures.length <= PRINTED_MAX;
  if (isAnnounced || saver?.isDue === true) saver?.save(results());
  if (isAnnounced) announceFailure(newFailure, searched);
}

/** Waits for the next answer of a worker. */
async function nextResult(
  answers: AsyncIterator<[task: number, SeedResponse], unknown>,
  searched: Search & SearchJobData,
  scenarioFor: Searched['scenarioFor'],
  saver: SearchSaver | undefined,
): Promise<FinishedSeed | undefined> {
  const next = await answers.next();
  if (next.done === true) return undefined;
  const [task, result] = next.value;
  const seed = searched.firstSeed + task;
  if ('problem' in result) {
    const where = result.faults
      ? describeStop({ search: searched, scenarioFor }, seed, result.faults)
      : [];
    throw new InputErrors([...result.problem.split('\n'), ...where]);
  }
  saver?.noteSecrets(result.secrets);
  const withCode = (sent: SentScenario) => {
    const { cluster, apps } = scenarioFor(String(seed));
    return { ...sent, cluster, ...(apps && { apps }) };
  };
  const { failedRun } = result;
  return { seed, result, failedRun: failedRun && (() => withCode(failedRun)) };
}

function describeStop(searched: Searched, seed: number, faults: readonly string[]): string[] {
  const when = faults.length > 0 ? 'after these faults:' : 'before any fault step.';
  const replay = formatSearchCommand(searched, { first: seed, last: seed });
  return [`The search stopped at seed ${seed}, ${when}`, ...faults, `Replay: ${replay}`];
}

function formatResumeHint(
  searched: Searched,
  part: SeedRange,
  found: SearchResults,
  kept: ResultFile | undefined,
): string {
  const first = part.first + found.runs;
  const next =
    kept === undefined
      ? formatSearchCommand(searched, { first, last: part.last })
      : `${formatCommand('search')} ${formatFlag('resume', kept.path)}`;
  return `with ${pluralize(countOf(part) - found.runs, 'seed')} left. To resume: ${next}`;
}

export async function mergeCommand(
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
  const { search, found, missing } = whole;
  const context = { search, missing, scenarioFor, seedsLeft: countOf(seeds) - found.runs };
  return shrinkAndPrint(context, { found }, { isJson, shrinks, signal: interceptNextSignal() });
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
