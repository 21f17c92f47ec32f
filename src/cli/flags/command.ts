/** Defines a CLI command, and the arguments that several commands share. */

import type { ArgumentsCamelCase, Argv } from 'yargs';
import { PARTS } from '../../scenario/formats/conf/read';
import { InputError } from '../../common/input-error';
import { expandScenarioPattern } from '../../inputs/bundled-scenarios';
import { CLI_NAME } from '../terminal/cli-name';
import { readDeclarations } from './declared-flags';
import { switchFlag } from './flag-types';
import { type Modes, selectMode } from './modes';

interface CommandDefinition<Flags, Mode extends string> {
  readonly name: string;
  /** The positional arguments in yargs syntax, such as `[files..]`. */
  readonly words: string;
  readonly describe: string;
  /** Declares the positional arguments, the flags and at least two examples. */
  readonly flags: (flags: Argv) => Argv<Flags>;
  /** Required if some flag applies only to some uses of the command. */
  readonly modes?: Modes<Flags, Mode>;
  /** Runs the command and returns its exit code. */
  readonly run: (flags: ArgumentsCamelCase<Flags>, mode: NoInfer<Mode>) => number | Promise<number>;
}

/** A CLI command. It has no type parameter for its flags, so that all commands fit in one list. */
export interface Command {
  readonly name: string;
  readonly words: string;
  readonly describe: string;
  readonly flags: (flags: Argv) => unknown;
  readonly modes?: Pick<Modes<Record<string, unknown>, string>, 'names' | 'accepting'>;
  /**
   * Registers the command with yargs under `names`. `onEnd` is called with the command's exit code.
   */
  readonly addTo: (parser: Argv, names: string[], onEnd: (exitCode: number) => void) => void;
}

/** Commands that the help lists under one heading. */
export interface CommandGroup {
  readonly title: string;
  readonly commands: readonly Command[];
}

export function command<Flags, Mode extends string = never>(
  definition: CommandDefinition<Flags, Mode>,
): Command {
  const { describe, flags, modes, run, words } = definition;
  return {
    ...definition,
    addTo: (parser, names, onEnd) => {
      const spellings = names.map((name) => `${name} ${words}`.trim());
      parser.command(spellings, describe, flags, async (found) => {
        const mode = modes && selectMode(modes, readDeclarations(definition).flags, found);
        onEnd(await run(found, mode!));
      });
    },
  };
}

/** Returns all positional arguments, including those that follow a `--` separator. */
export function collectPositionals(
  words: readonly string[] = [],
  rest: readonly (string | number)[],
  name: string,
): readonly string[] {
  // yargs puts the command name in `rest`, followed by the arguments after `--`.
  return [...words, ...rest.map(String).filter((word, i) => i > 0 || word !== name)];
}

/**
 * Throws if no positional argument was given. This is checked here rather than by yargs, so that a
 * misspelled flag is reported before a missing file.
 */
export function requirePositionals(
  words: readonly string[],
  what: string,
  example: string,
): readonly string[] {
  if (words.length > 0) return words;
  throw new InputError(CLI_NAME, `no ${what} given; see --help, or try ${example}`);
}

/** Throws an InputError if the command was given a positional argument. */
export function requireNoPositionals(rest: readonly (string | number)[], name: string): void {
  const [word] = collectPositionals([], rest, name);
  if (word === undefined) return;
  throw new InputError(
    word,
    `${name} takes no positional arguments; see ${CLI_NAME} ${name} --help`,
  );
}

export const PART_FLAG = {
  choices: PARTS,
  requiresArg: true,
  describe: 'Course assignment of the .conf file (default: inferred from its contents)',
} as const;

/** For the commands that can take the place of `run` in a Replay command. */
export const NO_LOGS_FLAG = switchFlag('Accepted as in a Replay command; no log files are written');

/** Declares the arguments shared by commands that run scenarios. */
export function withScenarioFlags(flags: Argv) {
  return flags
    .positional('files', {
      type: 'string',
      array: true,
      describe: 'Scenario files to run',
    } as const)
    .options({
      part: PART_FLAG,
      json: switchFlag('Print the result as one JSON document'),
    });
}

export function requireScenarioFiles(
  {
    files,
    _: rest,
  }: { readonly files?: string[] | undefined; readonly _: readonly (string | number)[] },
  name: string,
): readonly string[] {
  const example = `${CLI_NAME} ${name} testcases/create.conf`;
  const given = requirePositionals(collectPositionals(files, rest, name), 'scenario', example);
  return given.flatMap(expandScenarioPattern);
}
