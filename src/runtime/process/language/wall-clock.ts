import { host } from '../current-realm';
import { callHost } from '../execution';

/** Reads the machine's wall clock, and reports that the program depends on it. */
export function wallMs(): number {
  host.onWallClock?.();
  return Math.floor(callHost(() => host.wallMs()));
}
