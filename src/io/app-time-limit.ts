/** Stops a runaway program whose steps are not counted, since a test's timeout cannot interrupt it. */

import { createContext, Script } from 'node:vm';
import { Apps } from '../experiment/apps/apps';

/** @param limitMs wall-clock time, so it must allow for a busy machine */
export function limitAppTime(limitMs = 60_000): void {
  const script = new Script('slice()');
  let context: object | undefined;
  Apps.withTimeLimit = (slice, apps) => {
    context = Object.assign(context ?? createContext(), { slice });
    try {
      return script.runInContext(context, { timeout: limitMs, displayErrors: false }) as boolean;
    } catch (error) {
      const isTimeout = (error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
      if (!isTimeout) throw error;
      throw apps.timeoutError(`timed out after ${limitMs / 1000} s`) ?? error;
    }
  };
}
