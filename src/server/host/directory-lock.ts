/**
 * Locks a data directory by listening on a Unix socket in it. A dead process leaves its socket file behind, but
 * connections to it fail.
 */

import { once } from 'node:events';
import {
  closeSync,
  existsSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
  unlinkSync,
} from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { dirname, join } from 'node:path';
import { InputError } from '../../common/input-error';
import { PRIVATE_DIRECTORY } from './file-modes';

const LOCK = 'lock';
/**
 * Maximum length of a Unix socket path on macOS; Linux allows 107 bytes. Node.js silently truncates
 * longer paths.
 */
const SOCKET_PATH_BYTES_MAX = 103;
/**
 * Errors to ignore when syncing a parent directory, which may be unreadable or on a file system
 * that cannot sync directories.
 */
const CANNOT_SYNC: readonly (string | undefined)[] = [
  'EACCES',
  'EPERM',
  'EINVAL',
  'EROFS',
  'ENOTSUP',
];
const CANNOT_WRITE = ['EROFS', 'EACCES', 'EPERM', 'ENOSPC', 'EDQUOT'];

/** No process was found to hold the lock, but the directory is read-only or its disk is full. */
export class UnwritableDirectory extends InputError {}

/**
 * Creates the directory if necessary, and holds its lock until the returned server is closed.
 * @throws InputError if another process holds the lock, or the directory is unusable
 */
export async function lockDirectory(directory: string): Promise<Server> {
  try {
    mkdirSync(directory, { recursive: true, mode: PRIVATE_DIRECTORY });
    // Sync the parents of any empty directory, not only of one created just now. An operator or a
    // crashed process may have created it without syncing.
    if (readdirSync(directory).length === 0) syncAncestors(realpathSync(directory));
    const path = join(directory, LOCK);
    const isShort = Buffer.byteLength(path) <= SOCKET_PATH_BYTES_MAX;
    const lock = await (isShort ? acquire(path) : acquireByAlias(directory));
    if (lock !== undefined) return lock;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const Failure = CANNOT_WRITE.includes(code ?? '') ? UnwritableDirectory : InputError;
    throw new Failure(directory, `this path cannot be used as a data directory: ${message}`);
  }
  throw new InputError(
    directory,
    'the data directory is locked by another process; stop that process first',
  );
}

/**
 * Syncs all parent directories. A new directory survives a power loss only once its parent is
 * synced.
 */
function syncAncestors(directory: string): void {
  const parent = dirname(directory);
  if (parent === directory) return;
  let fd: number | undefined;
  try {
    fd = openSync(parent, 'r');
    fsyncSync(fd);
  } catch (error) {
    if (!CANNOT_SYNC.includes((error as NodeJS.ErrnoException).code)) throw error;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
  syncAncestors(parent);
}

/**
 * Acquires the lock by listening on its socket. Resolves with undefined if another process holds
 * the lock.
 */
async function acquire(path: string): Promise<Server | undefined> {
  const lock = await listenOn(path);
  if (lock !== undefined || (await isListening(path))) return lock;
  // Some backup tools restore a socket as an empty file.
  const stats = lstatSync(path);
  if (stats.isFile() && stats.size > 0)
    throw new Error(`its file "${LOCK}" was not created by ringsim; move that file elsewhere`);
  unlinkSync(path);
  return listenOn(path);
}

async function acquireByAlias(directory: string): Promise<Server | undefined> {
  // First check whether an older release holds the lock. Older releases listen on the overlong
  // path, which Node.js truncates.
  if (await isListening(join(directory, LOCK))) return undefined;
  const { path, release } = shortAlias(directory);
  let lock: Server | undefined;
  try {
    lock = await acquire(join(path, LOCK));
    // Keep the directory's short alias until the lock is released, because closing the server
    // unlinks the socket file through that alias.
    return lock?.once('close', release);
  } finally {
    if (lock === undefined) release();
  }
}

/**
 * Creates a short alias for a directory whose path is too long for a Unix socket. Prefers a /proc
 * path to a symlink in /tmp, which may be read-only in a container.
 */
function shortAlias(directory: string): { path: string; release: () => void } {
  if (existsSync('/proc/self/fd')) {
    const fd = openSync(directory, 'r');
    return {
      path: `/proc/self/fd/${fd}`,
      release: () => {
        closeSync(fd);
      },
    };
  }
  // Use /tmp instead of TMPDIR, whose path may itself be too long.
  const temporary = mkdtempSync('/tmp/ringsim-');
  const path = join(temporary, 'data');
  symlinkSync(realpathSync(directory), path);
  return {
    path,
    release: () => {
      rmSync(temporary, { recursive: true, force: true });
    },
  };
}

/** Listens on a Unix socket. Resolves with undefined if the socket file already exists. */
async function listenOn(path: string): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy());
  server.listen(path);
  try {
    await once(server, 'listening');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') return undefined;
    throw error;
  }
  return server.unref();
}

function isListening(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', () => {
      resolve(false);
    });
  });
}
