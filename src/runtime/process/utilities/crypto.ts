/** Randomness from the host's stream, and hashes. */

import { Buffer } from 'buffer';
import type { CHash } from '@noble/hashes/utils';
import { share } from '../built-in-changes';
import { host } from '../current-realm';
import { callHost, spend } from '../execution';
import { nextTick } from '../jobs';
import { partialApi, rejectApi } from '../unsupported';

type Data = string | Uint8Array;

/** One draw has 32 bits. */
const RANDOM_VALUES = 0x1_0000_0000;

export function random(): number {
  spend(1);
  return host.random();
}

function fill<T extends ArrayBufferView>(view: T, offset = 0, size = view.byteLength - offset): T {
  const bytes = new Uint8Array(view.buffer, view.byteOffset + offset, size);
  callHost(() => {
    for (let index = 0; index < size; index++) bytes[index] = host.random() * 256;
  });
  return view;
}

/** Returns a value, or passes it to the callback if there is one. */
function deliver<T>(value: T, callback: unknown): T | undefined {
  if (typeof callback !== 'function') return value;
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
  const bounds = args.filter((arg) => typeof arg === 'number');
  const [min = 0, max = 0] = bounds.length === 1 ? [0, ...bounds] : bounds;
  if (max <= min) throw new RangeError('The value of "max" is out of range');
  const range = max - min;
  const share = range > RANDOM_VALUES ? random() + random() / RANDOM_VALUES : random();
  return deliver(min + Math.min(Math.floor(share * range), range - 1), args.at(-1));
}

function algorithmOf(name: string): CHash {
  const { md5, sha1 } = require('@noble/hashes/legacy') as Record<string, CHash>;
  const { sha256, sha384, sha512 } = require('@noble/hashes/sha2') as Record<string, CHash>;
  const known: Record<string, CHash | undefined> = { md5, sha1, sha256, sha384, sha512 };
  return known[name.toLowerCase().replace('-', '')] ?? rejectApi(`the hash function ${name}`);
}

function bytesOf(data: Data, encoding?: BufferEncoding): Uint8Array {
  return typeof data === 'string' ? Buffer.from(data, encoding) : data;
}

class Hash {
  constructor(
    private readonly state: { update(bytes: Uint8Array): unknown; digest(): Uint8Array },
  ) {}

  update(data: Data, encoding?: BufferEncoding): this {
    this.state.update(bytesOf(data, encoding));
    return this;
  }

  digest(encoding?: BufferEncoding): Data {
    const bytes = Buffer.from(this.state.digest());
    return encoding === undefined ? bytes : bytes.toString(encoding);
  }
}

// No export leads to the class, so a library's hash would pass for plain data.
share(Hash, 'crypto.Hash');

export const webCrypto = partialApi('webcrypto', { getRandomValues: fill, randomUUID });

export const nodeCrypto = {
  webcrypto: webCrypto,
  getRandomValues: fill,
  randomFillSync: fill,
  randomBytes: (size: number, callback?: unknown) => deliver(fill(Buffer.alloc(size)), callback),
  randomInt,
  randomUUID,
  createHash: (name: string) => new Hash(algorithmOf(name).create()),
  createHmac(name: string, key: Data): Hash {
    const { hmac } = require('@noble/hashes/hmac') as typeof import('@noble/hashes/hmac');
    return new Hash(hmac.create(algorithmOf(name), bytesOf(key)));
  },
  timingSafeEqual: (a: Uint8Array, b: Uint8Array) => Buffer.compare(a, b) === 0,
};
