/** Stops a runaway program whose steps are not counted, since a test's timeout cannot interrupt it. */

import { createContext, Script } from 'node:vm';
import { Apps } from '../experiment/apps/apps';
import { UnsupportedError } from '../simulation/execution-context';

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
      const source = isTimeout ? apps.abortTurn() : undefined;
      if (source === undefined) throw error;
      const problem = `the program timed out after ${limitMs / 1000} s`;
      throw new UnsupportedError(source, `${problem}; look for a slow loop or regular expression`);
    }
  };
}
