/** `replay`: reruns a saved run or a recorded node, and reports whether it is identical. */

import { join } from 'node:path';
import type { Argv } from 'yargs';
import { timedPlanOf } from '../../explain/format/times';
import type { RunRecord } from '../../history/run';
import type { ExpectationResult, Verdict } from '../../history/verdict';
import { RunChecks } from '../../analysis/checks/run-checks';
import { canonicalJson } from '../../history/canonical-json';
import { findCheckpointDivergence } from '../../history/checkpoints';
import { readEventLine, readHeader } from '../../history/event-log';
import { type EventLogEnd, EventLogComparer } from '../../history/event-log-comparer';
import { seededReplay } from '../../history/replay-scenario';
import { EVENTS_FILE, differingSteps, detectEdits, type SavedRun } from '../../history/saved-run';
import { describeEventWithTime } from '../../explain/format/describe-event';
import type { EventLevel } from '../../history/history';
import { formatTitle } from '../../analysis/summary/run-summary';
import { formatTime } from '../../common/time-format';
import { InputError, escapeControlCharacters } from '../../common/input-error';
import type { FingerprintCheckpoint } from '../../host/base/fingerprint';
import { command, requirePositionals, collectPositionals } from '../flags/command';
import { driveRun } from '../runs/drive-command';
import { CLI_NAME } from '../terminal/cli-name';
import { VERSION } from '../../common/bundle';
import {
  explainDivergence,
  type SavedRunFile,
  FileLineReader,
  readSavedRunFile,
} from '../files/saved-run-file';
import { formatCommand, formatPluginFlags } from '../files/scenario-file';
import { loadColors, printLine } from '../terminal/terminal';
import { formatCheckResult } from '../terminal/verdict-line';
import { withPluginFlags } from '../flags/plugin-flags';
import { loadPlugins } from '../files/plugin-modules';
import type { PluginPaths } from '../../scenario/builder/plugins';
import { parseIntegerFlag } from '../flags/integer-flag';
import { areRecordings, rejectOtherDirectories } from './recordings/arguments';
import { replayRecordings } from './recordings/replay-recordings';
import { replayUntil } from './recordings/replay-until';
import { pluralize } from '../../common/pluralize';
import { textFlag } from '../flags/flag-types';

const NOT_DETERMINISTIC = 4;
const EVENT_ID_MAX = 1e12;
/** Maximum number of edited faults, or of changed check results, that the output lists. */
const NAMED_MAX = 5;

export const replay = command({
  name: 'replay',
  words: '[runs..]',
  describe: 'Replay a saved run or a recording and compare the results',
  flags: (flags: Argv) =>
    withPluginFlags(flags)
      .positional('runs', {
        type: 'string',
        array: true,
        describe:
          'Directory written by "run --save" or its run.json, or recordings written by --record',
      } as const)
      .options({
        until: textFlag(
          'ID of an event in the recordings at which to print the state of its node, and to pause under "node --inspect"',
        ),
      })
      .example('$0 replay recordings', 'Run recorded nodes again and compare every output')
      .example('$0 replay saved', 'Replay a saved run, and exit with code 4 if the result differs')
      .example(
        '$0 replay saved/run.json',
        'Replay an edited run.json and list the checks whose results changed',
      ),
  modes: {
    names: { saved: 'a saved run', recordings: 'recordings' },
    select: ({ runs, _: rest, until }) =>
      areRecordings(collectPositionals(runs, rest, 'replay'), { until }) ? 'recordings' : 'saved',
    accepting: {
      runs: 'all',
      protocol: ['saved'],
      store: ['saved'],
      until: ['recordings'],
    },
  },
  run: async ({ runs, _: rest, until, ...paths }, mode) => {
    const given = collectPositionals(runs, rest, 'replay');
    if (mode === 'recordings') {
      const isSame =
        until === undefined
          ? await replayRecordings(given)
          : await replayUntil(given, parseIntegerFlag('--until', until, 1, EVENT_ID_MAX));
      return isSame ? 0 : NOT_DETERMINISTIC;
    }
    rejectOtherDirectories(given);
    const [kept, ...more] = requirePositionals(given, 'run', `${CLI_NAME} replay saved`);
    if (more.length > 0)
      throw new InputError(CLI_NAME, 'the replay command takes only one saved run');
    return replayCommand(readSavedRunFile(kept!, await loadPlugins(paths)), paths);
  },
});

/** Replays a saved run, prints how it compares with the original, and returns the exit code. */
async function replayCommand(kept: SavedRunFile, paths: PluginPaths): Promise<number> {
  const { saved, directory } = kept;
  const { scenario, seed } = saved;
  printLine(
    escapeControlCharacters(`Replaying ${kept.file}: ${formatTitle(scenario)}, seed ${seed}`),
  );
  const color = await loadColors();
  const checks = new RunChecks(scenario);
  const run = await driveRun(seededReplay(saved), checks.sinks);
  const again = formatCommand('replay', directory) + formatPluginFlags(paths);
  if (run.fingerprint === saved.fingerprint) {
    printLine(`${run.counts.events} events, fingerprint ${run.fingerprint}`);
    printLine(`${color.green('The replay is identical to the saved run.')} Rerun: ${again}`);
    return 0;
  }
  const edits = detectEdits(saved);
  const isEdited = edits.world || edits.plan;
  if (isEdited || kept.hasChangedProgram) {
    if (isEdited) await printEdits(saved, edits);
    printChangedVerdicts(saved, checks.finish(run));
    printLine(
      `${isEdited ? 'The saved run was edited, so its' : 'A program was edited, so the'} fingerprint changed from ${saved.fingerprint} to ${run.fingerprint}. Rerun: ${again}`,
    );
    return 0;
  }
  await printDifference(kept, run);
  if (kept.hasChangedPlugin) printChangedVerdicts(saved, checks.finish(run));
  printLine(`${color.red(explainDivergence(kept))} Rerun: ${again}`);
  return NOT_DETERMINISTIC;
}

async function printEdits(saved: SavedRun, edits: ReturnType<typeof detectEdits>): Promise<void> {
  if (edits.world) {
    printLine('The seed or the scenario was edited after the run was saved.');
    return;
  }
  // Only the fault schedule was edited. Rerun the scenario with the same seed to get the original
  // schedule for comparison.
  const original = await driveRun(saved, []);
  const steps = differingSteps(original.plan, saved.plan);
  const named = steps.slice(0, NAMED_MAX).join('; ');
  const more = steps.length > NAMED_MAX ? `; and ${steps.length - NAMED_MAX} more` : '';
  printLine(
    escapeControlCharacters(
      `The fault plan was edited in ${pluralize(steps.length, 'step')}: ${named}${more}.`,
    ),
  );
}

interface CheckResults {
  readonly verdicts: readonly Verdict[];
  readonly expected: readonly ExpectationResult[];
}

/**
 * Builds a map of check results, so that two runs can be compared. A check that the scenario lists
 * is keyed by its name and parameters; a default check is keyed by its name alone.
 */
function indexVerdicts({ verdicts, expected }: CheckResults): Map<string, Verdict> {
  const named = new Set(expected.map(({ verdict }) => verdict.check));
  const common = verdicts.filter(({ check }) => !named.has(check));
  return new Map([
    ...common.map((verdict) => [verdict.check, verdict] as const),
    ...expected.map(({ expectation, verdict }) => [canonicalJson(expectation), verdict] as const),
  ]);
}

function printChangedVerdicts(before: SavedRun, now: CheckResults): void {
  const old = indexVerdicts(before);
  const changed = [...indexVerdicts(now)].flatMap(([asked, verdict]) => {
    const was = old.get(asked);
    if (was === undefined || was.verdict === verdict.verdict) return [];
    const label = (each: Verdict) => formatCheckResult(each, before.scenario);
    return [`${verdict.check}: ${label(verdict)} (previously ${label(was)}): ${verdict.reason}`];
  });
  for (const line of changed.slice(0, NAMED_MAX)) printLine(escapeControlCharacters(line));
  if (changed.length === 0) printLine('No check results changed.');
}

async function printDifference({ saved, directory }: SavedRunFile, run: RunRecord): Promise<void> {
  if (saved.ringsim !== VERSION) {
    printLine(
      escapeControlCharacters(
        `The run was saved by ringsim ${saved.ringsim}; this is ringsim ${VERSION}.`,
      ),
    );
  }
  printLine(describeDivergence(saved, run));
  for (const line of await describeFirstDifference(join(directory, EVENTS_FILE), saved)) {
    printLine(escapeControlCharacters(line));
  }
}

function describeDivergence({ checkPoints, scenario }: SavedRun, run: RunRecord): string {
  const { same, differs } = findCheckpointDivergence(checkPoints, run.checkPoints);
  const formatCheckpoint = ({ events, time }: FingerprintCheckpoint) =>
    `event ${events} (${formatTime(time, scenario.tickMicros)})`;
  const last = same === undefined ? 'none' : formatCheckpoint(same);
  return differs === undefined
    ? `All checkpoints match, but the runs diverge after the last checkpoint (${last}).`
    : `First differing checkpoint: ${formatCheckpoint(differs)}. Last matching checkpoint: ${last}.`;
}

/** Uses the saved events to describe the first difference between the saved run and the replay. */
async function describeFirstDifference(file: string, saved: SavedRun): Promise<string[]> {
  try {
    const { level, difference, end } = await compareWithSavedEvents(file, saved);
    if (difference === undefined) return [explainNoDifference(end, level, saved)];
    return [
      `First differing event (detail level: ${level}):`,
      `  before: ${formatEventLine(difference.before, saved)}`,
      `  now:    ${formatEventLine(difference.now, saved)}`,
    ];
  } catch (error) {
    // The fingerprints already prove that the runs differ, so an unreadable events file is not
    // fatal.
    if (!(error instanceof InputError)) throw error;
    return [`Cannot find the first event that differs: ${error.message}`];
  }
}

function explainNoDifference(
  end: EventLogEnd | undefined,
  level: EventLevel,
  saved: SavedRun,
): string {
  if (typeof end === 'object') {
    return `${EVENTS_FILE} is damaged (${end.damage}). All events before the damage match the replay.`;
  }
  if (end === 'cut off')
    return `${EVENTS_FILE} is truncated. The events that it contains match the replay.`;
  const none = `All events in ${EVENTS_FILE} match the replay`;
  const { leftOut } = saved.events;
  if (leftOut > 0)
    return `${none}. ${leftOut} more events were not saved because of the --max-log limit.`;
  return level === 'messages'
    ? `${none}.`
    : `${none}. To compare in more detail, save the run with --level messages.`;
}

interface EventComparison extends Pick<EventLogComparer, 'difference' | 'end'> {
  readonly level: EventLevel;
}

/**
 * Repeats the run and compares each event with the saved events.
 * @throws InputError if the saved events cannot be read
 */
async function compareWithSavedEvents(file: string, saved: SavedRun): Promise<EventComparison> {
  const lines = new FileLineReader(file);
  try {
    const header = readHeader(`${file}:1`, lines.next() ?? '');
    const recorded = new EventLogComparer(header, () => {
      const line = lines.next();
      return line === undefined ? undefined : { place: `${file}:${lines.line}`, line };
    });
    const seeded = seededReplay(saved);
    await driveRun(seeded, [recorded], () => recorded.isDone);
    recorded.finish();
    return { level: header.level, difference: recorded.difference, end: recorded.end };
  } finally {
    lines.close();
  }
}

function formatEventLine(line: string | undefined, saved: SavedRun): string {
  const event = line === undefined ? undefined : readEventLine(EVENTS_FILE, line);
  return event === undefined ? 'no more events' : describeEventWithTime(event, timedPlanOf(saved));
}
