/** `explain`: shows the causes of an event or of a check's result. */

import { join } from 'node:path';
import type { Argv } from 'yargs';
import { EXPLAINED_MAX } from '../../../analysis/explain/trace/ancestry';
import { explainCheck } from '../../../analysis/explain/explain-check';
import type { RenderedExplanation } from '../../../analysis/explain/types';
import { explainEvent } from '../../../analysis/explain/explain-event';
import { replayScenario } from '../../../history/replay-scenario';
import { formatTitle } from '../../../analysis/summary/run-summary';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { suggestName } from '../../../common/nearest-word';
import { command, requirePositionals, collectPositionals } from '../command';
import { runPasses, type SeededScenario } from '../../workers/drive-run';
import { PROGRAM, VERSION } from '../../process/program-name';
import { isReproducible, describeSavedCheck, describeSavedEvent } from './explain-saved';
import { SingleOutputFile } from '../../files/single-output-file';
import { readViewerAsset } from '../../../io/viewer-html';
import { renderExplanationSvg } from '../../charts/explanation-svg';
import {
  EVENTS_FILE,
  isSavedRunPath,
  type SavedRunFile,
  readSavedRunFile,
} from '../../files/saved-run-file';
import {
  formatCommand,
  formatFlag,
  readScenarios,
  formatPluginFlags,
} from '../../files/scenario-file';
import { DEFAULT_SEED } from '../../../io/default-seed';
import { parseSeed } from '../../flags/seeds';
import { printLine, printProse } from '../../terminal/terminal';
import { formatVerdictLine } from '../../terminal/verdict-line';
import { withPluginFlags } from '../../flags/plugin-flags';
import { loadPlugins } from '../../files/plugin-modules';
import type { Plugins } from '../../../scenario/builder/plugins';
import { formatFaultFlag, parseFaultMode, withFaultFlags } from '../../flags/fault-flags';
import { withGeneratedFaults } from '../../workers/with-generated-faults';

export const explain = command({
  name: 'explain',
  words: '[run]',
  describe: 'Explain the cause of an event or a failed check',
  flags: (flags: Argv) =>
    withFaultFlags(withPluginFlags(flags))
      .positional('run', {
        type: 'string',
        describe: 'Directory written by "run --save", or a scenario file',
      } as const)
      .option('event', {
        type: 'string',
        requiresArg: true,
        conflicts: 'check',
        describe: 'ID of the event to explain',
      } as const)
      .option('check', {
        type: 'string',
        requiresArg: true,
        describe: 'Name of the check to explain',
      } as const)
      .option('seed', {
        type: 'string',
        requiresArg: true,
        describe: `Random seed to use when running a scenario file (default: ${DEFAULT_SEED})`,
      } as const)
      .option('svg', {
        type: 'string',
        requiresArg: true,
        describe: 'Also write a diagram of the explanation to this SVG file',
      } as const)
      .example('$0 explain saved --event 4396', 'Explain an event of a saved run')
      .example(
        '$0 explain testcases/read.conf --check viewsAgree',
        'Run a scenario and explain the result of a check',
      ),
  run: async ({ run: word, _: rest, event, check, seed, svg, ...paths }) => {
    const given = collectPositionals(word === undefined ? [] : [word], rest, 'explain');
    const example = `${PROGRAM} explain saved --event 4396`;
    const [file, ...more] = requirePositionals(given, 'run', example);
    if (more.length > 0) throw new InputError(PROGRAM, 'the explain command accepts only one run');
    const plugins = await loadPlugins(paths);
    const faults = parseFaultMode(paths, [file!]);
    const flags = seed === undefined ? '' : ` ${formatFlag('seed', seed)}`;
    const again = `${formatCommand('explain', file!)}${flags}${formatFaultFlag(faults)}${formatPluginFlags(paths)}`;
    const kept = isSavedRunPath(file!) ? readSavedRunFile(file!, plugins) : undefined;
    if (kept !== undefined && seed !== undefined) {
      throw new InputError(
        '--seed',
        'this flag cannot be used with a saved run, which has its own seed',
      );
    }
    if (kept !== undefined && !(await isReproducible(kept.saved))) {
      if (svg !== undefined) {
        throw new InputError(
          '--svg',
          'this flag cannot be used, because this version of ringsim cannot reproduce the saved run',
        );
      }
      explainFromSavedEvents(kept, file!, { event, check }, again);
      return 0;
    }
    const seeded =
      kept === undefined
        ? await withGeneratedFaults(loadScenarioFile(file!, seed, plugins), faults)
        : toSeededScenario(kept);
    const inputs = kept === undefined ? [file!] : [kept.file, join(kept.directory, EVENTS_FILE)];
    const picture = svg === undefined ? undefined : new SingleOutputFile('--svg', svg, inputs);
    const request = { seeded, file: file!, again, picture };
    try {
      if (event !== undefined) await printEvent(request, parseEventId(event));
      else if (check !== undefined) await printCheck(request, check);
      else
        throw new InputError(
          PROGRAM,
          `the explain command requires --event or --check, for example: ${example}`,
        );
      return 0;
    } finally {
      picture?.discard();
    }
  },
});

interface ExplainRequest {
  readonly seeded: SeededScenario;
  readonly file: string;
  /** The command line that repeats this `explain` invocation, without `--event` or `--check`. */
  readonly again: string;
  /** The `--svg` file, if requested. */
  readonly picture: SingleOutputFile | undefined;
}

function writeDiagram(
  { picture, seeded }: ExplainRequest,
  told: RenderedExplanation | undefined,
  what: string,
): void {
  if (picture === undefined) return;
  if (told?.picture === undefined)
    throw new InputError('--svg', `no diagram is available for ${what}`);
  const about = `${formatTitle(seeded.scenario)}, seed ${seeded.seed}`;
  picture.write(renderExplanationSvg(told.picture, about, readViewerAsset('colours.css')));
  printLine(escapeControlCharacters(`Wrote the diagram to ${picture.path}.`));
  printLine('');
}

function loadScenarioFile(
  file: string,
  seed: string | undefined,
  plugins: Plugins,
): SeededScenario {
  const [named] = readScenarios([file], undefined, plugins);
  const given = seed === undefined ? DEFAULT_SEED : parseSeed(seed);
  return { scenario: named!.scenarioFor(given), seed: given };
}

function toSeededScenario({ saved }: SavedRunFile): SeededScenario {
  return { scenario: replayScenario(saved), seed: saved.seed };
}

/** Explains a saved run that this version cannot reproduce, using only its saved events. */
function explainFromSavedEvents(
  kept: SavedRunFile,
  file: string,
  { event, check }: { readonly event: string | undefined; readonly check: string | undefined },
  again: string,
): void {
  const what = event === undefined ? check : `event ${event}`;
  if (what === undefined)
    throw new InputError(PROGRAM, 'the explain command requires --event or --check');
  printTitle(what, file, toSeededScenario(kept));
  const notice = `This run was saved by ringsim ${kept.saved.ringsim} and cannot be reproduced by version ${VERSION}, so the explanation uses only the saved events.`;
  printProse(escapeControlCharacters(notice));
  const lines =
    event === undefined
      ? describeSavedCheck(kept, check!)
      : describeSavedEvent(kept, parseEventId(event));
  printLine('');
  for (const line of lines) printProse(escapeControlCharacters(line));
  printLine('');
  const flag = event === undefined ? formatFlag('check', check!) : `--event ${event}`;
  printLine(`Rerun: ${again} ${flag}`);
}

function parseEventId(text: string): number {
  return parseIntegerFlag('--event', text, 1, EXPLAINED_MAX);
}

async function printEvent(request: ExplainRequest, id: number): Promise<void> {
  const { seeded, file, again } = request;
  // The events before a crash can still be explained.
  let crash: Error | undefined;
  const found = await runPasses(
    seeded,
    explainEvent(seeded.scenario, id),
    (error) => (crash = error),
  );
  if (!('lines' in found)) {
    throw (
      crash ??
      new InputError('--event', `there is no event ${id}: the run has ${found.events} events`)
    );
  }
  printTitle(`event ${id}`, file, seeded);
  printAll(['', ...found.lines, '']);
  if (crash !== undefined)
    printProse(escapeControlCharacters(`The run crashed: ${crash.message.split('\n')[0]!}`));
  writeDiagram(request, found, `event ${id}`);
  printLine(`Explained event ${id}. Rerun: ${again} --event ${id}`);
}

async function printCheck(request: ExplainRequest, name: string): Promise<void> {
  const { seeded, file, again } = request;
  const found = await runPasses(seeded, explainCheck(seeded.scenario, name));
  if ('names' in found) {
    const hint = suggestName(name, found.names);
    throw new InputError('--check', `unknown check ${JSON.stringify(name)}, ${hint}`);
  }
  printTitle(name, file, seeded);
  for (const [i, { verdict, lines }] of found.entries()) {
    if (lines.length > 0) printAll(['', ...lines, '']);
    const said = formatVerdictLine(verdict, seeded.scenario);
    if (i < found.length - 1) {
      printProse(escapeControlCharacters(`${said}.`));
      continue;
    }
    writeDiagram(
      request,
      found.find(({ picture }) => picture !== undefined),
      said,
    );
    printProse(escapeControlCharacters(`${said}. Rerun:`), `${again} ${formatFlag('check', name)}`);
  }
}

function printTitle(what: string, file: string, { scenario, seed }: SeededScenario): void {
  const title = `Explaining ${what} of ${file}: ${formatTitle(scenario)}, seed ${seed}`;
  printProse(escapeControlCharacters(title));
}

function printAll(lines: readonly string[]): void {
  for (const line of lines) printLine(line);
}
