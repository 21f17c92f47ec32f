/** The commands, and what is said of arguments that fit none. */

import { existsSync } from 'node:fs';
import yargs from 'yargs';
import { InputError } from '../scenario/input-error';
import { nearestWord } from '../scenario/nearest-word';
import type { Command } from './command';
import { cluster } from './cluster-command';
import { compare } from './compare-command';
import { conformance } from './conformance-command';
import { completionOf } from './completion-command';
import { type Declarations, declarationsOf } from './declared-flags';
import { diff } from './diff-command';
import { explain } from './explain-command';
import { flagProblem } from './flag-problems';
import { fork } from './fork-command';
import { grade } from './grade-command';
import { init } from './init-command';
import { kv } from './kv-command';
import { load } from './load-command';
import { locate } from './locate-command';
import { log } from './log-command';
import { owners } from './owners-command';
import { PROGRAM, VERSION } from './program-name';
import { replay } from './replay-command';
import { ring } from './ring-command';
import { run } from './run-command';
import { commandOn } from './scenario-file';
import { salvage } from './salvage-command';
import { schema } from './schema-command';
import { search } from './search-command';
import { serve } from './serve-command';
import { shrink } from './shrink-command';
import { stdoutColumns } from './terminal';
import { validate } from './validate-command';
import { view } from './view-command';

const COMMANDS: readonly Command[] = [
  run,
  grade,
  search,
  compare,
  conformance,
  view,
  explain,
  replay,
  diff,
  shrink,
  validate,
  init,
  schema,
  locate,
  ring,
  log,
  serve,
  cluster,
  owners,
  salvage,
  fork,
  kv,
  load,
  completionOf(() => COMMANDS),
];
const NAMES = COMMANDS.map(({ name }) => name);

/** Runs the command that the arguments name; returns its exit code. */
export async function parseArguments(args: string[]): Promise<number> {
  refuseMisspeltCommand(args[0] ?? '');
  refuseLateCommand(args);
  const declared = declarationsIn(args);
  let exitCode = 0;
  const parser = yargs(args)
    .scriptName(PROGRAM)
    .parserConfiguration({
      'parse-numbers': false,
      'parse-positional-numbers': false,
      // `--no-logs` is a flag of its own.
      'boolean-negation': false,
    })
    .usage('A deterministic simulator of a ring-membership cluster and its key-value store.')
    .strictOptions()
    .check((flags) => refuseRepeats(flags, declared))
    .check((flags) => refuseNothing(flags, declared))
    .locale('en')
    .version(VERSION)
    .help()
    // The help is written for 80 columns.
    .wrap(stdoutColumns() < 80 ? stdoutColumns() : null)
    .exitProcess(false)
    .fail((message: string | null, error: Error | undefined) => {
      // yargs gives a null message for errors that a command threw.
      if (error !== undefined && message === null) throw error;
      if (error instanceof InputError) throw error;
      throw flagProblem((message ?? String(error)).split('\n').join(' '), declared);
    });
  for (const command of COMMANDS) {
    // What is left out is `run`.
    const names = command === run ? [command.name, '$0'] : [command.name];
    command.addTo(parser, names, (code) => {
      exitCode = code;
    });
  }
  await parser.parseAsync();
  return exitCode;
}

/** Without a command a word is a scenario's file. */
function refuseMisspeltCommand(word: string): void {
  const meant = nearestWord(word, NAMES);
  if (meant === undefined || meant === word || existsSync(word)) return;
  throw new InputError(word, `neither a command nor a file; did you mean ${meant}?`);
}

/** A command after a file would be taken for a file, too. */
function refuseLateCommand([first = '', second = '']: readonly string[]): void {
  if (first.startsWith('-') || NAMES.includes(first) || !NAMES.includes(second)) return;
  if (existsSync(second)) return;
  throw new InputError(second, `a command comes first: ${commandOn(second, first)}`);
}

/** What the command that is meant takes. */
function declarationsIn(args: readonly string[]): Declarations {
  const name = args.find((word) => NAMES.includes(word));
  return declarationsOf(COMMANDS.find((known) => known.name === name) ?? run);
}

/** Words that may be several. */
const LISTS = ['change', 'files', 'keys', 'runs', '_', '--'];

/** A flag given twice would reach a command as a list, and `--out.x` as an object. */
function refuseRepeats(flags: Record<string, unknown>, declared: Declarations): true {
  for (const [flag, value] of Object.entries(flags)) {
    if (typeof value !== 'object') continue;
    const known = declared.flags.find(({ name }) => name === flag);
    if (known?.isRepeatable === true) continue;
    // The words of one command may have the name of another's flag.
    if (known === undefined && LISTS.includes(flag)) continue;
    const problem = Array.isArray(value) ? 'given twice, give it once' : 'has no parts after a dot';
    throw new InputError(`--${flag}`, problem);
  }
  return true;
}

/** As `--out "$FOLDER"` gives where there is no such variable. */
function refuseNothing(flags: Record<string, unknown>, declared: Declarations): true {
  const empty = declared.flags.find(({ name }) => flags[name] === '');
  if (empty !== undefined) throw new InputError(`--${empty.name}`, 'needs a value');
  return true;
}
