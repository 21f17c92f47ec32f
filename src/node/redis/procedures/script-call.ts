/** Parses EVAL and its variants. */

import { CommandError, excerptOf, parseInteger, parseKeyword } from '../commands/command';
import type { Words } from './procedure-encoding';

export const EVAL_NAMES = ['eval', 'eval_ro', 'evalsha', 'evalsha_ro'];
export const NO_SCRIPT = 'NOSCRIPT No matching script. Please use EVAL.';
export const SCRIPTING_OFF = 'ERR scripting is disabled on this server';

/** The other flags concern replication, eviction and cluster mode, and have no effect here. */
const FLAGS = ['no-writes', 'allow-oom', 'allow-stale', 'no-cluster', 'allow-cross-slot-keys', ''];

export interface ScriptArguments {
  readonly keys: Words;
  readonly args: Words;
}

export function isScriptCall([name]: Words): boolean {
  return EVAL_NAMES.includes(parseKeyword(name));
}

export function parseScriptArguments([, , count = '', ...rest]: Words): ScriptArguments {
  const keyCount = parseInteger(count);
  if (keyCount > rest.length)
    throw new CommandError("ERR Number of keys can't be greater than number of args");
  if (keyCount < 0) throw new CommandError("ERR Number of keys can't be negative");
  return { keys: rest.slice(0, keyCount), args: rest.slice(keyCount) };
}

/** Whether EVAL or EVAL_RO must not write. Throws NOSCRIPT for EVALSHA, which lacks the source. */
export function isReadOnlyScript([command, source = '']: Words): boolean {
  const name = parseKeyword(command);
  if (name.startsWith('evalsha')) throw new CommandError(NO_SCRIPT);
  const flags = parseShebang(source);
  if (flags === undefined) return name === 'eval_ro';
  if (flags.includes('no-writes')) return true;
  if (name === 'eval') return false;
  throw new CommandError('ERR Can not execute a script with write flag using *_ro command.');
}

/** Returns the flags of a first line such as `#!lua flags=no-writes`, or undefined without one. */
export function parseShebang(source: string): string[] | undefined {
  if (!source.startsWith('#!')) return undefined;
  const end = source.indexOf('\n');
  if (end < 0) throw new CommandError('ERR Invalid script shebang');
  const [engine = '', ...options] = source.slice(0, end).trim().split(/\s+/);
  if (engine !== '#!lua')
    throw new CommandError(`ERR Unexpected engine in script shebang: ${excerptOf(engine)}`);
  const flags = options.flatMap((option) => {
    if (option.startsWith('flags=')) return option.slice('flags='.length).split(',');
    throw new CommandError(`ERR Unknown lua shebang option: ${excerptOf(option)}`);
  });
  const unknown = flags.find((flag) => !FLAGS.includes(flag));
  if (unknown === undefined) return flags;
  throw new CommandError(`ERR Unexpected flag in script shebang: ${excerptOf(unknown)}`);
}
