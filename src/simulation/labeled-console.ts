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
 * maps the frames of compiled plug-ins, and omits those of this bundle.
 */
export function printAsCaller(print: Print, owner: object, values: unknown[]): void {
  const compile = print.constructor as (code: string) => () => StackHook;
  const realm = print instanceof Function ? {} : compile('return Error')();
  const before = realm.prepareStackTrace;
  const format = (Error as StackHook).prepareStackTrace ?? before;
  const isOther = (frame: NodeJS.CallSite) => frame.getFileName() !== __filename;
  if (format !== undefined)
    realm.prepareStackTrace = (error, frames) =>
      mapStack(String(format(error, frames.filter(isOther))));
  try {
    print.apply(owner, values);
  } finally {
    if (format !== undefined) realm.prepareStackTrace = before;
  }
}
