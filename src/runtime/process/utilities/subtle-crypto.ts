/** `crypto.subtle`, for the algorithms that the module `crypto` has: SHA, HMAC, PBKDF2 and HKDF. */

import { Buffer } from 'buffer';
import type * as NodeCrypto from 'node:crypto';
import { partialApi } from '../complete-api';
import { refuse } from '../execution';
import { timerFunctions } from '../timers';
import { DOMException } from './abort';
import { bytesOf } from './buffer';
import { nodeCrypto } from './crypto';

interface Algorithm {
  readonly name: string;
  readonly hash?: Algorithm | string;
  readonly length?: number;
  readonly salt?: unknown;
  readonly info?: unknown;
  readonly iterations?: number;
}
type Given = Algorithm | string;

const crypto = nodeCrypto as unknown as typeof NodeCrypto;

/** The size of each hash function's block, which is also that of a generated key. */
const BLOCK_BITS: Record<string, number> = {
  'SHA-1': 512,
  'SHA-256': 512,
  'SHA-384': 1024,
  'SHA-512': 1024,
};
const DERIVING = ['deriveKey', 'deriveBits'];
const USAGES: Record<string, string[]> = {
  HMAC: ['sign', 'verify'],
  PBKDF2: DERIVING,
  HKDF: DERIVING,
};

const keys = new WeakMap<object, Record<string, unknown> & { readonly secret: Buffer }>();

export class CryptoKey {
  declare readonly algorithm: Algorithm;
  declare readonly extractable: boolean;
  declare readonly usages: readonly string[];

  static {
    for (const name of ['type', 'algorithm', 'extractable', 'usages'])
      Object.defineProperty(this.prototype, name, {
        get(this: object) {
          return keys.get(this)?.[name];
        },
      });
    Object.defineProperty(this.prototype, Symbol.toStringTag, { value: 'CryptoKey' });
  }
}

const copyOf = (data: unknown) => Buffer.from(bytesOf(data, 'data'));
const toArrayBuffer = (bytes: Uint8Array | ArrayBuffer) => new Uint8Array(copyOf(bytes)).buffer;

function algorithmOf(given: Given, known: object): Algorithm {
  const algorithm = typeof given === 'string' ? { name: given } : given;
  const name = algorithm.name.toUpperCase();
  if (!(name in known))
    refuse(`the algorithm ${algorithm.name} of crypto.subtle is not available in the simulation`);
  return { ...algorithm, name };
}

const hashOf = ({ hash }: Algorithm) => algorithmOf(hash!, BLOCK_BITS).name;

function newKey(secret: Buffer, given: Given, extractable: boolean, usages: string[]): CryptoKey {
  const algorithm = algorithmOf(given, USAGES);
  const { name } = algorithm;
  if (usages.length === 0 || !usages.every((usage) => USAGES[name]!.includes(usage)))
    throw new DOMException(`Unsupported key usage for a ${name} key`, 'SyntaxError');
  if (name === 'HMAC' && secret.length === 0)
    throw new DOMException('Zero-length key is not supported', 'DataError');
  const fields = name === 'HMAC' && {
    hash: { name: hashOf(algorithm) },
    length: secret.length * 8,
  };
  const key = new CryptoKey();
  keys.set(key, { type: 'secret', algorithm: { name, ...fields }, extractable, usages, secret });
  return key;
}

function secretOf(key: CryptoKey, given: Given, usage: string): Buffer {
  if (algorithmOf(given, USAGES).name === key.algorithm.name && key.usages.includes(usage))
    return keys.get(key)!.secret;
  throw new DOMException(`Unable to use this key to ${usage}`, 'InvalidAccessError');
}

function mac(given: Given, key: CryptoKey, data: unknown, usage: string): Buffer {
  const secret = secretOf(key, given, usage);
  return crypto.createHmac(hashOf(key.algorithm), secret).update(copyOf(data)).digest();
}

function derive(algorithm: Algorithm, key: CryptoKey, bits: number, usage: string): Buffer {
  const [secret, hash] = [secretOf(key, algorithm, usage), hashOf(algorithm)];
  if (bits % 8 !== 0) throw new DOMException('length must be a multiple of 8', 'OperationError');
  const { salt, info, iterations } = algorithm;
  return key.algorithm.name === 'HKDF'
    ? copyOf(crypto.hkdfSync(hash, secret, copyOf(salt), copyOf(info), bits / 8))
    : crypto.pbkdf2Sync(secret, copyOf(salt), iterations!, bits / 8, hash);
}

function keyBitsOf(given: Given): number {
  const algorithm = algorithmOf(given, { HMAC: true });
  return algorithm.length ?? BLOCK_BITS[hashOf(algorithm)]!;
}

function checkFormat(format: string): void {
  if (format !== 'raw' && format !== 'jwk')
    refuse(`the key format ${format} of crypto.subtle is not available in the simulation`);
}

type KeySettings = [algorithm: Given, extractable: boolean, usages: string[]];

const METHODS = {
  digest: (given: Given, data: unknown) =>
    toArrayBuffer(crypto.hash(algorithmOf(given, BLOCK_BITS).name, copyOf(data), 'buffer')),
  generateKey: (...settings: KeySettings) =>
    newKey(crypto.randomBytes(keyBitsOf(settings[0]) / 8), ...settings),
  importKey(format: string, data: { k?: string }, ...settings: KeySettings): CryptoKey {
    checkFormat(format);
    const secret = format === 'jwk' ? Buffer.from(data.k ?? '', 'base64url') : copyOf(data);
    return newKey(secret, ...settings);
  },
  exportKey(format: string, key: CryptoKey): object {
    checkFormat(format);
    // Node.js 20 deviates from the standard with this name.
    if (!key.extractable)
      throw new DOMException('key is not extractable', 'InvalidAccessException');
    const secret = keys.get(key)!.secret;
    if (format === 'raw') return toArrayBuffer(secret);
    const alg = hashOf(key.algorithm).replace('SHA-', 'HS');
    return { key_ops: key.usages, ext: true, kty: 'oct', k: secret.toString('base64url'), alg };
  },
  sign: (given: Given, key: CryptoKey, data: unknown) =>
    toArrayBuffer(mac(given, key, data, 'sign')),
  verify: (given: Given, key: CryptoKey, signature: unknown, data: unknown) =>
    mac(given, key, data, 'verify').equals(copyOf(signature)),
  deriveBits: (algorithm: Algorithm, key: CryptoKey, bits: number) =>
    toArrayBuffer(derive(algorithm, key, bits, 'deriveBits')),
  deriveKey: (algorithm: Algorithm, key: CryptoKey, ...settings: KeySettings) =>
    newKey(derive(algorithm, key, keyBitsOf(settings[0]), 'deriveKey'), ...settings),
};

/** Node.js computes in another thread, so other callbacks can run before the result arrives. */
function asynchronous(method: (...args: never[]) => unknown) {
  return (...args: never[]) =>
    new Promise((resolve) => timerFunctions.setImmediate(resolve, method(...args)));
}

export const subtle = partialApi(
  'crypto.subtle',
  Object.fromEntries(Object.entries(METHODS).map(([name, each]) => [name, asynchronous(each)])),
  { members: 'encrypt decrypt wrapKey unwrapKey', tag: 'SubtleCrypto' },
);
