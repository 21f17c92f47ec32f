/**
 * Keeps the results of the compiler's pure steps on disk. An entry is named by the hash of the
 * step's whole input and of the compiler, so it cannot be stale. Imports are always resolved again.
 */

import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { threadId } from 'node:worker_threads';
import { IS_BUNDLE, PACKAGE_ROOT } from '../../common/bundle';
import { loadEsbuild } from './esbuild';

export const CACHE_BYTES_MAX = 256 * 2 ** 20;
/** A smaller entry counts as this much, which bounds the number of files. */
const ENTRY_BYTES_MIN = 2 ** 19;
/** Also matches the bytecode that `entry/code-cache.js` saves, and abandoned temporary files. */
const ENTRY_NAME = /^[\da-f]+\.(.+\.)?(cache|tmp)$/;
const CHECKSUM_LENGTH = 64;
const WRITABLE_BY_OTHERS = 0o022;

let compiler: string | undefined;

/**
 * Returns `step(input)`. The input and the result must be JSON values, and the step must read
 * nothing else. A failure of the cache only costs time.
 */
export function cached<Input, Result>(step: (input: Input) => Result, input: Input): Result {
  const entry = attempt(() => {
    const key = sha256(JSON.stringify([(compiler ??= compilerDigest()), step.name, input]));
    return { key, directory: cacheDirectory() };
  });
  if (entry === undefined) return step(input);
  const file = join(entry.directory, `${entry.key}.cache`);
  const found = attempt(() => read(file, entry.key));
  if (found !== undefined) return found as Result;
  const result = step(input);
  attempt(() => {
    write(file, entry.key, JSON.stringify(result));
    evict(entry.directory);
  });
  return result;
}

export function sha256(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex');
}

function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

/** Hashes the compiler's code, because development builds share a version number. */
function compilerDigest(): string {
  const sourcesIn = (directory: string) =>
    fs
      .readdirSync(join(PACKAGE_ROOT, directory), { recursive: true, encoding: 'utf8' })
      .flatMap((name) => (name.endsWith('.ts') ? join(PACKAGE_ROOT, directory, name) : []));
  const files = IS_BUNDLE
    ? [__filename]
    : ['src/runtime', 'src/plugins/loading'].flatMap(sourcesIn);
  const digests = files.map((file) => sha256(fs.readFileSync(file)));
  if (files.some((file) => fs.statSync(file).ctimeMs > performance.timeOrigin))
    throw new Error('the compiler on disk may not be the one that is running');
  // The version of Node.js decides which names are those of unsupported APIs.
  return [process.version, loadEsbuild().version, ...digests].join();
}

function cacheDirectory(): string {
  const { XDG_CACHE_HOME, LOCALAPPDATA, HOME = '' } = process.env;
  const root = [XDG_CACHE_HOME, LOCALAPPDATA].find(Boolean) ?? join(HOME, '.cache');
  if (!isAbsolute(root)) throw new Error('the user has no cache directory');
  const directory = join(root, 'ringsim');
  for (const each of [root, directory])
    if (!fs.existsSync(each)) attempt(fs.mkdirSync.bind(fs, each, 0o700));
  requirePrivate(fs.statSync(directory));
  return directory;
}

/** Entries are code. Windows has neither user IDs nor modes. */
function requirePrivate({ uid, mode }: fs.Stats): void {
  if (process.getuid !== undefined && (uid !== process.getuid() || mode & WRITABLE_BY_OTHERS))
    throw new Error('another user can write to the cache');
}

function read(file: string, key: string): unknown {
  const descriptor = fs.openSync(file, 'r');
  try {
    // A user with write access to a parent may have replaced this directory after the check.
    requirePrivate(fs.fstatSync(descriptor));
    const content = fs.readFileSync(descriptor, 'utf8');
    const json = content.slice(CHECKSUM_LENGTH);
    return content.startsWith(sha256(key + json)) ? JSON.parse(json) : undefined;
  } finally {
    fs.closeSync(descriptor);
  }
}

/** Other processes and threads may be reading or writing the same entry. */
function write(file: string, key: string, json: string): void {
  const temporary = `${file}.${process.pid}.${threadId}.tmp`;
  try {
    fs.writeFileSync(temporary, sha256(key + json) + json, { flag: 'wx', mode: 0o600 });
    fs.renameSync(temporary, file);
  } finally {
    fs.rmSync(temporary, { force: true });
  }
}

/** Removes the least recently used entries, as far as the file system records reads. */
function evict(directory: string): void {
  const entries = fs.readdirSync(directory).flatMap((name) => {
    const file = join(directory, name);
    const stats = ENTRY_NAME.test(name) && fs.statSync(file, { throwIfNoEntry: false });
    return stats ? { file, size: stats.size, usedMs: Math.max(stats.atimeMs, stats.mtimeMs) } : [];
  });
  let bytes = 0;
  for (const { file, size } of entries.sort((a, b) => b.usedMs - a.usedMs)) {
    bytes += Math.max(size, ENTRY_BYTES_MIN);
    if (bytes > CACHE_BYTES_MAX) fs.rmSync(file, { force: true });
  }
}
