/** `run`: runs scenarios, writes the files that the flags request and prints a summary. */

import type { Argv } from 'yargs';
import { MAX_LOG } from '../../../history/event-log';
import { EVENT_LEVELS, type EventLevel } from '../../../history/history';
import { InputError } from '../../../common/input-error';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { tuneForRun } from '../../process/tune-engine';
import { isHeapFull } from '../../../watchdog/heap-limit';
import { describeFullHeap, requireMemory } from '../../process/memory-check';
import { analyzeRun, driveCommand } from '../../runs/drive-command';
import { command, requireScenarioFiles, withScenarioFlags } from '../../flags/command';
import { RunEvaluator } from '../../../run/run-evaluator';
import { type ReportFlags, runAndReport } from './run-and-report';
import { type SaveOptions, RunSaver } from './run-saver';
import { readScenarios } from '../../files/scenario-file';
import { DEFAULT_SEED } from '../../../inputs/default-seed';
import { interceptNextSignal, stopIntercepting } from '../../../os/exit-hooks';
import { unlessAborted } from '../../../run/async/turns';
import { muted, type Task } from '../../../run/task';
import { parseSeed, parseSeeds } from '../../flags/seeds';
import { pluginPathsIn, withPluginFlags } from '../../flags/plugin-flags';
import type { Plugins } from '../../../scenario/builder/plugins';
import { hasPlugins } from '../../../scenario/model/under-test';
import { parseFaultMode, withFaultFlags } from '../../flags/fault-flags';
import { warn } from '../../terminal/terminal';
import { withGeneratedFaults } from '../../runs/with-generated-faults';
import type { FaultMode } from '../../../search/plan/options';
import { switchFlag, textFlag } from '../../flags/flag-types';
import { INCLUDE_SECRETS_FLAG } from '../../flags/secrets-flag';

export const run = command({
  name: 'run',
  words: '[files..]',
  describe: 'Run scenarios and check their expectations',
  flags: runFlags,
  modes: {
    names: { one: 'a single run', several: 'several scenarios', seeds: '--seeds' },
    select: (flags) => {
      if (flags.seeds !== undefined) return 'seeds';
      return requireScenarioFiles(flags, 'run').length > 1 ? 'several' : 'one';
    },
    accepting: {
      files: 'all',
      part: 'all',
      protocol: 'all',
      store: 'all',
      json: 'all',
      quiet: 'all',
      'no-logs': 'all',
      seeds: ['seeds'],
      events: ['one'],
      'operations-csv': ['one'],
      page: ['one'],
      seed: ['one', 'several'],
      faults: ['one', 'several'],
      'fault-kinds': ['one', 'several'],
      beyond: ['one', 'several'],
      out: ['one', 'several'],
      save: ['one', 'several'],
      'include-secrets': ['one', 'several'],
      level: ['one', 'several'],
      'max-log': ['one', 'several'],
    },
  },
  run: async (flags) =>
    runCommand({
      files: requireScenarioFiles(flags, 'run'),
      seed: flags.seed === undefined ? undefined : parseSeed(flags.seed),
      seeds: flags.seeds === undefined ? undefined : parseSeeds(flags.seeds),
      part: flags.part,
      out: flags.save ?? flags.out,
      noLogs: flags.noLogs,
      quiet: flags.quiet,
      json: flags.json,
      faults: parseFaultMode(flags, requireScenarioFiles(flags, 'run')),
      paths: pluginPathsIn(flags),
      plugins: await (await import('../../files/plugin-modules.js')).loadPlugins(flags),
      saveOptions: parseSaveOptions(flags),
    }),
});

function runFlags(flags: Argv) {
  return withFaultFlags(withPluginFlags(withScenarioFlags(flags)))
    .options({
      seed: textFlag(
        `Random seed (any string); the same seed reproduces the same run (default: the scenario's seed, or ${DEFAULT_SEED})`,
      ),
      seeds: textFlag(
        'Run every seed in a range, such as 1..200, and print totals; no logs are written',
      ),
      out: textFlag('Directory for the log files (default for a .conf file: the current one)'),
      save: textFlag(
        'Save the run in this directory, for use with replay, explain, diff, shrink and view',
        { conflicts: 'out' },
      ),
      'no-logs': {
        type: 'boolean',
        conflicts: ['out', 'save'],
        describe: 'Do not write the log files of a .conf file',
      } as const,
      events: textFlag('Write the events to this file, one JSON object per line'),
      'operations-csv': textFlag('Write one row for each operation to this CSV file'),
      level: {
        choices: LEVELS,
        requiresArg: true,
        describe: 'Level of detail for --events and --save (default: outcomes)',
      } as const,
      'max-log': textFlag(
        `Maximum number of events written by --events or --save (default: ${MAX_LOG})`,
      ),
      page: textFlag('Write an interactive viewer of the run to this HTML file'),
      'include-secrets': INCLUDE_SECRETS_FLAG,
      quiet: switchFlag('Print only the verdict'),
    })
    .example('$0 testcases/create.conf', 'Run a scenario')
    .example('$0 run testcases/read.conf --seed 7', 'Run a scenario with a specific random seed')
    .example('$0 testcases/*.conf --seeds 1..200', 'Run several scenarios with 200 seeds each')
    .example('$0 testcases/read.conf --save saved', 'Save the run, to explain or replay it later');
}

interface SaveFlags {
  readonly events?: string | undefined;
  readonly save?: string | undefined;
  readonly page?: string | undefined;
  readonly operationsCsv?: string | undefined;
  readonly level?: EventLevel | undefined;
  readonly maxLog?: string | undefined;
  readonly includeSecrets: boolean;
}

function parseSaveOptions(flags: SaveFlags): SaveOptions {
  const { events, save, page, operationsCsv, level, maxLog, includeSecrets } = flags;
  if (includeSecrets && (page ?? save) === undefined)
    throw new InputError(
      '--include-secrets',
      'this flag can be used only with --page FILE or --save DIR',
    );
  if (events === undefined && save === undefined && (level ?? maxLog) !== undefined) {
    throw new InputError(
      '--level and --max-log',
      'this flag can be used only with --events FILE or --save DIR',
    );
  }
  const limit =
    maxLog === undefined ? MAX_LOG : parseIntegerFlag('--max-log', maxLog, 0, 999_999_999);
  return {
    events,
    save,
    page,
    operationsCsv,
    level: level ?? 'outcomes',
    maxLog: limit,
    includeSecrets,
  };
}

export interface RunFlags extends ReportFlags {
  readonly seeds: readonly string[] | undefined;
  readonly faults: FaultMode;
  readonly plugins: Plugins;
  readonly saveOptions: SaveOptions;
}

const LEVELS = Object.keys(EVENT_LEVELS) as EventLevel[];

async function runCommand(flags: RunFlags): Promise<number> {
  const scenarios = readScenarios(flags.files, flags.part, flags.plugins);
  if (flags.seeds !== undefined) {
    const { sweep } = await import('./sweep.js');
    return sweep(scenarios, flags.seeds, flags);
  }
  let isWarned = false;
  let signal: AbortSignal | undefined;
  // The verdict is known by then, so a signal only omits its explanation.
  const explain = async <T>(task: Task<T>) => {
    if (signal?.aborted === true) return undefined;
    signal = interceptNextSignal();
    return unlessAborted([signal], () => driveCommand(task)).finally(stopIntercepting);
  };
  return runAndReport(scenarios, flags, {
    signalCode: () => signal?.reason as number | undefined,
    prepare: async (seeded) => {
      requireMemory(seeded.scenario, { isMeasured: flags.json || !flags.quiet });
      tuneForRun(seeded.scenario);
      if (flags.faults === 'none') return seeded;
      const generated = await withGeneratedFaults(seeded, flags.faults, flags.quiet);
      // A run that throws evaluates no checks.
      if (generated.crashTick !== undefined) return generated;
      const { withOmittedChecks } = await import('../../../search/generate/checks.js');
      const { expect = [], expectFailure = [] } =
        withOmittedChecks(seeded.scenario, generated.scenario) ?? {};
      for (const { check } of [...expect, ...expectFailure])
        warn(`warning: this run omits or relaxes ${check}; use search to check it`);
      return generated;
    },
    createSaver: (seeded, files) => new RunSaver(seeded, flags.saveOptions, files, flags.files),
    createEvaluator: (scenario, onEntry) => new RunEvaluator(scenario, onEntry),
    tell: async (seeded, check = 'crash', linesTaken = 0) => {
      if (!hasPlugins(seeded.scenario.cluster)) return [];
      const { hasStory } = await import('../../../explain/story/story.js');
      if (!hasStory(seeded.scenario, check)) return [];
      const { findCause } = await import('../../../search/report/cause.js');
      return (await explain(findCause(seeded, { check, linesTaken }))) ?? [];
    },
    drive: (task, bar) => driveCommand(task, { bar }),
    watch: (application) => {
      if (isWarned || !isHeapFull()) return;
      isWarned = true;
      warn(`warning: ${describeFullHeap(application.scenario, application.now)}`);
    },
    describeMistakes: async (seeded, tests) => {
      const { describeMistakes } = await import('../../../explain/course/describe-mistakes.js');
      return (
        (await explain(muted(analyzeRun(seeded, describeMistakes(seeded.scenario, tests))))) ?? []
      );
    },
  });
}
