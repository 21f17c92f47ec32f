/** `explain`: shows the causes of an event or of a check's result. */

import { join } from 'node:path';
import type { Argv } from 'yargs';
import { EXPLAINED_MAX } from '../analysis/explain/ancestry';
import { explainCheck } from '../analysis/explain/explain-check';
import type { Told } from '../analysis/explain/explained';
import { explainEvent } from '../analysis/explain/explain-event';
import { replayScenario } from '../history/replay-scenario';
import { titleOf } from '../analysis/summary/run-summary';
import type { Protocols } from '../node/membership/protocols';
import { InputError, onOneLine } from '../scenario/input-error';
import { hintOf } from '../scenario/nearest-word';
import { command, requireWords, wordsOf } from './command';
import { runPasses, type Story } from './drive';
import { PROGRAM, VERSION } from './program-name';
import { protocolFlag, protocolsFrom, withProtocolFlag } from './protocol-module';
import { isRepeatable, keptCheckInLines, keptEventInLines } from './explain-kept';
import { NamedFile } from './named-file';
import { builtPart } from './page-file';
import { explainedPicture } from './pictures/explained-picture';
import { EVENTS_FILE, isKeptRun, type KeptRun, readKeptRun } from './run-file';
import { commandOn, flagOf, readScenarios } from './scenario-file';
import { DEFAULT_SEED } from './default-seed';
import { readSeed } from './seeds';
import { printLine, printProse } from './terminal';
import { formatVerdictLine } from './verdict-line';

export const explain = command({
  name: 'explain',
  words: '[run]',
  describe: 'Explain the cause of an event or a failed check',
  flags: (flags: Argv) =>
    withProtocolFlag(flags)
      .positional('run', {
        type: 'string',
        describe: 'Directory written by run --save, or a scenario file',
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
        describe: `Random seed to run a scenario file with (default: ${DEFAULT_SEED})`,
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
  run: async ({ run: word, _: rest, event, check, seed, protocol, svg }) => {
    const given = wordsOf(word === undefined ? [] : [word], rest, 'explain');
    const example = `${PROGRAM} explain saved --event 4396`;
    const [file, ...more] = requireWords(given, 'run', example);
    if (more.length > 0) throw new InputError(PROGRAM, 'explain takes one run at a time');
    const protocols = await protocolsFrom(protocol);
    const flags = seed === undefined ? '' : ` ${flagOf('seed', seed)}`;
    const again = `${commandOn('explain', file!)}${flags}${protocolFlag(protocol)}`;
    const kept = isKeptRun(file!) ? readKeptRun(file!, protocols) : undefined;
    if (kept !== undefined && seed !== undefined) {
      throw new InputError('--seed', 'cannot be used with a saved run, which has its own seed');
    }
    if (kept !== undefined && !(await isRepeatable(kept.saved))) {
      if (svg !== undefined) {
        throw new InputError(
          '--svg',
          'needs a saved run that this version of ringsim can reproduce',
        );
      }
      printKept(kept, file!, { event, check }, again);
      return 0;
    }
    const story = kept === undefined ? storyOf(file!, seed, protocols) : keptStory(kept);
    const inputs = kept === undefined ? [file!] : [kept.file, join(kept.folder, EVENTS_FILE)];
    const picture = svg === undefined ? undefined : new NamedFile('--svg', svg, inputs);
    const asked = { story, file: file!, again, picture };
    try {
      if (event !== undefined) await printEvent(asked, idOf(event));
      else if (check !== undefined) await printCheck(asked, check);
      else throw new InputError(PROGRAM, `explain needs --event or --check: ${example}`);
      return 0;
    } finally {
      picture?.discard();
    }
  },
});

interface Asked {
  readonly story: Story;
  readonly file: string;
  /** The command to rerun, without `--event` or `--check`. */
  readonly again: string;
  /** The `--svg` file, if requested. */
  readonly picture: NamedFile | undefined;
}

function draw({ picture, story }: Asked, told: Told | undefined, what: string): void {
  if (picture === undefined) return;
  if (told?.picture === undefined)
    throw new InputError('--svg', `no diagram is available for ${what}`);
  const about = `${titleOf(story.scenario)}, seed ${story.seed}`;
  picture.write(explainedPicture(told.picture, about, builtPart('colours.css')));
  printLine(onOneLine(`Wrote the diagram to ${picture.path}.`));
  printLine('');
}

function storyOf(file: string, seed: string | undefined, protocols: Protocols): Story {
  const [named] = readScenarios([file], undefined, protocols);
  const given = seed === undefined ? DEFAULT_SEED : readSeed(seed);
  return { scenario: named!.scenarioFor(given), seed: given };
}

function keptStory({ saved }: KeptRun): Story {
  return { scenario: replayScenario(saved), seed: saved.seed };
}

/** Explains a saved run that this version cannot reproduce, using only its saved events. */
function printKept(
  kept: KeptRun,
  file: string,
  { event, check }: { readonly event: string | undefined; readonly check: string | undefined },
  again: string,
): void {
  const what = event === undefined ? check : `event ${event}`;
  if (what === undefined) throw new InputError(PROGRAM, 'explain needs --event or --check');
  printTitle(what, file, keptStory(kept));
  const then = `This run was saved by ringsim ${kept.saved.ringsim} and diverges in ${VERSION}`;
  printProse(onOneLine(`${then}, so the explanation uses only the saved events.`));
  const lines =
    event === undefined ? keptCheckInLines(kept, check!) : keptEventInLines(kept, idOf(event));
  printLine('');
  for (const line of lines) printProse(onOneLine(line));
  printLine('');
  const flag = event === undefined ? flagOf('check', check!) : `--event ${event}`;
  printLine(`Rerun: ${again} ${flag}`);
}

function idOf(text: string): number {
  const id = /^[0-9]{1,9}$/.test(text) ? Number(text) : 0;
  if (id >= 1 && id <= EXPLAINED_MAX) return id;
  const allowed = `an event ID from 1 to ${EXPLAINED_MAX}`;
  throw new InputError('--event', `invalid value ${JSON.stringify(text)}: expected ${allowed}`);
}

async function printEvent(asked: Asked, id: number): Promise<void> {
  const { story, file, again } = asked;
  const found = await runPasses(story, explainEvent(story.scenario, id));
  if (!('lines' in found)) {
    throw new InputError('--event', `there is no event ${id}: the run has ${found.events} events`);
  }
  printTitle(`event ${id}`, file, story);
  printAll(['', ...found.lines, '']);
  draw(asked, found, `event ${id}`);
  printLine(`Explained event ${id}. Rerun: ${again} --event ${id}`);
}

async function printCheck(asked: Asked, name: string): Promise<void> {
  const { story, file, again } = asked;
  const found = await runPasses(story, explainCheck(story.scenario, name));
  if ('names' in found) {
    const hint = hintOf(name, found.names);
    throw new InputError('--check', `unknown check ${JSON.stringify(name)}, ${hint}`);
  }
  printTitle(name, file, story);
  for (const [i, { verdict, lines }] of found.entries()) {
    if (lines.length > 0) printAll(['', ...lines, '']);
    const said = formatVerdictLine(verdict, story.scenario);
    if (i < found.length - 1) {
      printProse(onOneLine(`${said}.`));
      continue;
    }
    draw(
      asked,
      found.find(({ picture }) => picture !== undefined),
      said,
    );
    printProse(onOneLine(`${said}. Rerun:`), `${again} ${flagOf('check', name)}`);
  }
}

function printTitle(what: string, file: string, { scenario, seed }: Story): void {
  const title = `Explaining ${what} of ${file}: ${titleOf(scenario)}, seed ${seed}`;
  printProse(onOneLine(title));
}

function printAll(lines: readonly string[]): void {
  for (const line of lines) printLine(line);
}
