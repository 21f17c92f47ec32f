/**
 * Attributes Redis commands to the user's code. A client may queue a command and write it later, or
 * again after a reconnect, so the site at the time of the write is not enough.
 */

import { execution, isObject } from './execution';

const created = new WeakMap<object, number>();
const encoded: number[] = [];
export let commandCount = 0;

export function commandCreated(command: unknown): void {
  if (!isObject(command)) return;
  commandCount++;
  created.set(command, execution.site);
}

export function siteOfCommand(command: unknown): number {
  return created.get(command as object) ?? execution.site;
}

export function commandEncoded(command: unknown): void {
  encoded.push(siteOfCommand(command));
}

/** Returns the sites of the commands that were encoded since the last write. */
export function takeCommandSites(): number[] {
  return encoded.length === 0 ? [execution.site] : encoded.splice(0);
}
