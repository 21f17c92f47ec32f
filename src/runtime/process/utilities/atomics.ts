/** The engine's `Atomics`, for a process that has one thread. */

import { realm } from '../current-realm';
import { rejectApi, unsupportedApi } from '../unsupported';

const native = realm.natives.Atomics as typeof globalThis.Atomics & Record<string, unknown>;
const NAMES = 'add and compareExchange exchange isLockFree load notify or store sub xor';

export const Atomics = {
  ...Object.fromEntries(NAMES.split(' ').map((name) => [name, native[name]])),
  wait(array: Int32Array, index: number, expected: number, timeoutMs = Infinity): string {
    if (native.load(array, index) !== expected) return 'not-equal';
    // Simulated time passes only between the turns of a process.
    return timeoutMs <= 0 ? 'timed-out' : rejectApi('an Atomics.wait that blocks');
  },
  waitAsync: unsupportedApi('Atomics.waitAsync'),
};
