/** `crypto.subtle`, for the algorithms that the module `crypto` has: SHA, HMAC, PBKDF2 and HKDF. */

import type { Buffer } from 'buffer';
import type * as NodeCrypto from 'node:crypto';
import { completeGlobals } from '../complete-api';
import { refuse } from '../execution';
import { DOMException } from './abort';
import { afterComputing, nodeCrypto, SECRET } from './crypto';
import {
  type Algorithm,
  algorithmOf,
  BLOCK_BITS,
  copyOf,
  CryptoKey,
  fromJwk,
  type Given,
  hashOf,
  type KeySettings,
  newKey,
  secretOf,
  toJwk,
} from './crypto-key';

export { CryptoKey };

const crypto = nodeCrypto as unknown as typeof NodeCrypto;

const toArrayBuffer = (bytes: Uint8Array) => new Uint8Array(bytes).buffer;

function mac(given: Given, key: CryptoKey, data: unknown, usage: string): Buffer {
  const secret = secretOf(key, given, usage);
  return crypto.createHmac(hashOf(key.algorithm), secret).update(copyOf(data)).digest();
}

function derive(algorithm: Algorithm, key: CryptoKey, bits: number | null, usage: string): Buffer {
  const secret = secretOf(key, algorithm, usage);
  const hash = hashOf(algorithm);
  const { salt, info, iterations } = algorithm;
  const isHkdf = key.algorithm.name === 'HKDF';
  if (bits === null || bits % 8 !== 0 || (!isHkdf && iterations === 0))
    throw new DOMException('Invalid length or number of iterations', 'OperationError');
  if (bits === 0) return copyOf(new ArrayBuffer(0));
  return isHkdf
    ? copyOf(crypto.hkdfSync(hash, secret, copyOf(salt), copyOf(info), bits / 8))
    : crypto.pbkdf2Sync(secret, copyOf(salt), iterations!, bits / 8, hash);
}

function keyBitsOf(given: Given): number {
  const algorithm = algorithmOf(given, { HMAC: true });
  return algorithm.length ?? BLOCK_BITS[hashOf(algorithm)]!;
}

function isJwk(format: string): boolean {
  if (format !== 'raw' && format !== 'jwk')
    refuse(`the key format ${format} of crypto.subtle is not available in the simulation`);
  return format === 'jwk';
}

const METHODS = {
  digest: (given: Given, data: unknown) =>
    toArrayBuffer(crypto.hash(algorithmOf(given, BLOCK_BITS).name, copyOf(data), 'buffer')),
  generateKey: (...settings: KeySettings) =>
    newKey(crypto.randomBytes(keyBitsOf(settings[0]) / 8), ...settings),
  importKey: (format: string, data: object, ...settings: KeySettings) =>
    isJwk(format) ? fromJwk(data, ...settings) : newKey(copyOf(data), ...settings),
  exportKey(format: string, key: CryptoKey): object {
    if (key.extractable) return isJwk(format) ? toJwk(key) : toArrayBuffer(key[SECRET]);
    throw new DOMException('key is not extractable', 'InvalidAccessError');
  },
  sign: (given: Given, key: CryptoKey, data: unknown) =>
    toArrayBuffer(mac(given, key, data, 'sign')),
  verify: (given: Given, key: CryptoKey, signature: unknown, data: unknown) =>
    mac(given, key, data, 'verify').equals(copyOf(signature)),
  deriveBits: (algorithm: Algorithm, key: CryptoKey, bits: number | null) =>
    toArrayBuffer(derive(algorithm, key, bits, 'deriveBits')),
  deriveKey: (algorithm: Algorithm, key: CryptoKey, ...settings: KeySettings) =>
    newKey(derive(algorithm, key, keyBitsOf(settings[0]), 'deriveKey'), ...settings),
};

export class SubtleCrypto {
  readonly [Symbol.toStringTag] = 'SubtleCrypto';

  static {
    for (const [name, method] of Object.entries<(...args: never[]) => unknown>(METHODS)) {
      const isImmediate = name === 'importKey' || name === 'exportKey';
      const value = (...args: never[]) =>
        new Promise((resolve) => {
          if (isImmediate) resolve(method(...args));
          else afterComputing(resolve, method(...args));
        });
      Object.defineProperty(this.prototype, name, { value, writable: true, configurable: true });
    }
  }
}

completeGlobals({ CryptoKey, SubtleCrypto });

export const subtle = new SubtleCrypto();
