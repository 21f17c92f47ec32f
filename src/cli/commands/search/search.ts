/** `search`: its flags, and the search that they create or resume. */

import type { ArgumentsCamelCase, Argv } from 'yargs';
import { InputError, quoteInput } from '../../../common/input-error';
import { NO_RESULTS } from '../../../search/results/results';
import {
  faultFieldsOf,
  hasOtherGenerator,
  type SavedSearch,
  type SeedRange,
} from '../../../search/results/saved-search';
import { DEFAULT_SEEDS, parseMaxTime } from '../../../search/plan/options';
import { FAULT_KINDS_FLAG, parseFaultMode } from '../../flags/fault-flags';
import { command, requirePositionals, collectPositionals } from '../../flags/command';
import {
  isCourseFile,
  isModule,
  readLimited,
  readScenarioBytes,
} from '../../../inputs/load-scenario';
import { SingleOutputFile } from '../../files/single-output-file';
import { CLI_NAME } from '../../terminal/cli-name';
import { VERSION } from '../../../common/bundle';
import { formatCommand } from '../../files/scenario-file';
import { digestOfFile, readSearchFile, resolveSearchFile } from './search-file';
import { parseSeeds } from '../../flags/seeds';
import { JOBS_FLAG, parseJobs } from '../../flags/jobs-flag';
import { pluginPathsIn, withPluginFlags } from '../../flags/plugin-flags';
import { switchFlag, textFlag } from '../../flags/flag-types';
import { INCLUDE_SECRETS_FLAG } from '../../flags/secrets-flag';
import { FAULT_KINDS } from '../../../common/fault-kinds';
import { mergeCommand, searchSeeds } from './run-search';
import { COVERAGE_FORMAT } from '../../../outputs/output-formats';

export const search = command({
  name: 'search',
  words: '[files..]',
  describe: "Run a scenario or a plug-in's module with many seeds to find failures",
  flags: searchFlags,
  modes: {
    names: { start: 'a new search', resume: '--resume', merge: '--merge' },
    select: ({ merge, resume }) =>
      merge === true ? 'merge' : resume === undefined ? 'start' : 'resume',
    accepting: {
      files: 'all',
      'no-shrink': 'all',
      coverage: 'all',
      json: 'all',
      seeds: ['start'],
      shard: ['start'],
      faults: ['start'],
      'no-faults': ['start'],
      'fault-kinds': ['start'],
      beyond: ['start'],
      protocol: ['start'],
      store: ['start'],
      out: ['start'],
      jobs: ['start', 'resume'],
      'fail-fast': ['start', 'resume'],
      'max-time': ['start', 'resume'],
      'include-secrets': ['start', 'resume'],
      resume: ['resume'],
      merge: ['merge'],
    },
  },
  run: searchCommand,
});

const SEEDS = 1000;

function searchFlags(flags: Argv) {
  return withPluginFlags(flags)
    .positional('files', {
      type: 'string',
      array: true,
      describe:
        "YAML scenario file or plug-in's module to run, or result files to combine if --merge is given",
    } as const)
    .options({
      seeds: textFlag(
        `Seeds to run: a count such as 10000, or a range such as 1..10000 (default: ${SEEDS}, or ${DEFAULT_SEEDS} for a module)`,
      ),
      jobs: JOBS_FLAG,
      faults: {
        type: 'boolean',
        describe:
          'Inject random faults that the cluster should tolerate, even if the scenario has faults of its own (default: only if it has none)',
      } as const,
      'no-faults': {
        type: 'boolean',
        conflicts: ['faults', 'fault-kinds', 'beyond'],
        describe: 'Run the scenario as written, without generated faults',
      } as const,
      'fault-kinds': FAULT_KINDS_FLAG,
      beyond: {
        type: 'boolean',
        describe: "Like --faults, but also inject faults that exceed the cluster's fault tolerance",
      } as const,
      'fail-fast': {
        type: 'boolean',
        describe: 'Stop at the first seed that fails (default: only for a module)',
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
      'include-secrets': INCLUDE_SECRETS_FLAG,
      resume: textFlag('Resume an interrupted search from the file or directory written by --out'),
      merge: {
        type: 'boolean',
        describe: 'Combine the result files of several shards into one report',
      } as const,
      coverage: textFlag(
        'Write the lines and branches of the apps that the search ran to this file, in LCOV format',
      ),
      json: switchFlag('Print the results as one JSON document'),
    })
    .example('$0 search store.ts', 'Find the bugs in your own store or protocol')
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
      : new SingleOutputFile('--coverage', flags.coverage, COVERAGE_FORMAT, inputs);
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
  const { resume, out, json, includeSecrets } = flags;
  const shrinks = flags.noShrink !== true;
  const maxMs = parseMaxTime('--max-time', flags.maxTime);
  if (flags.merge === true) return mergeCommand(words, json, shrinks, lcov);
  const begun = resume === undefined ? createSearch(words, flags) : resumeSearch(words, resume);
  const path = resume ?? out;
  if (includeSecrets && path === undefined)
    throw new InputError('--include-secrets', 'this flag can be used only with --out or --resume');
  // Every failure is shrunk if the output is a directory.
  const directory = path?.endsWith('.json') === false ? path : undefined;
  const flag = resume === undefined ? '--out' : '--resume';
  if (directory !== undefined && shrinks) {
    const { requireShrinkDirectories } = await import('../shrink/shrink-directory.js');
    requireShrinkDirectories(directory, flag, [begun.search.file]);
  }
  return searchSeeds(begun, {
    jobs: parseJobs(flags.jobs),
    isJson: json,
    kept: path === undefined ? undefined : { flag, path: resolveSearchFile(path), includeSecrets },
    lcov,
    directory,
    shrinks,
    failFast: flags.failFast ?? isModule(begun.search.file),
    maxMs,
    choosesFaults:
      resume === undefined &&
      begun.search.faults === 'none' &&
      flags.faults === undefined &&
      flags.noFaults !== true,
  });
}

/** Creates a search with no completed runs. */
function createSearch(words: readonly string[], flags: ArgumentsCamelCase<Flags>): SavedSearch {
  const file = requireSearchedFile(words);
  const all = parseSeeds(flags.seeds ?? String(isModule(file) ? DEFAULT_SEEDS : SEEDS));
  const seeds = { first: Number(all[0]), last: Number(all.at(-1)) };
  const part = flags.shard === undefined ? seeds : selectShard(seeds, flags.shard);
  const digest = digestOfFile(file, readScenarioBytes(file));
  const search = {
    ringsim: VERSION,
    file,
    digest,
    ...pluginPathsIn(flags),
    ...faultFieldsOf(parseFaultMode(flags, [file])),
    seeds,
  } as const;
  return { search, part, found: NO_RESULTS };
}

function requireSearchedFile(words: readonly string[]): string {
  const example = `${CLI_NAME} search testcases/minority.yaml`;
  const [file = '', ...more] = requirePositionals(words, 'scenario', example);
  if (FAULT_KINDS.some((kind) => more[0]?.split(',').includes(kind)))
    throw new InputError(more[0]!, 'to select kinds of fault, use --fault-kinds');
  if (more.length > 0 && words.every(isModule))
    throw new InputError(
      more[0]!,
      'to run a store on your own protocol, pass that with --protocol',
    );
  if (more.length > 0)
    throw new InputError(more[0]!, 'the search command accepts only one scenario file');
  if (!isCourseFile(file)) return file;
  // Try to read the file first, so that a missing file is not reported as having the wrong
  // extension.
  readLimited(file, 0);
  throw new InputError(
    file,
    'the search command requires a .yaml scenario or a module; to run a .conf file with many seeds, use "grade --seeds"',
  );
}

/**
 * Returns the seeds that belong to one shard of a search.
 * @param shard for example `3/10`, the third of ten shards
 */
function selectShard({ first, last }: SeedRange, shard: string): SeedRange {
  const [, number, of] = /^([0-9]{1,6})\/([0-9]{1,6})$/.exec(shard) ?? [];
  const k = Number(number);
  const n = Number(of);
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
  if (saved.search.ringsim === VERSION) return saved;
  const { ringsim } = saved.search;
  throw new InputError(
    path,
    `cannot resume a search started by a different version of ringsim (${ringsim}); start a new search`,
  );
}
