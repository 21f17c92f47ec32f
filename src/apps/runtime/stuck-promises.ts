/**
 * Finds a promise that wraps a Redis command and that nothing is left to settle, whichever client
 * sent the command. Other promises are not judged, because an idle worker also waits for one.
 */

import type { Services } from '../services';
import { commandCount } from './command-sites';
import { host } from './current-realm';
import { currentSite } from './execution';

type Executor = (...settle: ((value: unknown) => void)[]) => void;

const pending = new Set<{ readonly site: ReturnType<typeof currentSite> }>();
/** Whether the program has created a promise that cannot settle, to wait forever on purpose. */
let isParked = false;

export function watchPromise(executor: Executor): Executor {
  isParked ||= executor.length === 0;
  return (...settle) => {
    const [promise, before] = [{ site: currentSite() }, commandCount];
    let isCall = false;
    pending.add(promise);
    try {
      executor(
        ...settle.map((each) => (value: unknown) => {
          pending.delete(promise);
          each(value);
        }),
      );
      isCall = commandCount > before;
    } finally {
      if (!isCall) pending.delete(promise);
    }
  };
}

/** Called when the process has no timer and no signal handler. */
export function reportStuckPromises(): void {
  if (pending.size === 0 || isParked || host.expectsInput()) return;
  for (const { site } of pending) (host.services as Services).dropped('', site);
  pending.clear();
}
