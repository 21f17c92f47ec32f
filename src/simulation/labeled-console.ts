/** Prints the console output of simulated code. */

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
 * uses this realm's source maps, which cover compiled plug-ins, and omits the frames of this bundle.
 */
export function printAsCaller(print: Print, owner: object, values: unknown[]): void {
  const format = (Error as StackHook).prepareStackTrace;
  const compile = print.constructor as (code: string) => () => StackHook;
  const realm = format === undefined || print instanceof Function ? {} : compile('return Error')();
  const before = realm.prepareStackTrace;
  const isOther = (frame: NodeJS.CallSite) => frame.getFileName() !== __filename;
  realm.prepareStackTrace = (error, frames) => format!(error, frames.filter(isOther));
  try {
    print.apply(owner, values);
  } finally {
    realm.prepareStackTrace = before;
  }
}
