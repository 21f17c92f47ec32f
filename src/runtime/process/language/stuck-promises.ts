/**
 * Finds a promise that wraps a Redis command and that nothing is left to settle, whichever client
 * sent the command. Other promises are only listed, because an idle worker also waits for one.
 */

import type { SourceSite } from '../../process-types';
import type { Services } from '../../services';
import { commandCount } from '../redis/command-sites';
import { host, program } from '../current-realm';
import { currentSite } from '../execution';

type Settle<T = unknown> = (value: T) => void;
type Executor<T> = (resolve: Settle<T>, reject: Settle) => void;

const LONG_WAIT_MS = 1000;

/** Oldest first. */
const pending = new Set<{ site: SourceSite | undefined; sinceMs: number; isCall: boolean }>();
/** Whether the program has created a promise that cannot settle, to wait forever on purpose. */
let isParked = false;

export function watchPromise<T>(executor: Executor<T>): Executor<T> {
  if (typeof executor !== 'function' || program.plugin) return executor;
  isParked ||= executor.length === 0;
  return (resolve, reject) => {
    const promise = { site: currentSite(), sinceMs: host.monotonicMs(), isCall: false };
    const before = commandCount;
    const watch =
      <V>(settle: Settle<V>) =>
      (value: V) => {
        pending.delete(promise);
        settle(value);
      };
    pending.add(promise);
    try {
      executor(watch(resolve), watch(reject));
      promise.isCall = commandCount > before;
    } catch (error) {
      pending.delete(promise);
      throw error;
    }
  };
}

/** Called when the process has no timer and no signal handler. */
export function reportStuckPromises(): void {
  if (pending.size === 0 || isParked || host.expectsInput()) return;
  for (const promise of pending)
    if (promise.isCall && pending.delete(promise))
      (host.services as Services).dropped('', promise.site);
}

export function longWaits(): Map<SourceSite, number> {
  const waits = new Map<SourceSite, number>();
  for (const { site, sinceMs } of pending) {
    const ms = Math.floor(host.monotonicMs() - sinceMs);
    if (site !== undefined && ms >= LONG_WAIT_MS && !waits.has(site)) waits.set(site, ms);
  }
  return waits;
}
