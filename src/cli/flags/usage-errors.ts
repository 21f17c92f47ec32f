/** Converts yargs' usage errors to the `location: problem` format of all other errors. */

import { InputError } from '../../common/input-error';
import { nearestWord } from '../../common/nearest-word';
import { type Declarations, findFlag, flagNames } from './declared-flags';
import { CLI_NAME } from '../terminal/cli-name';

/**
 * Matches yargs' "Unknown argument" error and captures the first name. For `--a-b`, yargs lists
 * both `a-b` and `aB`.
 */
const UNKNOWN = /^Unknown arguments?: ([^,]+)/;
const WITHOUT_VALUE = /^Not enough arguments following: (.+)$/;
const EXCLUSIVE = /^Arguments (.+) and (.+) are mutually exclusive$/;
const INVALID_CHOICE = /^Invalid values:\s+Argument: (.+?), Given: (.+), Choices: (.+)$/;

/**
 * Converts a yargs error message to an input error.
 * @param problem yargs' error message, on one line
 */
export function toUsageError(problem: string, declared: Declarations): InputError {
  const withoutValue = WITHOUT_VALUE.exec(problem);
  if (withoutValue !== null) return new InputError(`--${withoutValue[1]}`, 'needs a value');
  const exclusive = EXCLUSIVE.exec(problem);
  if (exclusive !== null) {
    return new InputError(`--${exclusive[1]} and --${exclusive[2]}`, 'cannot be combined');
  }
  const noChoice = INVALID_CHOICE.exec(problem);
  if (noChoice !== null) {
    const [, name = '', given, choices = ''] = noChoice;
    const place = findFlag(declared, name) === undefined ? name : `--${name}`;
    return new InputError(
      place,
      `invalid value ${given}: expected one of ${choices.replaceAll('"', '')}`,
    );
  }
  const hint = suggestFlag(problem, declared) ?? 'use --help to list the options';
  return new InputError(CLI_NAME, `${problem}; ${hint}`);
}

function suggestFlag(problem: string, { flags }: Declarations): string | undefined {
  const unknown = UNKNOWN.exec(problem)?.[1];
  if (unknown === undefined) return undefined;
  const suggestion = nearestWord(unknown, flags.flatMap(flagNames));
  return suggestion === undefined ? undefined : `did you mean --${suggestion}?`;
}
