/** The keys of `crypto.subtle`, and the algorithms that they are for. */

import { Buffer } from 'buffer';
import { refuse } from '../execution';
import { invalidType } from '../node-errors';
import { DOMException } from './abort';
import { bytesOf } from './buffer';
import { SECRET } from './crypto';

export interface Algorithm {
  readonly name: string;
  readonly hash?: Algorithm | string;
  readonly length?: number;
  readonly salt?: unknown;
  readonly info?: unknown;
  readonly iterations?: number;
}
export type Given = Algorithm | string;
export type KeySettings = [algorithm: Given, extractable: boolean, usages: Iterable<string>];

/** The size of each hash function's block, which is also that of a generated key. */
export const BLOCK_BITS: Record<string, number> = {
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
const UNSUPPORTED = /^(AES|RSA|EC|ED|X\d|ML-|CHACHA|ARGON2|KMAC|KT\d|SHA3|(C|TURBO)SHAKE)/;

/** It is an own, enumerable property, so that `assert.deepStrictEqual` compares it. */
const FIELDS = Symbol('fields');

export class CryptoKey {
  declare readonly [SECRET]: Buffer;
  declare readonly [FIELDS]: Record<string, unknown>;
  declare readonly algorithm: Algorithm;
  declare readonly extractable: boolean;
  declare readonly usages: readonly string[];

  static {
    for (const name of ['type', 'algorithm', 'extractable', 'usages'])
      Object.defineProperty(this.prototype, name, {
        configurable: true,
        get(this: Partial<CryptoKey>) {
          return this[FIELDS]?.[name];
        },
      });
    Object.defineProperty(this.prototype, Symbol.toStringTag, {
      value: 'CryptoKey',
      configurable: true,
    });
  }
}

/** Copies bytes. Unlike the module `crypto`, Web Crypto accepts no text. */
export function copyOf(data: unknown): Buffer {
  if (typeof data === 'string') throw invalidType('data', 'ArrayBuffer, TypedArray or DataView');
  return Buffer.from(bytesOf(data, 'data'));
}

export function algorithmOf(given: Given, known: object = USAGES): Algorithm {
  const algorithm = typeof given === 'string' ? { name: given } : given;
  const name = algorithm.name.toUpperCase();
  if (name in known) return { ...algorithm, name };
  if (UNSUPPORTED.test(name))
    refuse(`the algorithm ${algorithm.name} of crypto.subtle is not available in the simulation`);
  throw new DOMException('Unrecognized algorithm name', 'NotSupportedError');
}

export const hashOf = ({ hash }: Algorithm) => algorithmOf(hash!, BLOCK_BITS).name;

export function newKey(secret: Buffer, ...[given, extractable, listed]: KeySettings): CryptoKey {
  const algorithm = algorithmOf(given);
  const wanted = [...listed];
  const { name, length = secret.length * 8 } = algorithm;
  const usages = USAGES[name]!.filter((usage) => wanted.includes(usage));
  if (usages.length === 0 || !wanted.every((usage) => usages.includes(usage)))
    throw new DOMException(`Unsupported key usage for a ${name} key`, 'SyntaxError');
  if (name !== 'HMAC' && extractable)
    throw new DOMException(`${name} keys are not extractable`, 'SyntaxError');
  if (name === 'HMAC' && length % 8 !== 0)
    refuse('an HMAC key whose length is not whole bytes is not available in the simulation');
  if (name === 'HMAC' && (length === 0 || length !== secret.length * 8))
    throw new DOMException('Invalid key length', 'DataError');
  const ofHmac = name === 'HMAC' && { length, hash: { name: hashOf(algorithm) } };
  const fields = { type: 'secret', algorithm: { name, ...ofHmac }, extractable, usages };
  return Object.assign(new CryptoKey(), { [SECRET]: secret, [FIELDS]: fields });
}

export function secretOf(key: CryptoKey, given: Given, usage: string): Buffer {
  const { name } = algorithmOf(given);
  if (name === key.algorithm.name && key.usages.includes(usage)) return key[SECRET];
  throw new DOMException(`Unable to use this key to ${usage}`, 'InvalidAccessError');
}

interface Jwk {
  readonly kty?: string;
  readonly k?: string;
  readonly alg?: string;
  readonly use?: string;
  readonly ext?: boolean;
  readonly key_ops?: readonly string[];
}

export function toJwk({ usages, algorithm, [SECRET]: secret }: CryptoKey): Jwk {
  const alg = hashOf(algorithm).replace('SHA-', 'HS');
  return { key_ops: usages, ext: true, alg, kty: 'oct', k: secret.toString('base64url') };
}

export function fromJwk(jwk: Jwk, ...settings: KeySettings): CryptoKey {
  const key = newKey(Buffer.from(jwk.k ?? '', 'base64url'), ...settings);
  const { kty, alg = toJwk(key).alg, use = 'sig', ext, key_ops: allowed = key.usages } = jwk;
  const isForHmac = kty === 'oct' && alg === toJwk(key).alg && use === 'sig';
  const allowsExport = ext !== false || !key.extractable;
  if (isForHmac && allowsExport && key.usages.every((usage) => allowed.includes(usage))) return key;
  throw new DOMException('The JWK does not match the algorithm or the usages', 'DataError');
}
