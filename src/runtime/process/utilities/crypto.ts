/** The module `crypto`: hashes, secret keys and key derivation. */

import { Buffer } from 'buffer';
import type { CHash } from '@noble/hashes/utils.js';
import { Transform, type TransformCallback, type TransformOptions } from 'stream';
import { failure } from '../node-errors';
import { timerFunctions } from '../timers';
import { rejectApi, rejectOptions } from '../unsupported';
import { bytesOf } from './buffer';
import { randomFunctions } from './random';

type State = ReturnType<CHash['create']>;

/** Many packages import `crypto` and never call it. */
const noble = {
  hmac: () => (require('@noble/hashes/hmac.js') as typeof import('@noble/hashes/hmac.js')).hmac,
  hkdf: () => (require('@noble/hashes/hkdf.js') as typeof import('@noble/hashes/hkdf.js')).hkdf,
  pbkdf2: () =>
    (require('@noble/hashes/pbkdf2.js') as typeof import('@noble/hashes/pbkdf2.js')).pbkdf2,
};

const HASHES = ['md5', 'sha1', 'sha224', 'sha256', 'sha384', 'sha512'];

function algorithmOf(given: string): CHash {
  const name = given.toLowerCase().replace(/^rsa-|-/g, '');
  if (!HASHES.includes(name)) rejectApi(`the hash function ${given}`);
  const family: unknown = /^(md5|sha1)$/.test(name)
    ? require('@noble/hashes/legacy.js')
    : require('@noble/hashes/sha2.js');
  return (family as Record<string, CHash>)[name]!;
}

function encoded(bytes: Uint8Array, encoding?: string): Buffer | string {
  const buffer = Buffer.from(bytes);
  return encoding && Buffer.isEncoding(encoding) ? buffer.toString(encoding) : buffer;
}

/** The bytes of a key. It is an enumerable property, so that `assert.deepStrictEqual` compares it. */
export const SECRET = Symbol('secret');

class KeyObject {
  readonly type = 'secret';
  readonly [SECRET]: Buffer;

  constructor(bytes: Uint8Array) {
    this[SECRET] = Buffer.from(bytes);
  }

  get symmetricKeySize(): number {
    return this[SECRET].length;
  }

  export(options?: { format?: string }): unknown {
    if (options?.format !== 'jwk') return Buffer.from(this[SECRET]);
    return { kty: 'oct', k: this[SECRET].toString('base64url') };
  }

  equals(other: KeyObject): boolean {
    return this[SECRET].equals(other[SECRET]);
  }
}

const keyBytes = (key: unknown, encoding?: BufferEncoding) =>
  bytesOf(Reflect.get(Object(key) as object, SECRET) ?? key, 'key', encoding);

/** Libraries tell a secret from an asymmetric key by trying to parse it as one. */
const keyParser = (name: string) => (key: unknown) => {
  const isText = typeof key === 'string' || key instanceof Uint8Array;
  if (!isText || Buffer.from(key).includes('-----BEGIN ')) rejectApi(`crypto.${name}`);
  throw failure('ERR_OSSL_UNSUPPORTED', 'error:1E08010C:DECODER routines::unsupported');
};

const finalized = () => failure('ERR_CRYPTO_HASH_FINALIZED', 'Digest already called');

class Digest extends Transform {
  #state: State | undefined;

  constructor(state: State, options?: TransformOptions) {
    super(options);
    rejectOptions('crypto', options, ['outputLength']);
    this.#state = state;
  }

  protected get _state(): State {
    if (this.#state) return this.#state;
    throw finalized();
  }

  /** Returns the result, which is empty if an earlier call has taken it. */
  protected _finish(): Uint8Array {
    const bytes = this.#state?.digest() ?? new Uint8Array();
    this.#state = undefined;
    return bytes;
  }

  update(data: unknown, encoding?: BufferEncoding): this {
    this._state.update(bytesOf(data, 'data', encoding));
    return this;
  }

  override _transform(chunk: Buffer, encoding: BufferEncoding, done: TransformCallback): void {
    this.update(chunk, encoding);
    done();
  }
}

class Hash extends Digest {
  /** The stream and `digest` can each return the result once. */
  #result: Uint8Array | undefined;
  #isDigested = false;

  constructor(algorithm: string | Hash, options?: TransformOptions) {
    const isCopy = algorithm instanceof Hash;
    super(isCopy ? (algorithm._state.clone() as State) : algorithmOf(algorithm).create(), options);
  }

  copy(options?: TransformOptions): Hash {
    return new Hash(this, options);
  }

  digest(encoding?: string): Buffer | string {
    if (this.#isDigested) throw finalized();
    this.#isDigested = true;
    return encoded((this.#result ??= this._finish()), encoding);
  }

  override _flush(done: TransformCallback): void {
    done(null, encoded((this.#result ??= this._finish())));
  }
}

class Hmac extends Digest {
  constructor(algorithm: string, key: unknown, options?: TransformOptions) {
    super(noble.hmac().create(algorithmOf(algorithm), keyBytes(key, options?.encoding)), options);
  }

  digest(encoding?: string): Buffer | string {
    return encoded(this._finish(), encoding);
  }

  override _flush(done: TransformCallback): void {
    done(null, this.digest());
  }
}

/** Node.js computes in another thread. Without a delay, no request could race with that work. */
export function afterComputing(callback: unknown, ...results: unknown[]): void {
  timerFunctions.setTimeout(callback as () => void, 1, ...results);
}

function outputLength(bytes: number): number {
  if (bytes === 0) throw new Error('Deriving bits failed');
  return bytes;
}

const DERIVATIONS = {
  pbkdf2: (password: unknown, salt: unknown, c: number, length: number, hash: string) =>
    encoded(
      noble.pbkdf2()(algorithmOf(hash), keyBytes(password), keyBytes(salt), {
        c,
        dkLen: outputLength(length),
      }),
    ),
  hkdf: (hash: string, key: unknown, salt: unknown, info: unknown, length: number) =>
    noble.hkdf()(
      algorithmOf(hash),
      keyBytes(key),
      keyBytes(salt),
      keyBytes(info),
      outputLength(length),
    ).buffer,
};

export const nodeCrypto: Record<string, unknown> = {
  ...randomFunctions,
  Hash,
  Hmac,
  KeyObject,
  createHash: (name: string, options?: TransformOptions) => new Hash(name, options),
  createHmac: (...args: ConstructorParameters<typeof Hmac>) => new Hmac(...args),
  hash: (name: string, data: unknown, given: string | { outputEncoding?: string } = {}) =>
    encoded(
      algorithmOf(name)(bytesOf(data, 'input')),
      typeof given === 'string' ? given : (given.outputEncoding ?? 'hex'),
    ),
  createSecretKey: (key: unknown, encoding?: BufferEncoding) =>
    new KeyObject(keyBytes(key, encoding)),
  createPrivateKey: keyParser('createPrivateKey'),
  createPublicKey: keyParser('createPublicKey'),
  timingSafeEqual(a: unknown, b: unknown): boolean {
    const first = bytesOf(a, 'buf1');
    const second = bytesOf(b, 'buf2');
    if (first.length === second.length) return Buffer.compare(first, second) === 0;
    const message = 'Input buffers must have the same byte length';
    throw failure('ERR_CRYPTO_TIMING_SAFE_EQUAL_LENGTH', message, RangeError);
  },
  // Packages choose their algorithms from these lists.
  getHashes: () => [...HASHES],
  getCiphers: () => [],
  getCurves: () => [],
  getFips: () => 0,
};

for (const [name, derive] of Object.entries(DERIVATIONS)) {
  nodeCrypto[`${name}Sync`] = derive;
  nodeCrypto[name] = (...args: unknown[]) => {
    afterComputing(args.at(-1), null, Reflect.apply(derive, undefined, args));
  };
}
