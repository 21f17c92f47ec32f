/** Parses the arguments with yargs, runs the command and reports usage errors. */

import { existsSync } from 'node:fs';
import yargs from 'yargs';
import { InputError, quoteInput } from '../common/input-error';
import { nearestWord } from '../common/nearest-word';
import { COMMAND_NAMES, loadCommand, loadCommandGroups } from './commands/registry';
import { formatCommand } from './files/scenario-file';
import { CLI_NAME } from './terminal/cli-name';
import { VERSION } from '../common/bundle';
import { print } from './terminal/terminal';
import { type Declarations, readDeclarations, findFlag } from './flags/declared-flags';
import { formatCommandHelp, formatTopLevelHelp } from './flags/help';
import { toUsageError } from './flags/usage-errors';

const DEFAULT_COMMAND = 'run';

/** Runs the command named by the arguments and returns its exit code. */
export async function parseArguments(args: string[]): Promise<number> {
  rejectMisspelledCommand(args[0] ?? '');
  const name = args.find((word) => COMMAND_NAMES.includes(word));
  const command = await loadCommand(name ?? DEFAULT_COMMAND);
  if (isHelpRequested(args)) {
    print(
      name === undefined
        ? formatTopLevelHelp(await loadCommandGroups())
        : formatCommandHelp(command),
    );
    return 0;
  }
  rejectMisplacedCommand(args);
  const declared = readDeclarations(command);
  let exitCode = 0;
  const parser = yargs(withBooleanValues(args, declared))
    .scriptName(CLI_NAME)
    .parserConfiguration({
      'parse-numbers': false,
      'parse-positional-numbers': false,
      // Treat `--no-logs` as a flag in its own right. By default, yargs parses it as
      // `--logs=false`.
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
  // If the first argument is a command name, load only that command. Otherwise load the default
  // command and every command named in the arguments, and let yargs choose.
  const candidates = name === args[0] ? [name!] : [DEFAULT_COMMAND, ...args];
  for (const each of COMMAND_NAMES.filter((known) => candidates.includes(known))) {
    // In yargs, the alias `$0` marks the default command.
    const names = each === DEFAULT_COMMAND ? [each, '$0'] : [each];
    (await loadCommand(each)).addTo(parser, names, (code) => {
      exitCode = code;
    });
  }
  await parser.parseAsync();
  return exitCode;
}

/** Rejects a misspelled command, which would otherwise be treated as a scenario file. */
function rejectMisspelledCommand(word: string): void {
  const suggestion = nearestWord(word, COMMAND_NAMES);
  if (suggestion === undefined || suggestion === word || existsSync(word)) return;
  throw new InputError(word, `no such command or file; did you mean ${suggestion}?`);
}

/** Rejects a command that follows a file name, which would otherwise be treated as another file. */
function rejectMisplacedCommand([first = '', second = '']: readonly string[]): void {
  if (first.startsWith('-') || COMMAND_NAMES.includes(first) || !COMMAND_NAMES.includes(second))
    return;
  if (existsSync(second)) return;
  throw new InputError(
    second,
    `the command name must be the first argument: ${formatCommand(second, first)}`,
  );
}

/** True for `--help` anywhere before `--`, and for `help [COMMAND]` and `COMMAND help`. */
function isHelpRequested(args: readonly string[]): boolean {
  const [first = '', second] = args;
  if ((COMMAND_NAMES.includes(first) ? second : first) === 'help') return true;
  return args.find((word) => word === '--help' || word === '--') === '--help';
}

/** yargs reads every value but `true` as false, so `--faults=1` would search without faults. */
function withBooleanValues(args: readonly string[], declared: Declarations): string[] {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  return args.map((word, i) => {
    const [, name = '', value = ''] = /^--([^=]+)=(.*)$/s.exec(word) ?? [];
    if (i > end || findFlag(declared, name)?.takesValue !== false) return word;
    if (/^(true|yes|on|1)$/i.test(value)) return `--${name}=true`;
    if (/^(false|no|off|0)$/i.test(value)) return word;
    throw new InputError(`--${name}`, `invalid value ${quoteInput(value)}: expected true or false`);
  });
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
    // Allow positional arguments that are arrays, unless this command has a flag of the same name.
    if (known === undefined && ARRAY_POSITIONALS.includes(flag)) continue;
    const problem = Array.isArray(value)
      ? 'given more than once'
      : 'this flag does not support dot notation';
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
