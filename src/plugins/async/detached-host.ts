/** The host of the instance of a module that is on no node, and provides the plug-in's definition. */

import type { Machine } from '../../runtime/machine/machine';
import { unsupported } from '../../runtime/process/execution';
import type { Boot } from './boot';

/** Its multiples spread evenly over a word. */
const GOLDEN_RATIO = 0x9e3779b9;
const NO_CLOCKS = 'only a node has clocks, timers and random numbers; in a property, use run.now';
const NO_MACHINE = 'only a node has files and sockets; let inspect() return what a property needs';

/**
 * Top-level code may use the host, without any effect. After `onLoaded`, only properties and other
 * functions of the definition run, and any use stops the run.
 */
export function detachedHost(machine: () => Machine): { host: Boot['host']; onLoaded: () => void } {
  let isLoading = true;
  let draws = 0;
  const ignore = () => (isLoading ? 0 : unsupported(NO_CLOCKS));
  const host = {
    self: 0,
    boot: 0,
    machine,
    wallNow: ignore,
    monotonicNow: ignore,
    setTimer: ignore,
    cancel: ignore,
    send: ignore,
    // The numbers vary, because a library may draw until it gets a new one.
    random: { below: () => ignore() + (Math.imul(++draws, GOLDEN_RATIO) >>> 0) },
  };
  const onLoaded = () => {
    isLoading = false;
    Object.defineProperty(host, 'machine', { get: () => unsupported(NO_MACHINE) });
  };
  return { host: host as unknown as Boot['host'], onLoaded };
}
