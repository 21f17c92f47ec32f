/** Aborts a handler that does not return, which neither a test's timeout nor a signal can do. */

import { createContext, Script } from 'node:vm';
import { runLimits } from '../application/run-limits';
import { isInspected } from '../runtime/compiler/inspector';
import { HangError } from '../simulation/hang-error';
import { isHeapFull } from './heap-limit';

/** Each timeout starts a thread, so the slices of this many seconds share one. */
const TURN_SECONDS = 0.1;
/** Unlike the other clocks, `uptime` keeps running under fake timers. Runs may not look it up. */
const uptime = process.uptime.bind(process);

/** @param limitMs wall-clock time, so it must allow for a busy machine */
export function limitHandlerTime(limitMs = 60_000): void {
  const script = new Script('turn()');
  let context: object | undefined;
  runLimits.handlerMs = limitMs;
  runLimits.isHeapFull = isHeapFull;
  runLimits.repeat = (slice, timeout) => {
    const turn = () => {
      const end = uptime() + TURN_SECONDS;
      while (!slice()) if (uptime() > end) return false;
      return true;
    };
    context = Object.assign(context ?? createContext(), { turn });
    // A handler may wait at a breakpoint for any time.
    const isLimited = timeout < Infinity && !isInspected();
    const options = { displayErrors: false, ...(isLimited && { timeout }) };
    try {
      while (script.runInContext(context, options) === false);
    } catch (error) {
      const isTimeout = (error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
      throw isTimeout ? new HangError(`timed out after ${timeout / 1000} s`) : error;
    }
  };
}
