/** Validates the arguments of the client library, which JavaScript callers may get wrong. */

import { splitHostPort } from '../../common/host-port';
import {
  CACHE_DEFAULTS,
  CACHE_ENTRIES_MAX,
  CACHE_POLICIES,
  type CacheOptions,
  PREFETCH_MODES,
  PREFETCHES_MAX,
} from '../../node/client/cache/cache-options';
import { addressOf } from '../../host/base/contact';
import { parseInteger } from '../../hash-table/data/numbers';
import { INTERNAL_KEY_PREFIX, KEY_BYTES_MAX, VALUE_BYTES_MAX } from '../../hash-table/data/record';
import type { StoredRecord } from '../../host/stored-record';
import { decodeContext, INVALID_CONTEXT } from '../../node/redis/commands/context-token';
import { ClientError } from './client-error';
import { checkOptions } from './options';
import type { ClientCacheOptions } from './types';

/** The longest delay that `setTimeout` supports. */
const TIMEOUT_MS_MAX = 0x7fff_ffff;
const PORT_MAX = 65_535;
const LONE_SURROGATE = /\p{Surrogate}/u;

export function parseAddresses(given: unknown): string[] {
  const list: unknown = typeof given === 'string' ? given.split(',') : given;
  if (!Array.isArray(list) || list.length === 0)
    throw invalid('address', "must be host:port or a list of them, such as 'localhost:7001'");
  return [...new Set(list.map((text) => parseAddress(String(text).trim())))];
}

function parseAddress(text: string): string {
  const { host = '', port: digits = '0' } = splitHostPort(text) ?? {};
  const port = Number(digits);
  if (port >= 1 && port <= PORT_MAX) return addressOf({ host, port });
  throw invalid('address', `must be host:port, got ${JSON.stringify(text)}`);
}

export function checkKey(key: unknown): string {
  if (typeof key !== 'string' || key === '') throw invalid('key', 'must be a non-empty string');
  if (key.startsWith(INTERNAL_KEY_PREFIX)) throw invalid('key', 'must not start with U+0000');
  if (LONE_SURROGATE.test(key)) throw invalid('key', 'must not contain a lone surrogate');
  checkSize('key', Buffer.byteLength(key), KEY_BYTES_MAX);
  return key;
}

/** Returns the value's bytes as a Latin-1 string (one character per byte). */
export function encodeValue(value: unknown, name = 'value'): string {
  if (typeof value !== 'string' && !ArrayBuffer.isView(value))
    throw invalid(name, 'must be a string or a Uint8Array');
  const bytes =
    typeof value === 'string'
      ? Buffer.from(value)
      : Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  checkSize(name, bytes.length, VALUE_BYTES_MAX);
  return bytes.toString('latin1');
}

export function parseContext(key: string, token: unknown): StoredRecord | undefined {
  if (token === undefined) return undefined;
  const context = typeof token === 'string' ? decodeContext(key, token) : undefined;
  if (context === undefined) throw invalid('context', INVALID_CONTEXT);
  return context;
}

export function checkTimeout(timeoutMs: number): number {
  return checkInteger('timeoutMs', timeoutMs, TIMEOUT_MS_MAX);
}

/** Returns 0 for a value that never expires. */
export function checkTtl(ttlMs: number | undefined): number {
  return ttlMs === undefined ? 0 : requireTtl(ttlMs);
}

export function requireTtl(ttlMs: number): number {
  return checkInteger('ttlMs', ttlMs, Number.MAX_SAFE_INTEGER);
}

export function checkWait(waitMs: unknown): number {
  if (typeof waitMs === 'number' && waitMs >= 0) return waitMs;
  throw invalid('waitMs', `must be a number from 0 to Infinity, got ${String(waitMs)}`);
}

/** Returns the amount of an increment as decimal text. */
export function encodeAmount(amount: unknown): string {
  const isExact = typeof amount === 'bigint' || Number.isSafeInteger(amount);
  const text = String(amount);
  if (isExact && parseInteger(text) !== undefined) return text;
  const given = typeof amount === 'string' ? 'a string' : text;
  throw invalid('amount', `must be a safe integer or a signed 64-bit bigint, got ${given}`);
}

export function checkCache(cache: ClientCacheOptions | undefined): CacheOptions | undefined {
  if (cache === undefined) return undefined;
  checkOptions('cache', cache, [
    'policy',
    'ttlMs',
    'maxEntries',
    'maxBytes',
    'prefetch',
    'prefetchDepth',
  ]);
  const {
    policy,
    ttlMs = CACHE_DEFAULTS.ttlTicks,
    maxEntries = CACHE_DEFAULTS.maxEntries,
    maxBytes = CACHE_DEFAULTS.maxBytes,
    prefetch = CACHE_DEFAULTS.prefetch,
    prefetchDepth = CACHE_DEFAULTS.prefetchDepth,
  } = cache;
  return {
    policy: checkChoice('cache.policy', policy, CACHE_POLICIES),
    ttlTicks: checkInteger('cache.ttlMs', ttlMs, TIMEOUT_MS_MAX),
    maxEntries: checkInteger('cache.maxEntries', maxEntries, CACHE_ENTRIES_MAX),
    maxBytes: checkInteger('cache.maxBytes', maxBytes, Number.MAX_SAFE_INTEGER),
    prefetch: checkChoice('cache.prefetch', prefetch, PREFETCH_MODES),
    prefetchDepth: checkInteger('cache.prefetchDepth', prefetchDepth, PREFETCHES_MAX),
  };
}

function checkChoice<T extends string>(name: string, value: T, choices: readonly T[]): T {
  if (choices.includes(value)) return value;
  throw invalid(name, `must be one of ${choices.join(', ')}, got ${JSON.stringify(value)}`);
}

function checkInteger(name: string, value: number, max: number): number {
  if (Number.isInteger(value) && value >= 1 && value <= max) return value;
  throw invalid(name, `must be an integer from 1 to ${max}, got ${String(value)}`);
}

function checkSize(name: string, bytes: number, max: number): void {
  if (bytes > max) throw invalid(name, `has ${bytes} bytes, but the limit is ${max}`);
}

function invalid(name: string, problem: string): ClientError {
  return new ClientError('INVALID_ARGUMENT', `${name} ${problem}`);
}
