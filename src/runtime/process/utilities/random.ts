/** Randomness from the host's stream. */

import { Buffer } from 'buffer';
import { host } from '../current-realm';
import { noteInstantWork } from '../differences';
import { callHost, spend } from '../execution';
import { nextTick } from '../jobs';
import { outOfRange, invalidType } from '../node-errors';
import { bytesOf } from './buffer';

/** One draw has 32 bits. */
const RANDOM_VALUES = 0x1_0000_0000;
const RANDOM_VALUES_BYTES_MAX = 65_536;

export function random(): number {
  spend(1);
  return host.random();
}

/** The offset and the size count the elements of a typed array. */
function fill<T extends ArrayBufferView | ArrayBuffer>(target: T, offset = 0, size?: number): T {
  const all = bytesOf(target, 'buf');
  const unit = (target as Partial<Uint8Array>).BYTES_PER_ELEMENT ?? 1;
  const start = offset * unit;
  const end = size === undefined ? all.length : (offset + size) * unit;
  if (!(start >= 0 && start <= end && end <= all.length)) throw outOfRange('size + offset');
  callHost(() => {
    for (let index = start; index < end; index++) all[index] = host.random() * 256;
  });
  return target;
}

/** Returns a value, or passes it to the callback if there is one. */
function deliver<T>(value: T, callback: unknown): T | undefined {
  if (typeof callback !== 'function') return value;
  noteInstantWork('random bytes');
  nextTick(callback as () => void, null, value);
  return undefined;
}

function randomUUID(): string {
  const bytes = fill(Buffer.alloc(16));
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

function randomInt(...args: unknown[]): number | undefined {
  const bounds = args[1] === undefined || typeof args[1] === 'function' ? [0, args[0]] : args;
  const [min, max] = bounds as [number, number];
  if (!Number.isSafeInteger(min)) throw invalidType('min', 'safe integer');
  if (!Number.isSafeInteger(max)) throw invalidType('max', 'safe integer');
  if (max <= min) throw outOfRange('max');
  const range = max - min;
  const share = range > RANDOM_VALUES ? random() + random() / RANDOM_VALUES : random();
  return deliver(min + Math.min(Math.floor(share * range), range - 1), args.at(-1));
}

function getRandomValues(array: ArrayBufferView): ArrayBufferView {
  const refusal = (name: string, message: string) => Object.assign(new Error(message), { name });
  if (!/Int/i.test(String(Reflect.get(array, Symbol.toStringTag))))
    throw refusal('TypeMismatchError', 'The data argument must be an integer-type TypedArray');
  if (array.byteLength > RANDOM_VALUES_BYTES_MAX)
    throw refusal('QuotaExceededError', 'The requested length exceeds 65,536 bytes');
  return fill(array);
}

export const randomFunctions = {
  getRandomValues,
  randomFillSync: fill,
  randomFill(...args: [ArrayBuffer, ...number[]]): void {
    const callback = args.pop();
    deliver(fill(...args), callback);
  },
  randomBytes: (size: number, callback?: unknown) => deliver(fill(Buffer.alloc(size)), callback),
  randomInt,
  randomUUID,
};
