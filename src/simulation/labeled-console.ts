/** Prints the console output of simulated code. */

import { mapStack } from '../common/source-maps';

export type Print = (...values: unknown[]) => void;

/** The other methods of the console call these. */
export const CONSOLE_METHODS = ['log', 'info', 'debug', 'warn', 'error', 'trace', 'dir'];

/** Puts `label` before the values, of which the first may be a format string. */
export function labeled(label: string, values: readonly unknown[]): unknown[] {
  const [first, ...rest] = values;
  return typeof first === 'string' ? [`${label} ${first}`, ...rest] : [label, ...values];
}

interface StackHook {
  prepareStackTrace?: ((error: Error, frames: NodeJS.CallSite[]) => unknown) | undefined;
}

/**
 * Jest's console shows its caller, from a stack trace of its own realm. During the call, that realm
 * maps the frames of compiled plug-ins. Of the callers, it keeps only the user's line that printed.
 */
export function printAsCaller(print: Print, owner: object, values: unknown[]): void {
  const compile = print.constructor as (code: string) => () => StackHook;
  const realm = print instanceof Function ? {} : compile('return Error')();
  const before = realm.prepareStackTrace;
  const format = (Error as StackHook).prepareStackTrace ?? before;
  const select = (frames: NodeJS.CallSite[]) => {
    const isHere = (frame: NodeJS.CallSite) => frame.getFileName() === __filename;
    const start = Math.max(0, frames.findIndex(isHere));
    const caller = frames
      .slice(start)
      .filter((frame) => !isHere(frame))
      .slice(0, 1);
    // The runtime of async plug-ins is evaluated without a name.
    const isUsers = (frame: NodeJS.CallSite) =>
      frame.getScriptNameOrSourceURL()?.startsWith(__dirname) === false;
    return [...frames.slice(0, start), ...caller.filter(isUsers)];
  };
  if (format !== undefined)
    realm.prepareStackTrace = (error, frames) => mapStack(String(format(error, select(frames))));
  try {
    print.apply(owner, values);
  } finally {
    if (format !== undefined) realm.prepareStackTrace = before;
  }
}
