/** Access to the data directory of a stopped node, for offline commands. */

import type { Identity } from '../../node/cluster/identity';
import { InputError } from '../../common/input-error';

/**
 * Runs an action while holding the directory's lock.
 * @throws InputError if it is not a data directory, or its node is running
 */
export async function withStoppedNode(
  directory: string,
  action: (identity: Identity) => Promise<void>,
): Promise<void> {
  // Checked first, because locking would create a mistyped directory.
  await requireIdentity(directory);
  const { lockDirectory } = await import('../../server/host/directory-lock.js');
  const lock = await lockDirectory(directory);
  try {
    await action(await requireIdentity(directory));
  } finally {
    lock.close();
  }
}

async function requireIdentity(directory: string): Promise<Identity> {
  // Imported on demand, because it loads zod.
  const { readIdentity } = await import('../../server/host/identity-file.js');
  const identity = readIdentity(directory);
  if (identity !== undefined) return identity;
  throw new InputError(
    directory,
    'is not the data directory of a cluster member (no node.json with a cluster identity); check --data-dir',
  );
}
