/** Access to the data directory of a stopped node, for offline commands. */

import { lchownSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Identity } from '../../node/cluster/identity';
import { InputError } from '../../common/input-error';
import { warn } from '../terminal/terminal';

const ROOT = 0;

/**
 * Runs an action while holding the directory's lock.
 * @throws InputError if it is not a data directory, or its node is running
 */
export async function withStoppedNode<T>(
  directory: string,
  action: (identity: Identity) => Promise<T>,
): Promise<T> {
  // Validate the directory before locking it, because locking creates the directory if the path is
  // mistyped.
  await requireIdentity(directory);
  return keepingOwner(directory, () =>
    withLock(directory, 'write', async () => action(await requireIdentity(directory))),
  );
}

/** Gives the files that an action creates as root to the node's user, who could not open them. */
async function keepingOwner<T>(directory: string, action: () => Promise<T>): Promise<T> {
  const { uid, gid } = statSync(join(directory, 'node.json'));
  if (process.geteuid?.() !== ROOT || uid === ROOT) return action();
  const filesOfRoot = () =>
    readdirSync(directory)
      .map((name) => join(directory, name))
      .filter((path) => lstatSync(path, { throwIfNoEntry: false })?.uid === ROOT);
  const before = filesOfRoot();
  try {
    return await action();
  } finally {
    for (const path of filesOfRoot()) if (!before.includes(path)) lchownSync(path, uid, gid);
  }
}

/**
 * Like `withStoppedNode`, for an action that only reads. The directory may be read-only. Passes
 * undefined if it has data and no `node.json`.
 */
export async function withStoredData<T>(
  directory: string,
  action: (identity: Identity | undefined) => Promise<T>,
): Promise<T> {
  const { hasOrphanedData } = await import('../../server/host/identity-file.js');
  if (hasOrphanedData(directory)) return withLock(directory, 'read', () => action(undefined));
  const identity = await requireIdentity(directory);
  return withLock(directory, 'read', () => action(identity));
}

async function withLock<T>(
  directory: string,
  access: 'read' | 'write',
  action: () => Promise<T>,
): Promise<T> {
  const { lockDirectory, UnwritableDirectory } =
    await import('../../server/host/directory-lock.js');
  const lock = await lockDirectory(directory).catch((error: unknown) => {
    if (access === 'write' || !(error instanceof UnwritableDirectory)) throw error;
    // Without write permission, a running node's lock looks like one that a crash left behind.
    warn('warning: the data directory cannot be locked; make sure that its node is stopped');
  });
  try {
    return await action();
  } finally {
    lock?.close();
  }
}

async function requireIdentity(directory: string): Promise<Identity> {
  // Import this module lazily, because its dependency zod slows down startup.
  const { readIdentity } = await import('../../server/host/identity-file.js');
  const identity = readIdentity(directory);
  if (identity !== undefined) return identity;
  throw new InputError(
    directory,
    'not a node data directory: node.json is missing or has no cluster ID; check --data-dir',
  );
}
