/** Finds what a command of a script or transaction accesses, without running it. */

import { CommandError, parseKeyword } from '../commands/command';
import { DATA_COMMANDS } from '../commands/data-commands';
import type { Words } from './procedure-encoding';
import { isReadOnlyScript, isScriptCall, parseScriptArguments } from './script-call';

/** Returns the keys as byte strings; none if malformed arguments keep the command from running. */
export function keysOf(words: Words): Words {
  if (isScriptCall(words)) return unlessInvalid(() => parseScriptArguments(words).keys, []);
  const positions = DATA_COMMANDS.get(parseKeyword(words[0]))?.keys;
  if (positions === undefined) return [];
  const [first, last, step] = positions;
  if ((words.length - first) % step !== 0) return [];
  return words.slice(first, last < 0 ? undefined : last + 1).filter((_, i) => i % step === 0);
}

export function mayWrite(words: Words): boolean {
  if (isScriptCall(words)) return unlessInvalid(() => !isReadOnlyScript(words), false);
  return DATA_COMMANDS.get(parseKeyword(words[0]))?.isWrite === true;
}

function unlessInvalid<T>(parse: () => T, fallback: T): T {
  try {
    return parse();
  } catch (problem) {
    if (problem instanceof CommandError) return fallback;
    throw problem;
  }
}
