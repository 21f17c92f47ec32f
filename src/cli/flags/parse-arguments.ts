/** Lists the commands, parses the arguments with yargs and reports usage errors. */

import { existsSync } from 'node:fs';
import yargs from 'yargs';
import { InputError } from '../../common/input-error';
import { nearestWord } from '../../common/nearest-word';
import type { Command } from '../commands/command';
import { cluster } from '../commands/cluster/cluster';
import { compare } from '../commands/compare/compare';
import { conformance } from '../commands/conformance';
import { createCompletionCommand } from '../commands/completion/completion';
import { type Declarations, readDeclarations, findFlag } from './declared-flags';
import { diff } from '../commands/diff';
import { explain } from '../commands/explain/explain';
import { toUsageError } from './usage-errors';
import { fork } from '../commands/fork';
import { grade } from '../commands/grade/grade';
import { type CommandGroup, formatCommandHelp, formatProgramHelp } from './help';
import { init } from '../commands/init';
import { kv } from '../commands/kv/kv';
import { load } from '../commands/load';
import { locate } from '../commands/locate';
import { log } from '../commands/log/log';
import { owners } from '../commands/owners/owners';
import { PROGRAM, VERSION } from '../process/program-name';
import { replay } from '../commands/replay';
import { ring } from '../commands/ring/ring';
import { run } from '../commands/run/run';
import { formatCommand } from '../files/scenario-file';
import { salvage } from '../commands/salvage';
import { schema } from '../commands/schema';
import { search } from '../commands/search/search';
import { serve } from '../commands/serve/serve';
import { shrink } from '../commands/shrink/shrink';
import { print } from '../terminal/terminal';
import { validate } from '../commands/validate';
import { view } from '../commands/view';

const GROUPS: readonly CommandGroup[] = [
  { title: 'Run and grade', commands: [run, grade, log, compare, conformance] },
  { title: 'Find and explain failures', commands: [search, shrink, explain, view, replay, diff] },
  { title: 'Scenarios and the ring', commands: [init, validate, schema, ring, locate] },
  { title: 'Real cluster', commands: [serve, cluster, kv, owners, load, salvage, fork] },
  { title: 'Shell', commands: [createCompletionCommand(() => COMMANDS)] },
];
const COMMANDS: readonly Command[] = GROUPS.flatMap(({ commands }) => commands);
const NAMES = COMMANDS.map(({ name }) => name);

/** Runs the command named by the arguments and returns its exit code. */
export async function parseArguments(args: string[]): Promise<number> {
  rejectMisspelledCommand(args[0] ?? '');
  const named = findCommand(args);
  if (isHelpRequested(args)) {
    print(named === undefined ? formatProgramHelp(GROUPS, run) : formatCommandHelp(named));
    return 0;
  }
  rejectMisplacedCommand(args);
  const declared = readDeclarations(named ?? run);
  let exitCode = 0;
  const parser = yargs(args)
    .scriptName(PROGRAM)
    .parserConfiguration({
      'parse-numbers': false,
      'parse-positional-numbers': false,
      // `--no-logs` is a separate flag, not the negation of `--logs`.
      'boolean-negation': false,
    })
    .strictOptions()
    .check((flags) => rejectRepeatedFlags(flags, declared))
    .check((flags) => rejectEmptyValues(flags, declared))
    .locale('en')
    .version(VERSION)
    .help(false)
    .exitProcess(false)
    .fail((message: string | null, error: Error | undefined) => {
      // yargs passes a null message when a command handler throws.
      if (error !== undefined && message === null) throw error;
      if (error instanceof InputError) throw error;
      throw toUsageError((message ?? String(error)).split('\n').join(' '), declared);
    });
  for (const command of COMMANDS) {
    // `$0` makes `run` the default command.
    const names = command === run ? [command.name, '$0'] : [command.name];
    command.addTo(parser, names, (code) => {
      exitCode = code;
    });
  }
  await parser.parseAsync();
  return exitCode;
}

/** Rejects a misspelled command, which would otherwise be treated as a scenario file. */
function rejectMisspelledCommand(word: string): void {
  const suggestion = nearestWord(word, NAMES);
  if (suggestion === undefined || suggestion === word || existsSync(word)) return;
  throw new InputError(word, `no such command or file; did you mean ${suggestion}?`);
}

/** Rejects a command that follows a file name, which would otherwise be treated as another file. */
function rejectMisplacedCommand([first = '', second = '']: readonly string[]): void {
  if (first.startsWith('-') || NAMES.includes(first) || !NAMES.includes(second)) return;
  if (existsSync(second)) return;
  throw new InputError(second, `the command must come first: ${formatCommand(second, first)}`);
}

function findCommand(args: readonly string[]): Command | undefined {
  const name = args.find((word) => NAMES.includes(word));
  return COMMANDS.find((known) => known.name === name);
}

/** True for `--help` anywhere before `--`, and for `help [COMMAND]` and `COMMAND help`. */
function isHelpRequested(args: readonly string[]): boolean {
  const [first = '', second] = args;
  if ((NAMES.includes(first) ? second : first) === 'help') return true;
  return args.find((word) => word === '--help' || word === '--') === '--help';
}

/** Positional arguments that yargs parses as arrays. */
const ARRAY_POSITIONALS = ['change', 'files', 'keys', 'runs', '_', '--'];

/**
 * Rejects repeated flags and dot notation (`--out.x`), which yargs would pass to the command as an
 * array or an object.
 */
function rejectRepeatedFlags(flags: Record<string, unknown>, declared: Declarations): true {
  for (const [flag, value] of Object.entries(flags)) {
    if (typeof value !== 'object') continue;
    const known = findFlag(declared, flag);
    if (known?.isRepeatable === true) continue;
    // A positional argument of one command may have the same name as a flag of another.
    if (known === undefined && ARRAY_POSITIONALS.includes(flag)) continue;
    const problem = Array.isArray(value) ? 'given more than once' : 'does not support dot notation';
    throw new InputError(`--${known?.name ?? flag}`, problem);
  }
  return true;
}

/** Rejects empty values, such as `--out "$DIR"` when the variable is unset. */
function rejectEmptyValues(flags: Record<string, unknown>, declared: Declarations): true {
  const empty = declared.flags.find(({ name }) => flags[name] === '');
  if (empty !== undefined) throw new InputError(`--${empty.name}`, 'needs a value');
  return true;
}
