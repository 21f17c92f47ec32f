/** `explain`: shows the causes of an event or of a check's result. */

import { join, parse } from 'node:path';
import type { Argv } from 'yargs';
import { seededReplay } from '../../../history/replay-scenario';
import { formatTitle } from '../../../analysis/summary/run-summary';
import { InputError } from '../../../common/input-error';
import { muted } from '../../../run/task';
import {
  command,
  requirePositionals,
  collectPositionals,
  NO_LOGS_FLAG,
  PART_FLAG,
} from '../../flags/command';
import { withProgress } from '../../runs/drive-command';
import { CLI_NAME } from '../../terminal/cli-name';
import { VERSION } from '../../../common/bundle';
import { isReproducible, explainSavedCheck, describeSavedEvent } from './explain-saved';
import { SingleOutputFile } from '../../files/single-output-file';
import { isSavedRunPath, type SavedRunFile, readSavedRunFile } from '../../files/saved-run-file';
import { EVENTS_FILE } from '../../../history/saved-run';
import {
  formatCommand,
  formatFlag,
  formatPartFlag,
  formatPluginFlags,
} from '../../files/scenario-file';
import { DEFAULT_SEED } from '../../../inputs/default-seed';
import { withPluginFlags } from '../../flags/plugin-flags';
import { loadPlugins } from '../../files/plugin-modules';
import type { SeededScenario } from '../../../scenario/model/seeding';
import { formatFaultFlag, parseFaultMode, withFaultFlags } from '../../flags/fault-flags';
import { failedRunOf, searchOfFile, searchOfSaved } from '../../runs/user-search';
import { areRecordings, rejectOtherDirectories } from '../recordings/arguments';
import { MOMENT_FORMS } from '../recordings/moments';
import { explainRecordings } from './explain-recordings';
import { printReport, writeDiagram } from './print-report';
import { ONLY_STEPS_FLAG, withOnlySteps } from '../../runs/only-steps';
import type { ExplainRequest } from './request';
import { parseEventId, type Report, reportCheck, reportEvent, reportFirstProblem } from './reports';
import { switchFlag, textFlag } from '../../flags/flag-types';
import { SVG_FORMAT } from '../../../outputs/output-formats';
import { outputMode } from '../../../outputs/secrets/run-secrets';

export const explain = command({
  name: 'explain',
  words: '[runs..]',
  describe: 'Explain an event, a failed check or a recorded reply',
  flags: (flags: Argv) =>
    withFaultFlags(withPluginFlags(flags))
      .positional('runs', {
        type: 'string',
        array: true,
        describe: 'Directory written by "run --save", a scenario file, or recordings',
      } as const)
      .options({
        event: textFlag('ID of the event to explain', { conflicts: 'check' }),
        check: textFlag('Name of the check or course test to explain (default: the first failure)'),
        key: textFlag(
          'For recordings, explain the last reply for this key, or the one nearest to --at',
          { conflicts: ['event', 'check'] },
        ),
        at: textFlag(`For recordings, explain the reply nearest to ${MOMENT_FORMS}`, {
          conflicts: ['event', 'check'],
        }),
        seed: textFlag(
          `Random seed to use when running a scenario file (default: the scenario's seed, or ${DEFAULT_SEED})`,
        ),
        part: PART_FLAG,
        'no-logs': NO_LOGS_FLAG,
        svg: textFlag('Also write a diagram of the explanation to this SVG file'),
        'no-reruns': switchFlag('Do not rerun the seed to find the faults that a failure needs'),
        'only-steps': ONLY_STEPS_FLAG,
        full: switchFlag('Print all the evidence, and not only what fits on one screen'),
        json: switchFlag('Print the explanation as one JSON document'),
      })
      .example('$0 explain saved --event 4396', 'Explain an event of a saved run')
      .example('$0 explain recordings --key cart', 'Follow a reply through a real cluster')
      .example(
        '$0 explain testcases/read.conf --check viewsAgree',
        'Run a scenario and explain the result of a check',
      ),
  modes: {
    names: { scenario: 'a scenario file', saved: 'a saved run', recordings: 'recordings' },
    select: ({ runs, _: rest, key, at }) => {
      const given = collectPositionals(runs, rest, 'explain');
      if (areRecordings(given, { key, at })) return 'recordings';
      return given.some(isSavedRunPath) ? 'saved' : 'scenario';
    },
    accepting: {
      runs: 'all',
      event: 'all',
      check: 'all',
      svg: 'all',
      'no-reruns': 'all',
      full: 'all',
      json: 'all',
      seed: ['scenario'],
      part: ['scenario'],
      'no-logs': ['scenario'],
      faults: ['scenario'],
      'fault-kinds': ['scenario'],
      beyond: ['scenario'],
      protocol: ['scenario', 'saved'],
      store: ['scenario', 'saved'],
      'only-steps': ['scenario', 'saved'],
      key: ['recordings'],
      at: ['recordings'],
    },
  },
  run: async (
    {
      runs,
      _: rest,
      event,
      check,
      key,
      at,
      seed,
      part,
      svg,
      json: isJson,
      full: isFull,
      noReruns,
      onlySteps,
      ...paths
    },
    mode,
  ) => {
    const given = collectPositionals(runs, rest, 'explain');
    if (mode === 'recordings') {
      await explainRecordings(given, { event, check, key, at }, { svg, isJson, isFull });
      return 0;
    }
    rejectOtherDirectories(given);
    const example = `${CLI_NAME} explain saved --event ID`;
    const [file, ...more] = requirePositionals(given, 'run', example);
    if (more.length > 0) throw new InputError(CLI_NAME, 'the explain command accepts only one run');
    const plugins = await loadPlugins(paths);
    const faults = parseFaultMode(paths, [file!]);
    const flags = (seed === undefined ? '' : ` ${formatFlag('seed', seed)}`) + formatPartFlag(part);
    const commandFor = (name: string) =>
      formatCommand(name, file!) + flags + formatFaultFlag(faults) + formatPluginFlags(paths);
    const kept = mode === 'saved' ? readSavedRunFile(file!, plugins) : undefined;
    const styleOf = (seeded: SeededScenario) => ({
      scenario: seeded.scenario,
      isJson,
      isFull,
      run: describeFile(file!, seeded),
      again: commandFor('explain'),
      shrink: commandFor('shrink'),
    });
    if (kept !== undefined && !(await isReproducible(kept.saved))) {
      if ((svg ?? onlySteps) !== undefined) {
        throw new InputError(
          svg === undefined ? '--only-steps' : '--svg',
          'this flag cannot be used, because this version of ringsim cannot reproduce the saved run',
        );
      }
      printReport(reportSavedEvents(kept, event, check), styleOf(seededReplay(kept.saved)));
      return 0;
    }
    const written = kept
      ? searchOfSaved(kept.saved)
      : searchOfFile(file!, seed, faults, plugins, part);
    // The notes of the fault generator would not fit on the screen.
    const whole = await failedRunOf(written, !isFull && !isJson);
    const { seeded, only } = await withOnlySteps(whole, onlySteps);
    const inputs = kept === undefined ? [file!] : [kept.file, join(kept.directory, EVENTS_FILE)];
    const picture =
      svg === undefined
        ? undefined
        : new SingleOutputFile('--svg', svg, SVG_FORMAT, inputs, outputMode(false, inputs));
    let passes = 0;
    const request: ExplainRequest = {
      scenario: seeded.scenario,
      // Every pass repeats the console output of the first.
      source: (onCrash) => (pass) => {
        const task = withProgress(seeded, onCrash)(pass);
        return passes++ === 0 ? task : muted(task);
      },
      reruns: !noReruns,
      search: written,
      only,
      picture: picture && { file: picture, about: describeRun(seeded) },
    };
    try {
      const report = await (event !== undefined
        ? reportEvent(request, parseEventId(event))
        : check !== undefined
          ? reportCheck(request, check)
          : reportFirstProblem(request));
      if (report === undefined)
        throw new InputError(
          CLI_NAME,
          `nothing failed in this run, so the explain command requires --event or --check, for example: ${example}`,
        );
      printReport(report, { ...styleOf(seeded), only }, await writeDiagram(request, report));
      return report.exitCode ?? 0;
    } finally {
      picture?.discard();
    }
  },
});

/** Explains a saved run that this version cannot reproduce, using only its saved events. */
function reportSavedEvents(
  kept: SavedRunFile,
  event: string | undefined,
  check: string | undefined,
): Report {
  const notice = `This run was saved by ringsim ${kept.saved.ringsim} and cannot be reproduced by version ${VERSION}, so the explanation uses only the saved events.`;
  if (event !== undefined) {
    const id = parseEventId(event);
    const explanation = [{ lines: describeSavedEvent(kept, id) }];
    const parts = [{ explanation, result: `Explained event ${id}` }];
    return { what: `event ${id}`, flag: ` --event ${id}`, event: id, opening: [notice], parts };
  }
  if (check === undefined)
    throw new InputError(CLI_NAME, 'the explain command requires --event or --check');
  const flag = ` ${formatFlag('check', check)}`;
  return { what: check, flag, opening: [notice], parts: [explainSavedCheck(kept, check)] };
}

/** Omits the scenario's name if it is only that of the file. */
function describeFile(file: string, seeded: SeededScenario): string {
  const { name } = seeded.scenario;
  const title = describeRun(seeded);
  return parse(file).name === name ? file + title.slice(name.length) : `${file}: ${title}`;
}

function describeRun({ scenario, seed }: SeededScenario): string {
  return `${formatTitle(scenario)}, seed ${seed}`;
}
