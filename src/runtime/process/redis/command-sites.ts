/**
 * Attributes Redis commands to the user's code. A client may queue a command and write it later, or
 * again after a reconnect, so the site at the time of the write is not enough.
 */

import type { CommandOrigin } from '../../machine/system-calls';
import { captureAdvice } from '../advice';
import { program } from '../current-realm';
import { isObject, siteWithCallers } from '../execution';

const created = new WeakMap<object, CommandOrigin>();
const encoded: CommandOrigin[] = [];
export let commandCount = 0;

/** Capturing a stack is slow, and nothing refuses the commands of a plug-in. */
const here = () => ({
  site: siteWithCallers(),
  withAdvice: program.plugin ? String : captureAdvice(),
});

export function commandCreated(command: unknown): void {
  if (!isObject(command)) return;
  commandCount++;
  created.set(command, here());
}

export function originOfCommand(command: unknown): CommandOrigin {
  return created.get(command as object) ?? here();
}

export function commandEncoded(command: unknown): void {
  encoded.push(originOfCommand(command));
}

/**
 * Returns the origins of the commands that were encoded since the last write.
 * @param mayBeRefused whether the write goes to the built-in store, which needs an origin
 */
export function takeCommandOrigins(mayBeRefused: boolean): CommandOrigin[] {
  return encoded.length === 0 && mayBeRefused ? [here()] : encoded.splice(0);
}
