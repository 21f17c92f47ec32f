/**
 * Locks a data directory. A lock in the kernel decides between processes. The holder also listens on
 * a Unix socket in the directory, which is the only lock where the kernel offers none. A dead
 * process leaves its socket file behind, but connections to it fail.
 */

import { once } from 'node:events';
import {
  type BigIntStats,
  closeSync,
  existsSync,
  fstatSync,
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
import { PRIVATE_DIRECTORY } from '../../os/file-modes';
import { openLocked } from './kernel-lock';

const LOCK = 'lock';
/**
 * Maximum length of a Unix socket path on macOS; Linux allows 107 bytes. Node.js silently truncates
 * longer paths.
 */
const SOCKET_PATH_BYTES_MAX = 103;
/** Some Node.js versions pad an abstract socket's name to this length, and others do not. */
const ABSTRACT_NAME_BYTES = 108;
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

export interface DirectoryLock {
  readonly directory: string;
  /**
   * The path through which to write. On Linux, it leads to the locked directory even after another
   * one has taken its name.
   */
  readonly path: string;
  /** What must stay in place for the lock to be of use. */
  readonly held: readonly (readonly [name: string, path: string, stats: BigIntStats])[];
  close(): void;
}

/**
 * Creates the directory if necessary, and holds its lock until that is closed.
 * @throws InputError if another process holds the lock, or the directory is unusable
 */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  try {
    mkdirSync(directory, { recursive: true, mode: PRIVATE_DIRECTORY });
    // Sync the parents of any empty directory, not only of one created just now. An operator or a
    // crashed process may have created it without syncing.
    if (readdirSync(directory).length === 0) syncAncestors(realpathSync(directory));
    const lock = await acquire(directory);
    if (lock !== undefined) return lock;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const Failure = CANNOT_WRITE.includes(code ?? '') ? UnwritableDirectory : InputError;
    const cause = message.replace(/\/proc\/self\/fd\/\d+/, () => directory);
    const problem = `this path cannot be used as a data directory: ${cause}`;
    throw Object.assign(new Failure(directory, problem), { cause: error });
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

export function isSameFile(a: BigIntStats | undefined, b: BigIntStats): boolean {
  return a?.ino === b.ino && a.dev === b.dev;
}

/** Resolves with undefined if another process holds the lock. */
async function acquire(directory: string): Promise<DirectoryLock | undefined> {
  const opened = openLocked(directory);
  if (opened === undefined) return undefined;
  const stats = fstatSync(opened.fd, { bigint: true });
  const path = existsSync('/proc/self/fd') ? `/proc/self/fd/${opened.fd}` : directory;
  const socketPath = join(path, LOCK);
  let substitute: Server | undefined;
  let socket: Server | undefined;
  const release = () => {
    substitute?.close();
    closeSync(opened.fd);
    // Closing a server unlinks its path, which may be someone else's socket by now. A path through
    // the descriptor no longer leads there.
    socket?.close();
  };
  try {
    if (!opened.isLocked && process.platform === 'linux') {
      // The kernel also has only one abstract socket of a name, but for each network namespace.
      const name = `\0ringsim-${stats.dev}-${stats.ino}`;
      substitute = await listenOn(name.padEnd(ABSTRACT_NAME_BYTES, '-'));
      if (substitute === undefined) return undefined;
    }
    socket = await withShortPath(path, (short) => takeSocket(join(short, LOCK)));
    if (socket === undefined) return undefined;
  } finally {
    if (socket === undefined) release();
  }
  const socketStats = lstatSync(socketPath, { bigint: true });
  return {
    directory,
    path,
    held: [
      ['the data directory', directory, stats],
      [`the file ${LOCK}`, socketPath, socketStats],
    ],
    close: () => {
      try {
        if (isSameFile(lstatSync(socketPath, { bigint: true }), socketStats))
          unlinkSync(socketPath);
      } catch {
        // A socket file that stays behind is harmless.
      }
      release();
    },
  };
}

/** Listens on the lock's socket. Resolves with undefined if another process does. */
async function takeSocket(path: string): Promise<Server | undefined> {
  const lock = await listenOn(path);
  if (lock !== undefined || (await isListening(path))) return lock;
  // Some backup tools restore a socket as an empty file.
  const stats = lstatSync(path);
  if (stats.isFile() && stats.size > 0)
    throw new Error(`its file "${LOCK}" was not created by ringsim; move that file elsewhere`);
  unlinkSync(path);
  return listenOn(path);
}

/** Calls `use` with a path to the directory that is short enough for a Unix socket. */
async function withShortPath<T>(directory: string, use: (path: string) => Promise<T>): Promise<T> {
  if (Buffer.byteLength(join(directory, LOCK)) <= SOCKET_PATH_BYTES_MAX) return use(directory);
  // Use /tmp instead of TMPDIR, whose path may itself be too long.
  const temporary = mkdtempSync('/tmp/ringsim-');
  try {
    symlinkSync(realpathSync(directory), join(temporary, 'data'));
    return await use(join(temporary, 'data'));
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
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
    socket.on('error', ({ code }: NodeJS.ErrnoException) => {
      // The backlog of a suspended process can be full.
      resolve(code === 'EAGAIN');
    });
  });
}
